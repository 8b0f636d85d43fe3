// What a registry changes in every instance because of its own settings: it adds properties (2.1
// and later, `registry.instance.properties`), and sets the lease (`INSTANCE_TTL`,
// `registry.instance.ttl`).

import { leaseSecondsOf, type Instance } from '../../../model/service.ts';
import { readInstanceStamp } from '../../../model/stamp.ts';
import type { Capabilities } from './capabilities.ts';
import { normaliseInstance } from './content.ts';
import { fitInstance } from './codec.ts';

/** How many copies are observed. This is enough, because all have the same lease. */
const maxObserved = 200;
/** No lease is shorter (§5), so a copy that disappears sooner was removed. */
const shortestLeaseMs = 2_000;
/** If the times of two losses differ by less than this, they are not a coincidence. */
const sameMs = 2_500;

export interface ServerDefaults {
  /** Returns the lease that an instance really has. */
  leaseSeconds(instance: Instance): number;
  /**
   * Returns a copy as the registry returns it, but without additions that all instances get. The
   * copy may come from the registry.
   */
  normalise(instance: Instance): Instance;
  /**
   * Returns an instance as the source reports it. Only copies are normalised, so that they can be
   * compared.
   */
  reported(instance: Instance): Instance;
  /** The registry returned these properties although they were never written. */
  adds(keys: readonly string[]): void;
  /** A copy was written or renewed. */
  renewed(copyId: string): void;
  /** We have removed a copy. */
  removed(copyId: string): void;
  /** An instance is missing that we did not remove. Two copies lost after the same time reveal the lease. */
  lost(instanceId: string): void;
}

export function createServerDefaults(
  capabilities: () => Capabilities | undefined,
  nowMs: () => number,
): ServerDefaults {
  let added: readonly string[] = [];
  let seenTtl: number | undefined;
  const copies = new Map<
    string,
    { renewedMs: number; isLost: boolean; lostAfterMs: number | undefined }
  >();

  /**
   * Returns whether another copy has existed for longer without a renewal. Then this time is not a
   * lease of all copies.
   */
  const isOutlived = (afterMs: number): boolean =>
    [...copies.values()].some(
      ({ isLost, renewedMs }) => !isLost && nowMs() - renewedMs > afterMs + sameMs,
    );

  const ttl = (): number | undefined => capabilities()?.ttlSeconds ?? seenTtl;
  const normalise = (instance: Instance): Instance => {
    const fitted = normaliseInstance(fitInstance(instance), capabilities()?.healthFloor, ttl());
    if (!added.some((key) => key in fitted.properties)) return fitted;
    const own = Object.entries(fitted.properties).filter(([key]) => !added.includes(key));
    return { ...fitted, properties: Object.fromEntries(own) };
  };

  return {
    normalise,
    leaseSeconds: (instance) => ttl() ?? leaseSecondsOf(instance),
    reported: (instance) =>
      readInstanceStamp(instance.properties) === undefined ? instance : normalise(instance),
    adds: (keys) => void (added = keys),
    renewed(copyId) {
      const copy = copies.get(copyId);
      if (copy !== undefined) {
        copy.renewedMs = nowMs();
        copy.isLost = false;
      } else if (copies.size < maxObserved) {
        copies.set(copyId, { renewedMs: nowMs(), isLost: false, lostAfterMs: undefined });
      }
    },
    removed: (copyId) => void copies.delete(copyId),
    lost(copyId) {
      const copy = copies.get(copyId);
      if (copy === undefined || copy.isLost) return;
      const afterMs = nowMs() - copy.renewedMs;
      copy.isLost = true;
      if (afterMs < shortestLeaseMs || isOutlived(afterMs)) return;
      const before = copy.lostAfterMs;
      copy.lostAfterMs = afterMs;
      if (before !== undefined && Math.abs(before - afterMs) < sameMs) {
        seenTtl = Math.max(2, Math.floor(Math.min(before, afterMs) / 1_000));
      }
    },
  };
}
