// Measures the steps of a hand-over, from the suspicion that the leader is lost. They are logged with the line that
// names the new leader.

import type { Clock } from '../../support/clock.ts';

interface Steps {
  readonly lease: string;
  readonly sinceMs: number;
  certainMs?: number;
  freeMs?: number;
}

export class FailoverTimes {
  readonly #clock: Clock;
  #steps: Steps | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Notes the suspicion about this leader. With `undefined`, no leader is suspected any more. */
  suspected(lease: string | undefined): void {
    if (lease === undefined) this.#steps = undefined;
    else if (this.#steps?.lease !== lease) {
      this.#steps = { lease, sinceMs: this.#clock.monotonicMs() };
    }
  }

  /** Notes that the suspicion was confirmed (`certainMs`), or the key removed (`freeMs`). */
  reached(step: 'certainMs' | 'freeMs', lease: string): void {
    if (this.#steps?.lease === lease) this.#steps[step] ??= this.#clock.monotonicMs();
  }

  /** Returns the steps in milliseconds and resets them. `writesFromMs` is when this replica may write (monotonic). */
  take(writesFromMs: number): object {
    const steps = this.#steps;
    this.#steps = undefined;
    if (steps === undefined) return {};
    const nowMs = this.#clock.monotonicMs();
    const since = (ms = nowMs): number => Math.round(ms - steps.sinceMs);
    const handOverMs = {
      certain: since(steps.certainMs),
      free: since(steps.freeMs),
      won: since(),
      writes: since(Math.max(nowMs, writesFromMs)),
    };
    return { handOverMs };
  }
}
