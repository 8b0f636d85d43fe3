// Counts the time that a registry takes to answer reads, and keeps it within the operator's limit.

import type { Clock } from '../../support/clock.ts';
import type { ReadLoad } from '../driver.ts';
import { Budget } from './budget.ts';
import { Cost } from './cost.ts';

/** Reads may use in advance what the limit allows for this time, so that a few in a row do not wait. */
const advanceMs = 2_000;
/** A single slow read, as at a server that was frozen, causes at most this pause. Repeated ones count in full. */
const maxOutlierPauseMs = 10_000;
/** The share is a moving average with this time constant, and a wait for the limit is reported for as long. */
const windowMs = 20_000;

export class ReadAccount {
  readonly #clock: Clock;
  readonly #budget: Budget | undefined;
  readonly #costs = new Map<unknown, Cost>();
  #chargedAtMs: number | undefined;
  #spentMs = 0;
  #elapsedMs = 0;
  #waitEndMs = -Infinity;

  /** Without `maxShare`, the account only counts. */
  constructor(clock: Clock, maxShare: number | undefined) {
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

  /**
   * Charges a successful read that has just ended. Reads of one `kind` cost about the same. The very first read is
   * free, because nothing can be done without it.
   */
  charge(kind: unknown, tookMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    const lastMs = this.#chargedAtMs;
    this.#chargedAtMs = nowMs;
    const cost = this.#costs.get(kind) ?? new Cost();
    this.#costs.set(kind, cost);
    cost.note(tookMs);
    if (lastMs === undefined) return;
    const weight = Math.exp((lastMs - nowMs) / windowMs);
    this.#spentMs = this.#spentMs * weight + tookMs;
    this.#elapsedMs = this.#elapsedMs * weight + nowMs - lastMs;
    if (this.#budget === undefined) return;
    const maxMs = Math.max(2 * cost.ms, this.#budget.share * maxOutlierPauseMs);
    this.#budget.spend(Math.min(tookMs, maxMs), nowMs - tookMs);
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
