// Limits how much content the feed reads. If a name has changed, the answer contains all of its
// instances. So during a first import or a deployment, each round would read everything.

/** The cost of one instance in an answer for the server, in milliseconds, including sending. */
const instanceCostMs = 0.02;
/**
 * The part of a core that content may take. With a higher value, changes of large services are
 * noticed sooner.
 */
const share = 0.05;
/**
 * This many instances can be read at once before any name has to wait, so that the restart of an
 * application is noticed without a delay.
 */
const burst = 4_000;
/**
 * No name has to wait longer, even if the budget is exceeded. So changes by applications are
 * noticed within this time.
 */
const longestRestMs = 5_000;

export interface ContentBudget {
  /** Call this when an answer contained `instances` instances. */
  spend(instances: number, nowMs: number): void;
  /**
   * Returns whether a name has to wait, because the budget is exceeded. A name that changed
   * recently is then omitted until `longestRestMs` after it was last read. All others are answered
   * with "unchanged", which costs almost nothing.
   */
  rests(lastReadMs: number, nowMs: number): boolean;
}

export function createContentBudget(): ContentBudget {
  const refillPerMs = share / instanceCostMs;
  let left = burst;
  let countedMs = 0;
  const refill = (nowMs: number): void => {
    left = Math.min(burst, left + (nowMs - countedMs) * refillPerMs);
    countedMs = nowMs;
  };
  return {
    spend(instances, nowMs) {
      refill(nowMs);
      left -= instances;
    },
    rests(lastReadMs, nowMs) {
      refill(nowMs);
      return left < 0 && nowMs - lastReadMs < longestRestMs;
    },
  };
}
