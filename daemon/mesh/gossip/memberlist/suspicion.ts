// A suspicion. It lasts for the longest timeout at first, and for less with each independent member
// that confirms it (Lifeguard, "LHA-Suspicion"; serf.md §5).

import type { Clock } from '../../../support/clock.ts';
import { stallAwareTimer, type StallAwareTimer, type StallAwareTimerOptions } from './timeouts.ts';

/**
 * Returns the shortest suspicion in a pool of `nodes`. The logarithm is truncated to 1/1000, as in
 * Go.
 */
export function suspicionTimeoutMs(
  suspicionMult: number,
  nodes: number,
  probeIntervalMs: number,
): number {
  const nodeScale = Math.max(1, Math.log10(Math.max(1, nodes)));
  return (suspicionMult * Math.floor(nodeScale * 1000) * probeIntervalMs) / 1000;
}

/**
 * Returns how many confirmations reduce a suspicion to its minimum, or 0 if the pool is too small.
 */
export function expectedConfirmations(suspicionMult: number, nodes: number): number {
  const wanted = suspicionMult - 2;
  return nodes - 2 < wanted ? 0 : wanted;
}

/** Returns the rest of a suspicion after `confirmed` confirmations and `elapsedMs`. */
export function remainingSuspicionMs(
  confirmed: number,
  expected: number,
  elapsedMs: number,
  minMs: number,
  maxMs: number,
): number {
  const fraction = Math.log(confirmed + 1) / Math.log(expected + 1);
  const timeoutMs = Math.floor(maxMs - fraction * (maxMs - minMs));
  return Math.max(minMs, timeoutMs) - elapsedMs;
}

export interface SuspicionOptions extends StallAwareTimerOptions {
  /** The first accuser, whose own confirmation does not count. */
  readonly from: string;
  readonly expected: number;
  readonly minMs: number;
  readonly maxMs: number;
  /** Called if the suspicion was not refuted in time. */
  readonly expired: (confirmations: number) => void;
}

export class Suspicion {
  readonly #options: SuspicionOptions;
  readonly #clock: Clock;
  readonly #startMs: number;
  readonly #accusers: Set<string>;
  #confirmed = 0;
  #timer: StallAwareTimer;

  constructor(options: SuspicionOptions) {
    this.#options = options;
    this.#clock = options.clock;
    this.#startMs = options.clock.monotonicMs();
    this.#accusers = new Set([options.from]);
    this.#timer = this.#arm(options.expected < 1 ? options.minMs : options.maxMs);
  }

  /**
   * Counts a confirmation by another member. Returns true if it is new, and so worth passing on.
   */
  confirm(from: string): boolean {
    const { expected, minMs, maxMs } = this.#options;
    if (this.#confirmed >= expected || this.#accusers.has(from)) return false;
    this.#accusers.add(from);
    this.#confirmed += 1;
    const elapsedMs = this.#clock.monotonicMs() - this.#startMs;
    this.#timer.cancel();
    this.#timer = this.#arm(
      remainingSuspicionMs(this.#confirmed, expected, elapsedMs, minMs, maxMs),
    );
    return true;
  }

  cancel(): void {
    this.#timer.cancel();
  }

  #arm(delayMs: number): StallAwareTimer {
    return stallAwareTimer(this.#options, Math.max(0, delayMs), () =>
      this.#options.expired(this.#confirmed),
    );
  }
}
