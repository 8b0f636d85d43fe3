// Decides which part of the usual reading time the next rounds may use. Applications change in bursts, as in a
// deployment. So what quiet times save is used while something changes, and the average stays the same.

/** For this long after a change by an application, others are likely. With a higher value, savings are used up sooner. */
const burstMs = 10_000;
/**
 * The most that can be saved, in milliseconds of the registry's processor. This lasts for a burst of a minute. With a
 * higher value, the registry is busy for longer.
 */
const mostSavedMs = 30_000;
/**
 * The part of the usual time while saving. Most changes of a quiet site are the first of a burst, and a lower value
 * would delay them.
 */
const whileSaving = 0.8;
/**
 * The factor in a burst: the pause is then half as long as a round. With a higher value, the registry has less time
 * for others.
 */
const inBurst = 20;

export interface RoundPace {
  /** Call this when an application has changed something. */
  changed(nowMs: number): void;
  /**
   * Call this after a round that cost the registry `costMs`. `usual` is the part of a core that rounds may take on
   * average. Returns the factor for it until the next round, which is above 1 in a burst.
   */
  after(costMs: number, usual: number, nowMs: number): number;
}

export function createRoundPace(): RoundPace {
  let savedMs = mostSavedMs;
  let countedMs: number | undefined;
  let changedMs = -Infinity;
  return {
    changed(nowMs) {
      changedMs = nowMs;
    },
    after(costMs, usual, nowMs) {
      savedMs = Math.min(mostSavedMs, savedMs + (nowMs - (countedMs ?? nowMs)) * usual - costMs);
      countedMs = nowMs;
      if (nowMs - changedMs < burstMs) return savedMs > 0 ? inBurst : 1;
      return savedMs < mostSavedMs ? whileSaving : 1;
    },
  };
}
