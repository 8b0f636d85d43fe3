import { expect, it } from 'vitest';
import { createAwakeClock } from './awake-clock.ts';

it('leaves out a sleep, also if the system counts it', () => {
  let nowMs = 700;
  const awakeMs = createAwakeClock(() => nowMs);
  const after = (gapMs: number): number => {
    nowMs += gapMs;
    return awakeMs();
  };
  expect([5_000, 8 * 3_600_000, 1_000].map(after)).toEqual([5_000, 5_000, 6_000]);
});
