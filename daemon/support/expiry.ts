// Decides whether invitations, tokens and sessions have expired, so that a clock that is set back does not extend them.

import type { Clock } from './clock.ts';

/** Times are milliseconds since 1970. */
export interface Lifetime {
  readonly fromMs: number | undefined;
  readonly untilMs: number;
}

export class Expiry {
  readonly #clock: Clock;
  readonly #toleranceMs: number;
  /** By id: the end on the monotonic clock, as computed when it was first asked for. */
  readonly #deadlines = new Map<string, number>();

  /** `toleranceMs` is how far the clock may be behind the one that began a lifetime. */
  constructor(clock: Clock, toleranceMs: number) {
    this.#clock = clock;
    this.#toleranceMs = toleranceMs;
  }

  /** Whether it has ended by the wall clock or by the time that has really passed. The caller should store that. */
  isOver(id: string, { untilMs }: Lifetime): boolean {
    const monotonicMs = this.#clock.monotonicMs();
    const deadline = Math.min(
      this.#deadlines.get(id) ?? Infinity,
      monotonicMs + untilMs - this.#clock.nowMs(),
    );
    this.#deadlines.set(id, deadline);
    return monotonicMs >= deadline;
  }

  forget(id: string): void {
    this.#deadlines.delete(id);
  }

  /** Whether the clock shows a time before its beginning. Then nobody knows how much of it is left. */
  isEarly({ fromMs }: Lifetime): boolean {
    return fromMs !== undefined && this.#clock.nowMs() < fromMs - this.#toleranceMs;
  }
}
