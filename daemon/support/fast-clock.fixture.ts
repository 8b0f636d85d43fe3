// Real time, of which a test may skip parts. Unlike the virtual clock, it serves code that also waits for sockets.

import { every, systemClock, type Clock, type Timer } from './clock.ts';

interface Pending {
  readonly dueMs: number;
  readonly run: () => void;
  real?: Timer;
}

/** `speedUp` skips after each of these intervals. */
const tickMs = 5;

export class FastClock implements Clock {
  readonly #pending = new Set<Pending>();
  #aheadMs = 0;

  /** How much has been skipped. */
  get aheadMs(): number {
    return this.#aheadMs;
  }

  nowMs(): number {
    return systemClock.nowMs() + this.aheadMs;
  }

  monotonicMs(): number {
    return systemClock.monotonicMs() + this.aheadMs;
  }

  after(delayMs: number, run: () => void): Timer {
    const pending: Pending = { dueMs: this.monotonicMs() + delayMs, run };
    this.#pending.add(pending);
    this.#arm(pending, delayMs);
    return {
      cancel: () => {
        pending.real?.cancel();
        this.#pending.delete(pending);
      },
    };
  }

  /** Moves both times forward. The timers that this makes due fire next, in their order. */
  skip(ms: number): void {
    this.#aheadMs += ms;
    const nowMs = this.monotonicMs();
    for (const pending of [...this.#pending].sort((one, other) => one.dueMs - other.dueMs)) {
      this.#arm(pending, pending.dueMs - nowMs);
    }
  }

  /** Runs up to `times` as fast until it is cancelled. While the process gets no processor, nothing is skipped. */
  speedUp(times: number): Timer {
    return every(systemClock, tickMs, () => this.skip((times - 1) * tickMs));
  }

  #arm(pending: Pending, delayMs: number): void {
    pending.real?.cancel();
    pending.real = systemClock.after(Math.max(0, Math.ceil(delayMs)), () => {
      this.#pending.delete(pending);
      pending.run();
    });
  }
}
