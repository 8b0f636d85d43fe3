// A server with other regions (`remoteRegionUrlsWithName`) also lists their instances, and counts
// them differently in `/apps` and `/apps/delta`. They belong to another registry, so the driver
// then reads only the server's own region. No server reports this setting, but the hash of its own
// region then differs from that of its whole list.

import type { Clock } from '../../../support/clock.ts';
import { hash52 } from '../../../support/hash.ts';
import type { Logger } from '../../../support/logger.ts';
import type { Result } from '../../result.ts';
import type { EurekaApi } from './api.ts';
import type { DeltaEntry, EurekaInstance, Listing } from './wire.ts';

export interface OwnRegion {
  /** Returns everything in the server's own region. */
  all(): Promise<Result<Whole>>;
  delta: EurekaApi['delta'];
  /** Call this if another server may answer from now on. */
  forget(): void;
}

/** `others` were listed until now, but belong to another region. */
export type Whole = Listing & { readonly others: readonly EurekaInstance[] };

/** `everyMs` is the time between two checks for other regions. */
export function createOwnRegion(
  api: Pick<EurekaApi, 'all' | 'delta'>,
  everyMs: number,
  clock: Clock,
  logger: Logger,
): OwnRegion {
  let onlyOwn = false;
  let askedMs = -Infinity;
  /** Whether there were no other regions at the last check. */
  let wasAlone = false;
  /** Since when instances are listed that no answer for the server's own region contains. */
  let othersSinceMs: number | undefined;
  /**
   * Hashes of the instances that are the server's own. Several servers may share one address, and
   * one that is only starting lacks them.
   */
  let own = new Set<number>();

  /**
   * Returns the hash of the server's own region, or `undefined` if the server does not return it.
   */
  const ownHash = async (): Promise<string | undefined> => {
    const delta = await api.delta(true);
    if (delta.ok && delta.value !== undefined) return delta.value.hash;
    const all = await api.all(true);
    return all.ok ? all.value.hash : undefined;
  };

  return {
    async all() {
      const listed = await api.all(onlyOwn);
      if (!listed.ok) return listed;
      const whole: Whole = { ...listed.value, others: [] };
      const nowMs = clock.monotonicMs();
      const isDue = othersSinceMs !== undefined || nowMs - askedMs >= everyMs;
      if (onlyOwn || !isDue) return { ok: true, value: whole };
      askedMs = nowMs;
      const hash = await ownHash();
      if (hash === undefined) return { ok: true, value: whole };
      if (hash === whole.hash) {
        own = new Set(whole.entries.map(keyOf));
        wasAlone = true;
        othersSinceMs = undefined;
        return { ok: true, value: whole };
      }
      const region = await api.all(true);
      if (!region.ok) return { ok: true, value: whole };
      for (const entry of region.value.entries) own.add(keyOf(entry));
      const others = whole.entries
        .filter((entry) => !own.has(keyOf(entry)))
        .map(({ instance }) => instance);
      // The hashes may also differ because something changed in between.
      othersSinceMs = others.length === 0 ? undefined : (othersSinceMs ?? nowMs);
      if (othersSinceMs === undefined) return { ok: true, value: whole };
      // These may be new applications that a starting server does not know yet.
      if (wasAlone && nowMs - othersSinceMs < everyMs) return { ok: true, value: whole };
      onlyOwn = true;
      wasAlone = false;
      logger.info({ others: others.length }, 'this Eureka lists other regions: they are left out');
      return { ok: true, value: { ...region.value, others } };
    },
    delta: () => api.delta(onlyOwn),
    forget() {
      onlyOwn = false;
      askedMs = -Infinity;
      othersSinceMs = undefined;
    },
  };
}

function keyOf({ instance: { app, id } }: DeltaEntry): number {
  return hash52(`${app}/${id}`);
}
