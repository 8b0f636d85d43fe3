// Recognises overloaded machines by leaders that fall silent one after another. Replacing such a leader adds the work of
// a take-over, which silences the next one, so that no term lasts long enough to write.

import type { Clock } from '../../support/clock.ts';

/** Two terms are successive even with one between them, because a replica does not judge its own. */
const maxEpochGap = 2;
/** How long a silence is remembered. */
const memoryMs = 60_000;

export class Overload {
  readonly #clock: Clock;
  #last: { readonly epoch: number; readonly atMs: number } | undefined;
  /** The terms after this one are excused. */
  #afterEpoch = Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Notes that the leader of a term is silent. Returns whether it keeps the lead for as long as its lease lasts. */
  excuses(epoch: number): boolean {
    const [last, atMs] = [this.#last, this.#clock.monotonicMs()];
    this.#last = { epoch, atMs };
    if (last === undefined || atMs - last.atMs >= memoryMs) this.#afterEpoch = Infinity;
    else if (epoch > last.epoch && epoch - last.epoch <= maxEpochGap) {
      this.#afterEpoch = Math.min(this.#afterEpoch, epoch);
    }
    return epoch > this.#afterEpoch;
  }
}
