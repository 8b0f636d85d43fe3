// Walks over the copies of some services, again and again, a few at a time.

import type { Clock } from '../../support/clock.ts';
import type { Candidate } from './probed-copies.ts';

/** How many copies are looked at without yielding to the event loop. */
const sliceSize = 200;
/** A walk that finds nothing to probe rests this long for each copy, so that an idle syncer stays idle. */
const restPerCopyMs = 100;

export interface WalkOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly candidates: () => Iterable<Candidate | undefined>;
  /** The least time from the beginning of a walk to that of the next. */
  readonly everyMs: number;
}

export class CopyWalk {
  readonly #options: WalkOptions;
  #walk: Iterator<Candidate | undefined> | undefined;
  #beganMs = 0;
  #restMs = 0;
  #seen = 0;
  #hasFound = false;

  constructor(options: WalkOptions) {
    this.#options = options;
  }

  /** Returns the first result of `choose` for the next copies. */
  next<Found>(choose: (candidate: Candidate) => Found | undefined): Found | undefined {
    const { clock, candidates, everyMs } = this.#options;
    if (this.#walk === undefined) {
      if (clock.monotonicMs() < this.#beganMs + this.#restMs) return undefined;
      this.#walk = candidates()[Symbol.iterator]();
      this.#beganMs = clock.monotonicMs();
      this.#seen = 0;
      this.#hasFound = false;
    }
    for (let count = 0; count < sliceSize; count++) {
      const step = this.#walk.next();
      if (step.done === true) {
        this.#walk = undefined;
        this.#restMs = Math.max(everyMs, this.#hasFound ? 0 : this.#seen * restPerCopyMs);
        return undefined;
      }
      this.#seen += 1;
      const found = step.value && choose(step.value);
      if (found === undefined) continue;
      this.#hasFound = true;
      return found;
    }
    return undefined;
  }
}
