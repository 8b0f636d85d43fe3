// Determines when a registry received the changes that a read shows: just before it notified us, if it did,
// otherwise between this read and the one before.

import type { Clock } from '../../support/clock.ts';
import type { Span } from '../driver.ts';

export class ChangeTimes {
  readonly #clock: Clock;
  /** When the last read began that left nothing open. */
  #readMs = -Infinity;
  /** When the registry has notified us since then. */
  #notified: Span | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The registry has notified us of a change. For `unwatchedMs` before that, it could not have done so. */
  notified(unwatchedMs = 0): void {
    const nowMs = this.#clock.monotonicMs();
    this.#notified = { fromMs: this.#notified?.fromMs ?? nowMs - unwatchedMs, toMs: nowMs };
  }

  /** A read that began then has shown everything. */
  readAll(beganMs: number): void {
    this.#readMs = beganMs;
    this.readNotified(beganMs);
  }

  /** A read that began then has shown everything that the registry had notified us of. */
  readNotified(beganMs: number): void {
    const { toMs = -Infinity } = this.#notified ?? {};
    this.#notified = toMs > beganMs ? { fromMs: beganMs, toMs } : undefined;
  }

  /**
   * Returns when the registry received the changes that are read now, in milliseconds since 1970. `undefined` if that
   * is unknown.
   */
  span(): Span | undefined {
    const nowMs = this.#clock.monotonicMs();
    const { fromMs, toMs } = this.#notified ?? { fromMs: this.#readMs, toMs: nowMs };
    if (this.#readMs === -Infinity) return undefined;
    const offsetMs = this.#clock.nowMs() - nowMs;
    return { fromMs: Math.max(fromMs, this.#readMs) + offsetMs, toMs: toMs + offsetMs };
  }
}
