// Raises the number of concurrent writes for a queue that is short, or has many dead copies. concurrency-limiter.ts
// needs thousands of writes to learn, and with the uneven latencies of a storm it may settle on a few calls. This limit
// compares nothing, and only bounds the registry's own queue.

import { RecentMean } from '../../support/recent-mean.ts';
import { maxCalls } from './concurrency-limiter.ts';

/** The registry must be able to answer all writes in flight within this time, because its applications wait as long. */
const maxQueueMs = 250;
const meanOfMs = 1_000;
/** After a sign of overload, only the limiter decides for this long. */
const pauseMs = 10_000;

export class UrgentLimit {
  /** How much time each write adds. */
  readonly #eachMs = new RecentMean(meanOfMs);
  #failedAtMs = Number.NEGATIVE_INFINITY;

  /** Returns the limit to use in place of the one that was learned. */
  raise(learned: number, nowMs: number): number {
    const eachMs = this.#eachMs.valueAt(nowMs);
    if (eachMs === undefined || nowMs < this.#failedAtMs + pauseMs) return learned;
    const limit = Math.min(maxCalls, Math.floor(maxQueueMs / eachMs));
    // Below that, as with a distant registry, the limiter's own doubling is faster.
    return limit >= 2 * learned ? limit : learned;
  }

  succeeded(eachMs: number, nowMs: number): void {
    this.#eachMs.add(eachMs, nowMs);
  }

  failed(nowMs: number): void {
    this.#failedAtMs = nowMs;
  }
}
