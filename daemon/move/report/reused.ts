// Limits what a report costs the registry: an answer is used again for ten times as long as it took. A small registry is
// therefore asked almost every time.

import type { Clock } from '../../support/clock.ts';

const reuseFactor = 10;
/** An older answer is never used, however long it took. */
const longestReuseMs = 60_000;

export function reused<Answer>(
  clock: Pick<Clock, 'monotonicMs'>,
  ask: () => Promise<Answer>,
): () => Promise<Answer> {
  let answer: Promise<Answer> | undefined;
  let untilMs = 0;
  return () => {
    const beganMs = clock.monotonicMs();
    if (answer !== undefined && beganMs < untilMs) return answer;
    untilMs = Infinity;
    answer = ask().finally(() => {
      const nowMs = clock.monotonicMs();
      untilMs = nowMs + Math.min((nowMs - beganMs) * reuseFactor, longestReuseMs);
    });
    return answer;
  };
}
