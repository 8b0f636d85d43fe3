// Counts the time that a registry takes to answer reads, and keeps it within the operator's limit.

import type { Clock } from '../../support/clock.ts';
import type { ReadLoad } from '../driver.ts';
import { Budget } from '../../support/budget.ts';
import { maxPauseMs } from './trust.ts';

/** Reads may use in advance what the limit allows for this time, so that a few in a row do not wait. */
const advanceMs = 2_000;
/** The share is a moving average with this time constant, and a wait for the limit is reported for as long. */
const windowMs = 20_000;

export class ReadAccount {
  readonly #clock: Clock;
  readonly #budget: Budget | undefined;
  readonly #shortestLeaseMs: () => number;
  #chargedAtMs: number | undefined;
  #spentMs = 0;
  #elapsedMs = 0;
  #waitEndMs = -Infinity;

  /** Without `maxShare`, the account only counts. */
  constructor(clock: Clock, maxShare: number | undefined, shortestLeaseMs = () => Infinity) {
    this.#shortestLeaseMs = shortestLeaseMs;
    this.#clock = clock;
    this.#budget = maxShare === undefined ? undefined : new Budget(maxShare, maxShare * advanceMs);
  }

  /** Whether the limit has made a read wait lately. */
  get isCapped(): boolean {
    return this.#clock.monotonicMs() < this.#waitEndMs + windowMs;
  }

  /** How long it takes until the limit allows the next read. */
  get debtMs(): number {
    return this.#budget?.waitMs(this.#clock.monotonicMs()) ?? 0;
  }

  /** Charges a successful read that has just ended. The very first read is free, because nothing works without it. */
  charge(tookMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    const lastMs = this.#chargedAtMs;
    this.#chargedAtMs = nowMs;
    if (lastMs === undefined) return;
    const weight = Math.exp((lastMs - nowMs) / windowMs);
    this.#spentMs = this.#spentMs * weight + tookMs;
    this.#elapsedMs = this.#elapsedMs * weight + nowMs - lastMs;
    if (this.#budget === undefined) return;
    this.#budget.spend(tookMs, nowMs - tookMs);
    // Proving removals goes before the limit, so a longer debt is cancelled.
    const { debtMs } = this;
    if (debtMs <= maxPauseMs(0)) return;
    const excessMs = Math.max(0, debtMs - maxPauseMs(this.#shortestLeaseMs()));
    this.#budget.spend(-excessMs * this.#budget.share, nowMs);
  }

  /** Returns how long a read that is due in `afterMs` has to wait beyond that. */
  waitMs(afterMs = 0): number {
    const nowMs = this.#clock.monotonicMs();
    const waitMs = Math.max(0, this.debtMs - afterMs);
    if (waitMs > 0) this.#waitEndMs = nowMs + afterMs + waitMs;
    return waitMs;
  }

  /** `undefined` until there were two reads. */
  load(delayMs: number): ReadLoad | undefined {
    if (this.#elapsedMs === 0) return undefined;
    const share = Math.min(1, this.#spentMs / this.#elapsedMs);
    return { share, delayMs: Math.round(delayMs), capped: this.isCapped };
  }
}
