// How a displayed delay is compared with an observed one.

import { goal, type Goal } from '../bench.ts';

export const changes = 32;
/** Pause between two changes. It does not divide the reader's rounds evenly, so they meet at every phase. */
export const apartMs = 287;

/** `errorMs` is the uncertainty that is displayed with the delay. */
export function delayError(name: string, observedMs = 0, shownMs = 0, errorMs = 0): Goal {
  return goal(
    `accuracy: error of the ${name}, ms`,
    { atMost: Math.max(20, observedMs / 10, errorMs) + 10 },
    Math.abs(shownMs - observedMs),
  );
}
