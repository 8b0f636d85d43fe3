import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { GossipSchedule } from './gossip-schedule.ts';

/** Uses each round as early as allowed until `untilMs`. Returns their times. */
function rounds(pace: GossipSchedule, fromMs: number, untilMs: number): number[] {
  const times: number[] = [];
  for (let nowMs = pace.earliestMs(fromMs); nowMs < untilMs; nowMs = pace.earliestMs(nowMs)) {
    pace.spend(nowMs);
    times.push(nowMs);
  }
  return times;
}

describe('the pace of gossip', () => {
  it('sends a change at once in a quiet pool', () => {
    const pace = new GossipSchedule(200);
    expect(pace.earliestMs(5)).toBe(5);
    pace.spend(5);
    expect(pace.earliestMs(10_000)).toBe(10_000);
  });

  it('leaves a tenth of an interval between rounds, and returns to the regular interval', () => {
    const times = rounds(new GossipSchedule(200), 0, 2000);
    expect(times.slice(0, 5)).toEqual([0, 20, 40, 60, 80]);
    expect(times.slice(-3).map((atMs, index, all) => atMs - (all[index - 1] ?? atMs))).toEqual([
      0, 200, 200,
    ]);
  });

  it('never allows more rounds than the regular ones plus those saved up', () => {
    fc.assert(
      fc.property(fc.array(fc.nat(500), { maxLength: 60 }), (pauses) => {
        const pace = new GossipSchedule(100);
        const times: number[] = [];
        let nowMs = 0;
        for (const pauseMs of pauses) {
          nowMs = pace.earliestMs(nowMs + pauseMs);
          pace.spend(nowMs);
          times.push(nowMs);
        }
        for (const [first, fromMs] of times.entries()) {
          const extra = times.slice(first).map((untilMs, at) => at + 1 - (untilMs - fromMs) / 100);
          expect(Math.max(...extra)).toBeLessThanOrEqual(5.001);
        }
      }),
    );
  });
});
