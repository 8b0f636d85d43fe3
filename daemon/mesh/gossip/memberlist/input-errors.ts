// Reports invalid input: the first error of a kind and source at once, the errors of the next two seconds together, and
// then one report per minute with the count. The number of sources is limited.

import type { Clock } from '../../../support/clock.ts';
import { boundedMap } from '../../../support/expiring-map.ts';
import type { InputError } from './delegate.ts';

/** A flood is over in a moment, and its size should be known then. */
const soonMs = 2_000;
const intervalMs = 60_000;
/** Sources that are remembered. Without this limit, forged sources could fill the memory. */
const maxSources = 256;

interface Seen {
  /** Since the last report. */
  count: number;
}

export class InputErrorLog {
  readonly #clock: Clock;
  readonly #report: ((error: InputError) => void) | undefined;
  readonly #seen = boundedMap<string, Seen>(maxSources);
  #budget = maxSources;
  #budgetMs = 0;

  constructor(clock: Clock, report: ((error: InputError) => void) | undefined) {
    this.#clock = clock;
    this.#report = report;
  }

  note(code: InputError['code'], source: string, detail: string): void {
    const report = this.#report;
    if (report === undefined) return;
    const key = `${code} ${source}`;
    const before = this.#seen.peek(key);
    if (before !== undefined) {
      before.count += 1;
      return;
    }
    if (!this.#withinBudget()) return;
    const seen: Seen = { count: 0 };
    this.#seen.set(key, seen);
    const reportLater = (delayMs: number): void =>
      void this.#clock.after(delayMs, () => {
        if (this.#seen.peek(key) !== seen) return;
        const { count } = seen;
        if (count === 0 && delayMs === intervalMs) {
          this.#seen.delete(key);
          return;
        }
        seen.count = 0;
        if (count > 0) report({ code, source, detail, count });
        reportLater(intervalMs);
      });
    reportLater(soonMs);
    report({ code, source, detail, count: 1 });
  }

  /** Forged sources can differ each time, so the total number of reports is limited, too. */
  #withinBudget(): boolean {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#budgetMs >= intervalMs) {
      this.#budgetMs = nowMs;
      this.#budget = maxSources;
    }
    this.#budget -= 1;
    return this.#budget >= 0;
  }
}
