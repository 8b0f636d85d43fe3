import { describe, expect, it } from 'vitest';
import { sleep } from '../../support/clock.ts';
import type { Step } from './schedule-types.ts';
import { pollMinMs, start, type Script } from './schedule.fixture.ts';

describe('polls', () => {
  it('read all first, on request and every fullReadMs, and changes otherwise', async () => {
    const { clock, schedule, log } = start({ pacing: { minIntervalMs: 100, fullReadMs: 300 } });
    await clock.advanceAsync(450);
    schedule.requestAll();
    await clock.advanceAsync(200);
    expect(log().join()).toBe(
      '0 all,100 changes,200 changes,300 all,400 changes,500 all,600 changes',
    );
  });

  it('repeat a failed read of all, less and less often', async () => {
    let failures = 3;
    const { clock, log } = start({ during: () => (failures -= 1) < 0 });
    await clock.advanceAsync(250);
    expect(log().join()).toMatch(/^0 all,40 all,104 all,206\S* all,246\S* changes$/);
  });

  it('report a rejected read, and go on', async () => {
    const { clock, crashes, log } = start({ during: () => Promise.reject(new Error('no JSON')) });
    await clock.advanceAsync(50);
    expect(crashes).toEqual(['no JSON', 'no JSON']);
    expect(log()).toEqual(['0 all', '40 all']);
  });

  it('count the time that they waited for a busy machine towards half of their interval', async () => {
    const { clock, timesOf } = start({ pacing: { maxCostMs: 100 }, takesMs: () => 2_000 });
    await clock.advanceAsync(6_000);
    expect(timesOf('changes')).toEqual([2_500, 5_000]);
  });

  it('come early after a hint without a group', async () => {
    const { clock, schedule, log } = start({ pacing: { minIntervalMs: 1_000 } });
    await clock.advanceAsync(300);
    schedule.wake();
    await clock.advanceAsync(100);
    expect(log()).toEqual(['0 all', '300 changes']);
  });

  it('follow the cost of all, not of earlier changes, once every poll reads all', async () => {
    const script: Script = { takesMs: ({ scope }) => (scope === 'all' ? 100 : 1) };
    const { clock, schedule } = start(script);
    await clock.advanceAsync(2_000);
    expect(schedule.intervalMs).toBe(pollMinMs);
    script.pacing = { fullReadMs: 0 };
    await clock.advanceAsync(200);
    expect(schedule.intervalMs).toBe(1_000);
  });

  it('grant requests for all within the limit of the source', async () => {
    const limit = { share: 0.1, minIntervalMs: 500 };
    const { clock, timesOf } = start({
      takesMs: ({ scope }) => (scope === 'all' ? 200 : 0),
      pacing: { minIntervalMs: 100 },
      during: (read) => read.requestAll(limit),
    });
    await clock.advanceAsync(20_000);
    const [, second = 0, third = 0] = timesOf('all');
    expect(third - second).toBe(2_000);
  });
});

describe('a quiet registry', () => {
  const intervalsOf = (times: number[]): number[] =>
    times.slice(1).map((atMs, index) => Math.round(atMs - times[index]!));

  it.each([
    [1, 40],
    [9, 300],
    [30, 500],
    [100, 1_000],
  ])('whose poll takes %i ms is read every %i ms, until something happens', async (ms, quietMs) => {
    const { clock, schedule } = start({ takesMs: () => ms });
    await clock.advanceAsync(20_000);
    expect(schedule.intervalMs).toBe(quietMs);
    expect(schedule.readLoad).toMatchObject({ delayMs: quietMs + ms, capped: false });
    schedule.endQuiet();
    await clock.advanceAsync(1_200);
    expect(schedule.intervalMs).toBe(Math.max(pollMinMs, 10 * ms));
  });

  it.each([
    [Infinity, 12_000],
    [15_000, 3_750],
    [3_000, pollMinMs],
  ])('alone, with a lease of %d ms, is read every %i ms', async (shortestLeaseMs, intervalMs) => {
    const { clock, schedule, timesOf } = start({ shortestLeaseMs });
    schedule.setAwaited(false);
    await clock.advanceAsync(50_000);
    expect(intervalsOf(timesOf('changes')).at(-1)).toBe(intervalMs);
  });

  it.each([true, false])('alone is read at once if somebody asks (a peer: %s)', async (isPeer) => {
    const { clock, schedule, log } = start();
    schedule.setAwaited(false);
    await clock.advanceAsync(50_000);
    log();
    schedule.setAwaited(isPeer);
    await clock.advanceAsync(50);
    expect(log()).toEqual(['50000 changes', '50040 changes']);
  });

  it('is probed only while nothing waits for a poll', async () => {
    const { clock, schedule, reads } = start({ pacing: { minIntervalMs: 100 } });
    await clock.advanceAsync(150);
    schedule.forbidProbe();
    await clock.advanceAsync(200);
    schedule.wake();
    await clock.advanceAsync(20);
    expect(reads.map(({ read }) => read.mayProbe)).toEqual([false, true, false, true, false]);
  });

  it('is only probed for a quarter of the shortest lease', async () => {
    const script: Script = {
      shortestLeaseMs: 8_000,
      during: ({ mayProbe }) => (script.pacing = mayProbe ? { probeIntervalMs: 250 } : {}),
    };
    const { clock, reads } = start(script);
    await clock.advanceAsync(30_000);
    const polls = reads.filter(({ read }) => !read.mayProbe).map(({ atMs }) => atMs);
    expect(polls.length).toBeGreaterThan(12);
    expect(polls.length).toBeLessThan(20);
  });
});

