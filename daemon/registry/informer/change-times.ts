// Determines when a registry received the changes that a reading shows: just before it notified us, if it did,
// otherwise between this reading and the one before.

import type { Clock } from '../../support/clock.ts';
import type { Span } from '../driver.ts';

export class NewsTimes {
  readonly #clock: Clock;
  /** When the last reading began that left nothing open. */
  #readMs = -Infinity;
  /** What the registry has told since then. */
  #told: Span | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Call this when the registry notifies us of a change. For `blindMs` before that, it could not have notified us. */
  told(blindMs = 0): void {
    const nowMs = this.#clock.monotonicMs();
    this.#told = { fromMs: this.#told?.fromMs ?? nowMs - blindMs, toMs: nowMs };
  }

  /** A reading that began then has shown everything. */
  readAll(beganMs: number): void {
    this.#readMs = beganMs;
    this.readNews(beganMs);
  }

  /** Call this after a reading of everything that the registry had notified us of. */
  readNews(beganMs: number): void {
    const { toMs = -Infinity } = this.#told ?? {};
    this.#told = toMs > beganMs ? { fromMs: beganMs, toMs } : undefined;
  }

  /**
   * Returns when the registry received the changes that are read now, in milliseconds since 1970. `undefined` if that
   * is unknown.
   */
  span(): Span | undefined {
    const nowMs = this.#clock.monotonicMs();
    const { fromMs, toMs } = this.#told ?? { fromMs: this.#readMs, toMs: nowMs };
    if (this.#readMs === -Infinity) return undefined;
    const offsetMs = this.#clock.nowMs() - nowMs;
    return { fromMs: Math.max(fromMs, this.#readMs) + offsetMs, toMs: toMs + offsetMs };
  }
}
