// Learns from finished writes how many may run at a time (concurrency-limiter.ts), and how long the rest will take.

import type { WriteFailure } from '../../registry/driver.ts';
import { isRefusal } from '../../registry/write-failure.ts';
import type { Clock } from '../../support/clock.ts';
import { RecentMean } from '../../support/recent-mean.ts';
import { ConcurrencyLimiter } from './concurrency-limiter.ts';
import { RateMeter } from './rate-meter.ts';
import { UrgentLimit } from './urgent-limit.ts';
import type { WriteWork } from './write-job.ts';

/** The remaining time is estimated from the writes of about this long. That smooths out stalls. */
const estimatedFromMs = 3_000;
/** After a failed write, the remaining time is not estimated for this long. */
const noEstimateMs = 3_000;

interface FinishedWrite {
  readonly work: WriteWork;
  /** The limit when it began. */
  readonly startLimit: number;
  /** The writes in flight at its end, including itself. */
  readonly concurrent: number;
  readonly latencyMs: number;
  readonly endMs: number;
}

export class WriteThroughput {
  readonly #limiters: Readonly<Record<WriteWork, ConcurrencyLimiter>>;
  readonly #urgent = new UrgentLimit();
  readonly #isUrgent: () => boolean;
  readonly #rate: RateMeter;
  /** How much time each write adds at the present concurrency. */
  readonly #eachMs = new RecentMean(estimatedFromMs);
  #failedAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, writesPerCall: number | undefined, isUrgent: () => boolean) {
    this.#isUrgent = isUrgent;
    this.#rate = new RateMeter(clock);
    this.#limiters = {
      service: new ConcurrencyLimiter(writesPerCall),
      put: new ConcurrencyLimiter(writesPerCall),
      remove: new ConcurrencyLimiter(writesPerCall),
    };
  }

  get perSecond(): number {
    return this.#rate.perSecond();
  }

  /** Returns the time for `count` writes; `undefined` if there are none, or the time is not known. */
  etaMs(count: number, nowMs: number): number | undefined {
    const hasFailedRecently = nowMs < this.#failedAtMs + noEstimateMs;
    const eachMs = this.#eachMs.valueAt(nowMs);
    if (count === 0 || hasFailedRecently || eachMs === undefined) return undefined;
    return Math.round(count * eachMs);
  }

  limitOf(work: WriteWork, nowMs: number): number {
    const { limit } = this.#limiters[work];
    return this.#isUrgent() ? this.#urgent.raise(limit, nowMs) : limit;
  }

  succeeded({ work, startLimit, concurrent, latencyMs, endMs }: FinishedWrite): void {
    const limiter = this.#limiters[work];
    const full = concurrent >= limiter.limit;
    // With more writes than the limiter allows, the latency says nothing about its limit.
    const limit = this.limitOf(work, endMs);
    const isRaised = limit > limiter.limit;
    limiter.succeeded(latencyMs, full && !isRaised, endMs);
    if (full) this.#urgent.succeeded(latencyMs / concurrent, endMs);
    this.#rate.count();
    // Single writes, and the first ones of a queue, are sent a few at a time. They would make the rest look slow.
    const isTypical = isRaised
      ? Math.min(startLimit, concurrent) >= limit
      : full && !limiter.isLearning;
    if (isTypical) this.#eachMs.add(latencyMs / concurrent, endMs);
  }

  failed({ work, concurrent, latencyMs, endMs }: FinishedWrite, failure: WriteFailure): void {
    const limiter = this.#limiters[work];
    // With few writes in flight, their number cannot be the cause.
    if (concurrent < limiter.limit || !isOverload(failure)) return;
    limiter.failed(latencyMs, endMs);
    this.#urgent.failed(endMs);
  }

  /** A failed write will be repeated, so the remaining time is not known for a while. */
  retrying(nowMs: number): void {
    this.#failedAtMs = nowMs;
  }
}

/** Whether a registry may fail like this because it has too much to do. */
function isOverload(failure: WriteFailure): boolean {
  const { code, retry } = failure;
  return code === 'quota' || (retry && code !== 'service-gone' && !isRefusal(failure));
}
