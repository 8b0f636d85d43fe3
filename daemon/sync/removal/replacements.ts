// Pairs missing instances with new ones: one new instance replaces one. Numbers (mass-losses.ts) cannot show that when the
// missing instances are new themselves, because a rise around a site's uncertainty may be growth as well as replacement.

import { withoutVersion } from '../../model/service.ts';
import type { Clock } from '../../support/clock.ts';
import { uncertaintyMarginMs, type Certainty, type MissingCopyRef } from './mass-losses.ts';

/** No application starts, ends and starts again faster. Instances that arrive within this time run side by side. */
const restartMs = 300;
/** More rounds for each surviving instance are taken for a slow growth that was lost. */
const maxRounds = 10;

/** A time in which the certainty of a site stays the same. */
interface Period {
  readonly certainty: Certainty;
  readonly fromMs: number;
  endMs: number;
}

interface Arrival {
  readonly atMs: number;
  readonly period: Period;
  /** When the site stopped exporting the instance. */
  readonly leftMs?: number | undefined;
}

/** The new instances of one site. */
export class Replacements {
  readonly #clock: Clock;
  /** By name and copy id. */
  readonly #arrivals = new Map<string, Map<string, Arrival>>();
  #period: Period = { certainty: 'unheard', fromMs: 0, endMs: Infinity };
  /** The instances of one plan share it. */
  #last: Arrival | undefined;
  #forgottenMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  setCertainty(certainty: Certainty): void {
    if (certainty === this.#period.certainty) return;
    const fromMs = this.#clock.monotonicMs();
    this.#period.endMs = fromMs;
    this.#period = { certainty, fromMs, endMs: Infinity };
  }

  /** Notes that the site has begun to export an instance. If its copy is still here, it is back, and replaces no other. */
  arrived({ keyText, copyId }: MissingCopyRef, hasCopy: boolean): void {
    const name = withoutVersion(keyText);
    const arrivals = this.#arrivals.get(name) ?? new Map<string, Arrival>();
    const known = arrivals.get(copyId);
    if (known !== undefined) arrivals.set(copyId, { ...known, leftMs: undefined });
    else if (!hasCopy) {
      const atMs = Math.floor(this.#clock.monotonicMs());
      if (this.#last?.atMs !== atMs || this.#last.period !== this.#period)
        this.#last = { atMs, period: this.#period };
      arrivals.set(copyId, this.#last);
      this.#arrivals.set(name, arrivals);
    }
  }

  left({ keyText, copyId }: MissingCopyRef): void {
    const arrivals = this.#arrivals.get(withoutVersion(keyText));
    const known = arrivals?.get(copyId);
    if (known !== undefined) arrivals?.set(copyId, { ...known, leftMs: this.#clock.monotonicMs() });
  }

  /** Forgets the arrivals whose rise counts by now, unless copies of their name are still to be judged. */
  forgetOld(hasSurplus: (name: string) => boolean): void {
    const nowMs = this.#clock.monotonicMs();
    const oldMs = nowMs - uncertaintyMarginMs;
    const { certainty, fromMs } = this.#period;
    if (certainty !== 'sure' || Math.max(fromMs, this.#forgottenMs) > oldMs) return;
    this.#forgottenMs = nowMs;
    for (const [name, arrivals] of this.#arrivals) {
      const isJudged = hasSurplus(name);
      for (const [copyId, { atMs }] of isJudged ? [] : arrivals) {
        if (atMs < oldMs) arrivals.delete(copyId);
      }
      if (arrivals.size === 0) this.#arrivals.delete(name);
    }
  }

  /** Whether applications keep restarting: instances came and went while the site was unsure, or were seen leaving when new. */
  isRestarting(absent: readonly MissingCopyRef[]): boolean {
    if (this.#restartsIn(absent) > 0) return true;
    const missing = new Set(absent.map(({ copyId }) => copyId));
    for (const arrivals of this.#arrivals.values()) {
      for (const [copyId, { atMs, leftMs = Infinity }] of arrivals) {
        if (leftMs - atMs < uncertaintyMarginMs && !missing.has(copyId)) return true;
      }
    }
    return false;
  }

  /** Returns how many of the missing instances came and went while the site was unsure. */
  #restartsIn(absent: readonly MissingCopyRef[]): number {
    return absent.filter(({ keyText, copyId }) =>
      isRound(this.#arrivals.get(withoutVersion(keyText))?.get(copyId)),
    ).length;
  }

  /** Returns how many missing copies have no replacement of their own, for each name that has lost new instances. */
  unreplaced(absent: readonly MissingCopyRef[]): ReadonlyMap<string, number> {
    const restarts = this.#restartsIn(absent);
    const counts = new Map<string, number>();
    for (const [name, copies] of Map.groupBy(absent, ({ keyText }) => withoutVersion(keyText))) {
      const arrivals = this.#arrivals.get(name);
      const missing = copies.map(({ copyId }) => arrivals?.get(copyId));
      if (arrivals === undefined || missing.every((each) => each === undefined)) continue;
      const present = [...arrivals.values()].filter(({ leftMs }) => leftMs === undefined);
      const rounds = missing.filter(isRound);
      const besideLoops = countUnpaired(missing, [...present, ...rounds]);
      // Amid restarts, a few stay unpaired: a crashed instance is listed beside its replacement until its lease ends.
      const isLoop =
        besideLoops <= Math.min(present.length, restarts) &&
        rounds.length <= maxRounds * present.length;
      if (!isLoop) counts.set(name, countUnpaired(missing, present));
    }
    return counts;
  }
}

/** An unsure site exports every round of a restart loop until it is sure again. Each round has replaced the one before. */
function isRound(missing: Arrival | undefined): missing is Arrival {
  return missing?.period.certainty === 'unsure';
}

/** Returns from when a new instance can be the replacement of this one. While a site is sure, all that it lists is running. */
function replaceableFromMs(arrival: Arrival | undefined): number {
  if (arrival === undefined) return -Infinity;
  const { atMs, period, leftMs = Infinity } = arrival;
  const runningUntilMs = period.certainty === 'unsure' ? atMs : Math.min(leftMs, period.endMs);
  return Math.max(atMs + restartMs, runningUntilMs);
}

function countUnpaired(
  missing: readonly (Arrival | undefined)[],
  candidates: readonly Arrival[],
): number {
  const fromMs = Float64Array.from(missing, replaceableFromMs).sort();
  let paired = 0;
  for (const atMs of Float64Array.from(candidates, (each) => each.atMs).sort()) {
    if (atMs >= (fromMs[paired] ?? Infinity)) paired += 1;
  }
  return missing.length - paired;
}
