// Uses the registry's own etcd. When it reports a change, the names are read at once. If it
// provably belongs to the registry, complete rounds are only a check.

import type { Clock, Timer } from '../../../support/clock.ts';
import type { EtcdAccess } from '../../../support/etcd/client.ts';
import type { Logger } from '../../../support/logger.ts';
import type { Random } from '../../../support/random.ts';
import { createEtcdWatcher, type EtcdState, type EtcdWatcherOptions } from './etcd-watch.ts';
import { createHintedLooks } from './hinted-looks.ts';
import type { Tenant } from './options.ts';
import type { TenantReader } from './tenant-reader.ts';

/** How often the etcd is compared with the registry, until it provably belongs to it. */
const compareMs = 1_000;
/**
 * An etcd reports a change within about this time (servicecenter.md §17). A higher value makes the measured delay look
 * longer, and less exact.
 */
const reportsWithinMs = 20;

export interface EtcdFollower {
  start(): void;
  stop(): void;
  /** Compares the etcd with the result of a round, if that is due. */
  compare(readers: readonly TenantReader[]): Promise<void>;
  /**
   * Whether the etcd belongs to the registry and reports every change, so that rounds are only a
   * check.
   */
  readonly isProven: boolean;
  /**
   * Returns the time after which a service has changed, on the monotonic clock, if that was reported and is not read yet.
   * Otherwise returns -Infinity.
   */
  changedAfterMs(serviceId: string): number;
  readonly standing: EtcdState;
}

export interface EtcdFollowerParts {
  readonly access: EtcdAccess;
  readonly tenants: readonly Tenant[];
  readonly settings: { readonly pollMinMs: number; readonly auditMs: number };
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly connect?: EtcdWatcherOptions['connect'];
  /** Called when the watch starts. Earlier changes have to be found by a round. */
  started(): void;
  /** Reads these services, because something changed in them. Returns those that have to be read later. */
  look(tenant: Tenant, serviceIds: readonly string[]): Promise<readonly string[]>;
}

export function createEtcdFollower(parts: EtcdFollowerParts): EtcdFollower {
  const { clock, logger, settings } = parts;
  /** When services were first reported, by their ids: those that wait, and those that are being read. */
  const hinted = new Map<Tenant, Map<string, number>>();
  let looking: ReadonlyMap<string, number> | undefined;
  let again: Timer | undefined;
  let comparedAtMs = -Infinity;

  const note = (tenant: Tenant, serviceId: string, atMs = clock.monotonicMs()): void => {
    const services = hinted.get(tenant) ?? new Map<string, number>();
    hinted.set(tenant, services.set(serviceId, Math.min(atMs, services.get(serviceId) ?? atMs)));
  };

  const look = async (tenants: ReadonlySet<Tenant>): Promise<void> => {
    for (const tenant of tenants) {
      const services = hinted.get(tenant);
      if (services === undefined) continue;
      hinted.delete(tenant);
      looking = services;
      const postponed = await parts.look(tenant, [...services.keys()]);
      looking = undefined;
      for (const serviceId of postponed) note(tenant, serviceId, services.get(serviceId));
      if (postponed.length > 0) {
        again ??= clock.after(settings.pollMinMs, () => {
          again = undefined;
          for (const each of hinted.keys()) looks.hint(each);
        });
      }
    }
  };
  const looks = createHintedLooks<Tenant>({
    clock,
    longestPauseMs: settings.pollMinMs,
    look: (tenants) =>
      look(tenants).catch((error: unknown) => logger.error({ err: error }, 'a look broke')),
  });
  const watcher = createEtcdWatcher({
    ...parts,
    changed(tenant, serviceId) {
      note(tenant, serviceId);
      looks.hint(tenant);
    },
  });

  return {
    start: () => watcher.start(),
    stop() {
      watcher.stop();
      looks.stop();
      again?.cancel();
    },
    async compare(readers) {
      const { state: standing } = watcher;
      const everyMs = standing === 'open' ? compareMs : settings.auditMs;
      if (standing === 'away' || clock.monotonicMs() - comparedAtMs < everyMs) return;
      comparedAtMs = clock.monotonicMs();
      for (const reader of readers) {
        const sample = reader.comparable();
        if (sample === undefined) continue;
        await watcher.compare(reader.view.tenant, sample.serviceId, sample.revision);
        return;
      }
    },
    get isProven() {
      return watcher.state === 'proven';
    },
    changedAfterMs(serviceId) {
      const services = [looking, ...hinted.values()].find((each) => each?.has(serviceId));
      const atMs = watcher.state === 'proven' ? services?.get(serviceId) : undefined;
      return (atMs ?? -Infinity) - reportsWithinMs;
    },
    get standing() {
      return watcher.state;
    },
  };
}
