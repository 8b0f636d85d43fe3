// A server with other regions (`remoteRegionUrlsWithName`) also lists their instances, and counts
// them differently in `/apps` and `/apps/delta`. They belong to another registry, so the driver
// then reads only the server's own region. No server reports this setting, but the hash of its own
// region then differs from that of its complete list.

import type { Clock } from '../../../support/clock.ts';
import { hash52 } from '../../../support/hash.ts';
import type { Logger } from '../../../support/logger.ts';
import type { Result } from '../../result.ts';
import type { EurekaApi } from './api.ts';
import { keyOf, type DeltaEntry, type EurekaInstance, type Listing } from './wire.ts';

export interface OwnRegion {
  /** Returns everything in the server's own region. */
  all(): Promise<Result<RegionListing>>;
  /** The same for frequent polls, without a check for other regions. */
  list(): Promise<Result<Listing>>;
  delta: EurekaApi['delta'];
  /** Forgets what was found out about the server, because another one may answer from now on. */
  forget(): void;
}

/** `remote` were listed until now, but belong to another region. */
export type RegionListing = Listing & { readonly remote: readonly EurekaInstance[] };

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
  let remoteSinceMs: number | undefined;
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
      const everything: RegionListing = { ...listed.value, remote: [] };
      const nowMs = clock.monotonicMs();
      const isDue = remoteSinceMs !== undefined || nowMs - askedMs >= everyMs;
      if (onlyOwn || !isDue) return { ok: true, value: everything };
      askedMs = nowMs;
      const hash = await ownHash();
      if (hash === undefined) return { ok: true, value: everything };
      if (hash === everything.hash) {
        own = new Set(everything.entries.map(keyHashOf));
        wasAlone = true;
        remoteSinceMs = undefined;
        return { ok: true, value: everything };
      }
      const region = await api.all(true);
      if (!region.ok) return { ok: true, value: everything };
      // At a busy server the hashes seldom agree, so what has left must also go here.
      if (own.size > 2 * everything.entries.length + 1_000)
        own = new Set(everything.entries.map(keyHashOf).filter((key) => own.has(key)));
      for (const entry of region.value.entries) own.add(keyHashOf(entry));
      const remote = everything.entries
        .filter((entry) => !own.has(keyHashOf(entry)))
        .map(({ instance }) => instance);
      // The hashes may also differ because something changed in between.
      remoteSinceMs = remote.length === 0 ? undefined : (remoteSinceMs ?? nowMs);
      if (remoteSinceMs === undefined) return { ok: true, value: everything };
      // These may be new applications that a starting server does not know yet.
      if (wasAlone && nowMs - remoteSinceMs < everyMs) return { ok: true, value: everything };
      onlyOwn = true;
      wasAlone = false;
      logger.info({ others: remote.length }, 'this Eureka lists other regions: they are left out');
      return { ok: true, value: { ...region.value, remote } };
    },
    list: () => api.all(onlyOwn),
    delta: () => api.delta(onlyOwn),
    forget() {
      onlyOwn = false;
      askedMs = -Infinity;
      remoteSinceMs = undefined;
    },
  };
}

function keyHashOf({ instance }: DeltaEntry): number {
  return hash52(keyOf(instance));
}
