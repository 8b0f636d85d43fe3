// The lists of services that writes and read-backs need. A list is the most expensive call, and the more dead copies wait
// for their removal, the longer it is. So concurrent callers share one, and use those that the source reads anyway.

import { untilAborted } from '../../../support/abort.ts';
import type { Clock } from '../../../support/clock.ts';
import { expiringMap, type ExpiringMap } from '../../../support/expiring-map.ts';
import { RecentMean } from '../../../support/recent-mean.ts';
import { createSharedRead } from '../../../support/single-flight.ts';
import type { NacosApi } from './api.ts';
import { locationKey, type NacosInstance, type ServiceLocation } from './wire.ts';
import type { WriteHistory } from './write-history.ts';

type ListResult = ReturnType<NacosApi['service']>;

/** `WriteHistory` still has every write that a list of this age may lack. */
const recentMs = 2_000;
const maxRecent = 64;
/**
 * A server pushes a write after half a second, and the source then reads its service. If lists are slow, both are late, and
 * further lists would take the server's time from the writes. `maxMs` is as long as `WriteHistory` has a write.
 */
const sourceWait = { minMs: 1_000, perListMs: 25, maxMs: 5_000 };

interface Waiter {
  readonly sinceMs: number;
  resolve(instances: readonly NacosInstance[]): void;
}

/** All keys are those of `locationKey`. */
export class ServiceLists {
  readonly #api: Pick<NacosApi, 'service'>;
  readonly #history: Pick<WriteHistory, 'hasRecentIn'>;
  readonly #clock: Clock;
  readonly #shared = new Map<string, { readonly read: () => ListResult; callers: number }>();
  readonly #waiters = new Map<string, Set<Waiter>>();
  readonly #listMs = new RecentMean(2 * sourceWait.maxMs);
  readonly #recent: ExpiringMap<string, readonly NacosInstance[]>;

  constructor(
    api: Pick<NacosApi, 'service'>,
    history: Pick<WriteHistory, 'hasRecentIn'>,
    clock: Clock,
  ) {
    this.#api = api;
    this.#history = history;
    this.#clock = clock;
    this.#recent = expiringMap(clock, { ttlMs: recentMs, max: maxRecent });
  }

  /** Returns a list that was read after this call. */
  async read({ project, group, name }: ServiceLocation, signal: AbortSignal): ListResult {
    signal.throwIfAborted();
    const key = locationKey({ project, group, name });
    const read = async (): ListResult => {
      const start = this.#clock.monotonicMs();
      const listed = await this.#api.service({ project, group, name }, { isForWrite: true });
      if (!listed.ok) return listed;
      const nowMs = this.#clock.monotonicMs();
      this.#listMs.add(nowMs - start, nowMs);
      this.#recent.set(key, listed.value, { start });
      return listed;
    };
    const list = this.#shared.get(key) ?? { read: createSharedRead(read), callers: 0 };
    this.#shared.set(key, list);
    list.callers += 1;
    try {
      return await untilAborted(list.read(), signal);
    } finally {
      list.callers -= 1;
      if (list.callers === 0) this.#shared.delete(key);
    }
  }

  /** Like `read`, but first waits for the source to read the service. */
  async next(location: ServiceLocation, signal: AbortSignal): ListResult {
    signal.throwIfAborted();
    const key = locationKey(location);
    const { promise, resolve } = Promise.withResolvers<readonly NacosInstance[] | undefined>();
    const waiter = { sinceMs: this.#clock.monotonicMs(), resolve };
    const waiters = this.#waiters.get(key) ?? new Set();
    this.#waiters.set(key, waiters.add(waiter));
    const timer = this.#clock.after(this.#sourceWaitMs(), () => resolve(undefined));
    const value = await untilAborted(promise, signal).finally(() => {
      timer.cancel();
      waiters.delete(waiter);
      if (waiters.size === 0) this.#waiters.delete(key);
    });
    return value === undefined ? this.read(location, signal) : { ok: true, value };
  }

  /** Returns the last list, if it was read a moment ago. */
  recent(location: ServiceLocation): readonly NacosInstance[] | undefined {
    return this.#recent.get(locationKey(location));
  }

  /** Takes a list that the source has requested at `beganMs`. */
  listed(key: string, instances: readonly NacosInstance[], beganMs: number): void {
    if (this.#history.hasRecentIn(key)) this.#recent.set(key, instances, { start: beganMs });
    else this.#recent.delete(key);
    for (const waiter of this.#waiters.get(key) ?? []) {
      if (waiter.sinceMs <= beganMs) waiter.resolve(instances);
    }
  }

  #sourceWaitMs(): number {
    const listMs = this.#listMs.valueAt(this.#clock.monotonicMs()) ?? 0;
    return Math.min(sourceWait.maxMs, Math.max(sourceWait.minMs, sourceWait.perListMs * listMs));
  }
}
