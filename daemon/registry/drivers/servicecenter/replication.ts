// The replication that 2.1 and later do by themselves (`sync.enableOnStart` in conf/syncer.yaml). It copies every write,
// also ours, to one other ServiceCenter.

import { isCanary } from '../../../model/canary.ts';
import type { Instance } from '../../../model/service.ts';
import { sleep, type Clock } from '../../../support/clock.ts';
import { expiringMap } from '../../../support/expiring-map.ts';
import type { SelfReplication } from '../../other-writers.ts';
import type { ServiceCenterApi } from './api.ts';

/** A service is sent within 2 s, and its instances in the next batches, of which there are two a second. */
const delayMs = 4_000;
/** A server without peers answers at once. */
const probeTimeoutMs = 3_000;
/** More than can be written in `delayMs`. */
const maxRecentWrites = 100_000;

/** The setting takes effect at the start of a server, so once per connection is enough. */
export async function probeReplication(
  api: Pick<ServiceCenterApi, 'replicationHealth'>,
): Promise<SelfReplication | undefined> {
  const answer = await api
    .replicationHealth(AbortSignal.timeout(probeTimeoutMs))
    .catch(() => undefined);
  // The server waits for a peer that is silent.
  if (answer === undefined) return { peers: [], delayMs };
  const { peers } = ((answer.kind === 'ok' ? answer.body : undefined) ?? {}) as { peers?: unknown };
  if (!Array.isArray(peers) || peers.length === 0) return undefined;
  const names = (peers as readonly ({ readonly endpoints?: unknown } | null)[]).flatMap((peer) =>
    Array.isArray(peer?.endpoints) ? peer.endpoints.map(String) : [],
  );
  return { peers: names, delayMs };
}

/**
 * The other server skips a change that was made before it applied the previous one, so a copy that is removed too soon
 * would stay there for its whole lease. Therefore a change or a removal waits until the last write has arrived.
 */
export function createWriteSpacing(clock: Clock, replication: () => SelfReplication | undefined) {
  const writtenMs = expiringMap<string, number>(clock, { ttlMs: delayMs, max: maxRecentWrites });
  return {
    wrote(copy: Instance): void {
      // The canary measures the delay here, and nobody calls it there.
      if (replication() === undefined || isCanary(copy)) return;
      writtenMs.set(copy.instanceId, clock.monotonicMs());
    },
    async wait({ instanceId }: Pick<Instance, 'instanceId'>, signal: AbortSignal): Promise<void> {
      const waitMs = (writtenMs.get(instanceId) ?? -Infinity) + delayMs - clock.monotonicMs();
      if (waitMs > 0) await sleep(clock, waitMs, signal);
    },
  };
}
