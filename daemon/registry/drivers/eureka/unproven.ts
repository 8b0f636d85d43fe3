// The instances that a poll of the list has missed, where a delta might have shown that they have deregistered. Only
// these get that proof later. What a read of everything has missed, as after a gap, waits for its owner.

import type { CacheView } from '../../assemble.ts';
import type { Delta } from './cursor.ts';

/** Servers usually learn of each other's removals within this time, and then no delta is needed. */
const replicationMs = 1_000;
/** If no delta has shown a removal by then, none will. */
const maxWaitMs = 10_000;

export class Unproven {
  readonly #sinceMs = new Map<string, number>();

  has(key: string): boolean {
    return this.#sinceMs.has(key);
  }

  add(key: string, nowMs: number): void {
    this.#sinceMs.set(key, nowMs);
  }

  clear(): void {
    this.#sinceMs.clear();
  }

  /** Forgets those that are gone or back, or have waited too long. */
  prune(cache: Pick<CacheView<unknown>, 'get'>, nowMs: number): void {
    for (const [key, sinceMs] of this.#sinceMs) {
      if (cache.get(key)?.listed !== false || nowMs - sinceMs > maxWaitMs)
        this.#sinceMs.delete(key);
    }
  }

  needsDelta(nowMs: number): boolean {
    const [oldestMs = Infinity] = this.#sinceMs.values();
    return nowMs - oldestMs >= replicationMs;
  }

  /** Ends the wait for the removals of a delta. Returns them for a page: only the awaited ones keep their `registration`. */
  settle(deleted: Delta['deleted']): Delta['deleted'] {
    return deleted.map((each) =>
      this.#sinceMs.delete(each.key) ? each : { ...each, registration: undefined },
    );
  }
}
