// Reads what was reported as changed: at once if reports are rare, otherwise together, in about a tenth of the time.

import type { Clock, Timer } from '../../../support/clock.ts';

/**
 * After a look that took 1 ms, the pause is this many milliseconds. A higher value costs a registry
 * with many changes less.
 */
const pauseFactor = 9;
/** Pauses are only taken once they add up to this much, so that a few changes in a row do not wait. */
const creditMs = 1_000;

export interface HintedLooks<Subject> {
  /** Call this when something may have changed. */
  hint(subject: Subject): void;
  stop(): void;
}

export interface HintedLooksParts<Subject> {
  readonly clock: Clock;
  /** Longest pause between two looks, because rounds are as frequent. */
  readonly longestPauseMs: number;
  /** Must not reject. */
  look(subjects: ReadonlySet<Subject>): Promise<void>;
}

export function createHintedLooks<Subject>(parts: HintedLooksParts<Subject>): HintedLooks<Subject> {
  const { clock } = parts;
  let subjects = new Set<Subject>();
  let timer: Timer | undefined;
  let isLooking = false;
  let stopped = false;
  /** When the pauses for all looks so far would be over. */
  let paidAtMs = -Infinity;

  const schedule = (): void => {
    if (subjects.size === 0 || isLooking || stopped) return;
    timer ??= clock.after(
      Math.max(0, paidAtMs - creditMs - clock.monotonicMs()),
      () => void look(),
    );
  };

  const look = async (): Promise<void> => {
    timer = undefined;
    isLooking = true;
    const seen = subjects;
    subjects = new Set();
    const startMs = clock.monotonicMs();
    await parts.look(seen);
    const endMs = clock.monotonicMs();
    const pauseMs = Math.min(parts.longestPauseMs, (endMs - startMs) * pauseFactor);
    paidAtMs = Math.max(paidAtMs, startMs) + (endMs - startMs) + pauseMs;
    isLooking = false;
    schedule();
  };

  return {
    hint(subject) {
      subjects.add(subject);
      schedule();
    },
    stop() {
      stopped = true;
      timer?.cancel();
    },
  };
}
