import { describe, expect, it } from 'vitest';
import { createRoundPace } from './round-pace.ts';

const [roundMs, usual] = [60, 0.1];

/** Reads for `forMs`, with a change every `changeEveryMs`. Returns the part of the time that the rounds took. */
function readFor(
  pace: ReturnType<typeof createRoundPace>,
  span: { readonly fromMs: number; readonly forMs: number; readonly changeEveryMs: number },
): number {
  let nowMs = span.fromMs;
  let spentMs = 0;
  for (let changedMs = nowMs; nowMs < span.fromMs + span.forMs;) {
    if (nowMs - changedMs >= span.changeEveryMs) pace.changed((changedMs = nowMs));
    nowMs += roundMs;
    spentMs += roundMs;
    nowMs += roundMs / usual / pace.after(roundMs, usual, nowMs);
  }
  return spentMs / span.forMs;
}

describe('the pace of rounds', () => {
  it('is faster while applications change something, and slower afterwards', () => {
    const pace = createRoundPace();
    const minute = { forMs: 50_000, changeEveryMs: 3_000 };
    expect(readFor(pace, { ...minute, fromMs: 0, changeEveryMs: Infinity })).toBeCloseTo(0.09, 1);
    expect(readFor(pace, { ...minute, fromMs: 50_000 })).toBeGreaterThan(0.4);
    const quiet = { fromMs: 120_000, forMs: 60_000, changeEveryMs: Infinity };
    expect(readFor(pace, quiet)).toBeLessThan(0.08);
  });

  it('takes no more than the usual part of the time on average, even if something changes all day', () => {
    for (const changeEveryMs of [1_000, 20_000, 300_000]) {
      const day = { fromMs: 0, forMs: 86_400_000, changeEveryMs };
      expect(readFor(createRoundPace(), day)).toBeLessThan(usual * 1.01);
    }
  });
});