describe('the operator’s limit', () => {
  it('holds for hints that never end, and leaves polls their turn', async () => {
    const { clock, schedule, timesOf } = start({
      maxShare: 0.01,
      pacing: { minIntervalMs: 5_000, watched: true },
      takesMs: () => 10,
      during: () => schedule.hint('a'),
    });
    await clock.advanceAsync(100_000);
    expect(timesOf('a').length + timesOf('changes').length).toBeLessThanOrEqual(103);
    expect(timesOf('a').length).toBeGreaterThan(70);
    expect(timesOf('changes').length).toBeGreaterThan(12);
  });

  it.each([
    [Infinity, 12_000],
    [20_000, 5_000],
    [2_000, 900],
  ])('never pauses so long that a lease of %d ms is in doubt', async (shortestLeaseMs, pauseMs) => {
    const script = { maxShare: 0.001, shortestLeaseMs, takesMs: () => 50 };
    const { clock, schedule, timesOf } = start(script);
    await clock.advanceAsync(59_000);
    const [before = 0, last = 0] = timesOf('changes').slice(-2);
    expect(last - before).toBeCloseTo(pauseMs + 50, -1);
    // A wait for the limit does not delay a stop.
    await schedule.stop();
  });
});

describe('steps', () => {
  it('leave most of the operator’s limit to the polls', async () => {
    const step = { share: 0.02, whileQuiet: { share: 0.002 } };
    const { clock, schedule, timesOf } = start({
      maxShare: 0.01,
      takesMs: () => 5,
      async during(read) {
        schedule.endQuiet();
        if (read.isDue(step)) await read.run(step, () => sleep(clock, 10));
      },
    });
    await clock.advanceAsync(100_000);
    // The limit is enough for 200 polls, or for 67 with the step.
    expect(timesOf('changes').length).toBeGreaterThan(150);
  });

  async function startsOf(step: Step, takesMs: number, maxCostMs?: number): Promise<number[]> {
    const starts: number[] = [];
    const { clock } = start({
      pacing: { minIntervalMs: 60_000 },
      async during(read) {
        if (read.isDue(step)) {
          starts.push(clock.monotonicMs());
          await read.run(step, () => sleep(clock, takesMs), maxCostMs);
        }
        read.pollWhenDue(step);
      },
    });
    await clock.advanceAsync(30_000);
    return starts;
  }

  it('a step runs without its pause while it has savings', async () => {
    const starts = await startsOf({ share: 0.05, savingsMs: 1_000 }, 100);
    expect(starts.filter((atMs) => atMs < 2_000)).toHaveLength(10);
    expect(starts.filter((atMs) => atMs >= 10_000)).toHaveLength(10);
  });

  it.each([
    ['its share', { share: 0.2 }, 100, undefined, 500],
    ['its shortest interval', { share: 0.2, minIntervalMs: 900 }, 100, undefined, 900],
    ['its longest pause', { share: 0.05, maxPauseMs: 5_000 }, 1_000, undefined, 6_000],
    ['the most that it can cost', { share: 0.2 }, 100, 20, 180],
  ])('a step keeps to %s', async (_, step, takesMs, maxCostMs, intervalMs) => {
    const [, , third = 0, fourth = 0] = await startsOf(step, takesMs, maxCostMs);
    expect(fourth - third).toBe(intervalMs);
  });
});

describe('hinted groups', () => {
  const pacing = { minIntervalMs: 900, maxHintPauseMs: 5_000 };

  it('are read at once, and those hinted meanwhile together afterwards', async () => {
    const { clock, schedule, log } = start({ pacing, takesMs: () => 10 });
    await clock.advanceAsync(100);
    schedule.hint('a');
    await clock.advanceAsync(5);
    for (const group of ['a', 'b']) schedule.hint(group);
    await clock.advanceAsync(100);
    expect(log()).toEqual(['0 all', '100 a', '110 a b']);
  });

  it('wait for a poll in progress', async () => {
    const { clock, schedule, log } = start({ pacing, takesMs: () => 10 });
    await clock.advanceAsync(915);
    schedule.hint('a');
    await clock.advanceAsync(100);
    expect(log()).toEqual(['0 all', '910 changes', '920 a']);
  });

  it('take about a tenth of the time if hints never end', async () => {
    const { clock, schedule, timesOf } = start({
      pacing,
      takesMs: () => 10,
      during: () => schedule.hint('a'),
    });
    await clock.advanceAsync(60_000);
    expect((timesOf('a').length * 10) / 60_000).toBeCloseTo(0.1, 2);
  });

  it('are kept after a failed read, until a poll has succeeded', async () => {
    let isUp = true;
    const { clock, schedule, log } = start({ pacing, during: () => isUp });
    await clock.advanceAsync(100);
    isUp = false;
    schedule.hint('a');
    await clock.advanceAsync(100);
    isUp = true;
    schedule.hint('b');
    await clock.advanceAsync(800);
    expect(log()).toEqual(['0 all', '100 a', '900 changes', '900 a b']);
  });

  it('bring a requested read of all forward, which replaces them', async () => {
    const { clock, schedule, log } = start({ pacing });
    await clock.advanceAsync(100);
    schedule.requestAll();
    schedule.hint('a');
    await clock.advanceAsync(100);
    expect(log()).toEqual(['0 all', '100 all']);
  });

  it('are not read after stop', async () => {
    const { clock, schedule, log } = start({ pacing });
    await clock.advanceAsync(100);
    schedule.hint('a');
    await schedule.stop();
    await clock.advanceAsync(2_000);
    expect(log()).toEqual(['0 all']);
  });
});
