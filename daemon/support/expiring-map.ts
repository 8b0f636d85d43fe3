// Maps that forget entries, by age or by number.

import { LRUCache } from 'lru-cache';
import type { Clock } from './clock.ts';

type Defined = object | string | number | boolean;

/** `get` and `set` make an entry the most recent one; `peek` and `has` do not. Iteration begins with the most recent. */
export type ExpiringMap<K extends Defined, V extends Defined> = LRUCache<K, V>;

/** With `max`, the library would allocate room for all entries at once, but most of these maps stay almost empty. */
const limitedTo = (max: number) => ({ maxSize: max, sizeCalculation: () => 1 });

/** Returns a map that drops the least recently used entry when it has more than `max`. */
export function boundedMap<K extends Defined, V extends Defined>(max: number): ExpiringMap<K, V> {
  return new LRUCache<K, V>(limitedTo(max));
}

/**
 * Returns a bounded map whose entries also expire when more than `ttlMs` have passed since they were set. An expired
 * entry is never returned, but counts in `size` until it is read, displaced, or removed by `purgeStale`.
 */
export function expiringMap<K extends Defined, V extends Defined>(
  clock: Pick<Clock, 'monotonicMs'>,
  { ttlMs, max }: { readonly ttlMs: number; readonly max: number },
): ExpiringMap<K, V> {
  return new LRUCache<K, V>({
    ...limitedTo(max),
    ttl: ttlMs,
    // Otherwise the library caches the time, and expires it with a real timer.
    ttlResolution: 0,
    perf: { now: () => clock.monotonicMs() },
  });
}
