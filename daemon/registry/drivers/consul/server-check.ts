// Checks the token, the version and the addresses of a Consul. The token needs a check, because
// Consul answers with empty lists if it may see nothing (consul.md, "ACL").

import type { Clock } from '../../../support/clock.ts';
import { isAway, type RegistryError } from '../../result.ts';
import type { ConsulApi } from './api.ts';
import { createClusterCheck } from './cluster-check.ts';
import type { ConsulSettings } from './options.ts';

export interface ServerCheck {
  /** Runs the checks if they are due. Returns why a reading may be incomplete. */
  run(): Promise<RegistryError | undefined>;
  /** The next reading checks again, because another agent may answer now. */
  expire(): void;
  readonly version: string;
  readonly findings: Readonly<Record<string, string>>;
  /**
   * Which addresses lead to different registries. `undefined` if none do, as far as they answered.
   */
  readonly nodesDiffer: string | undefined;
}

export function createServerCheck(
  api: Pick<ConsulApi, 'token' | 'agent' | 'servers'>,
  settings: Pick<ConsulSettings, 'auditMs' | 'credentials' | 'datacenter' | 'addresses'>,
  clock: Clock,
): ServerCheck {
  const cluster = createClusterCheck(api, settings.addresses);
  let nextMs = -Infinity;
  let access = 'not asked for';
  let agent: { readonly version: string; readonly datacenter: string } | undefined;

  return {
    async run() {
      const nowMs = clock.monotonicMs();
      if (nowMs < nextMs) return undefined;
      if (settings.credentials !== undefined) {
        const token = await api.token();
        if (!token.ok) {
          access = 'the token is refused';
          return token.error;
        }
        access = token.value === 'off' ? 'off' : 'the token is valid';
      }
      // Without permission to read the agent, only its version and its datacenter are unknown.
      const self = await api.agent();
      if (self.ok) agent = self.value;
      // If it did not answer, its datacenter would stay unknown for the whole interval.
      if (self.ok || !isAway(self.error)) nextMs = nowMs + settings.auditMs;
      // Not awaited, because an address that does not answer would delay the reading.
      void cluster.run();
      return undefined;
    },
    expire: () => void (nextMs = -Infinity),
    get version() {
      return agent?.version ?? 'unknown';
    },
    get nodesDiffer() {
      return cluster.difference;
    },
    get findings() {
      return {
        'access-control': access,
        datacenter: settings.datacenter ?? agent?.datacenter ?? 'not shown',
      };
    },
  };
}
