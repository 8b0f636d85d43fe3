// Checks the token, the version and the addresses of a Consul. The token needs a check, because Consul answers with
// empty lists if the token may see nothing (consul.md, "ACL").

import type { Clock } from '../../../support/clock.ts';
import { isAway, type RegistryError } from '../../result.ts';
import type { ConsulApi } from './api.ts';
import { createClusterCheck } from './cluster-check.ts';
import type { ConsulSettings } from './options.ts';
import type { Agent } from './wire.ts';

export interface ServerCheck {
  /** Runs the checks if they are due. Returns why a read may be incomplete. */
  run(): Promise<RegistryError | undefined>;
  /** Makes the checks due, because another agent may answer now. */
  expire(): void;
  readonly version: string;
  /** `undefined` if the token may not read the agent. */
  readonly datacenter: string | undefined;
  readonly raft: Agent['raft'];
  /** The state of the token, for people. */
  readonly accessControl: string;
  /** Which addresses lead to different registries, as far as they have answered. */
  readonly serversDiffer: string | undefined;
}

export function createServerCheck(
  api: Pick<ConsulApi, 'token' | 'agent' | 'servers'>,
  settings: Pick<ConsulSettings, 'auditMs' | 'credentials' | 'datacenter' | 'addresses'>,
  clock: Clock,
): ServerCheck {
  const cluster = createClusterCheck(api, settings.addresses);
  let dueMs = -Infinity;
  let accessControl = 'not asked for';
  let agent: Agent | undefined;

  return {
    async run() {
      const nowMs = clock.monotonicMs();
      if (nowMs < dueMs) return undefined;
      if (settings.credentials !== undefined) {
        const token = await api.token();
        if (!token.ok) {
          accessControl = 'the token is refused';
          return token.error;
        }
        accessControl = token.value === 'off' ? 'off' : 'the token is valid';
      }
      // Without permission to read the agent, only its version and its datacenter are unknown.
      const self = await api.agent();
      if (self.ok) agent = self.value;
      // If the agent did not answer, its datacenter would stay unknown for the whole interval.
      if (self.ok || !isAway(self.error)) dueMs = nowMs + settings.auditMs;
      // Not awaited, because an address that does not answer would delay the read.
      void cluster.run();
      return undefined;
    },
    expire: () => void (dueMs = -Infinity),
    get version() {
      return agent?.version ?? 'unknown';
    },
    get datacenter() {
      return settings.datacenter ?? agent?.datacenter;
    },
    get raft() {
      return agent?.raft;
    },
    get accessControl() {
      return accessControl;
    },
    get serversDiffer() {
      return cluster.difference;
    },
  };
}
