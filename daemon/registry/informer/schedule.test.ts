import { describe, expect, it } from 'vitest';
import { every, sleep } from '../../support/clock.ts';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import type { Pacing, Read, Step } from './schedule-types.ts';
import { createSchedule } from './schedule.ts';
import { shortestGapMs } from './trust.ts';

const pollMinMs = 40;

interface Script {
  pacing?: Pacing;
  maxShare?: number | undefined;
  shortestLeaseMs?: number;
  /** How long a read takes. */
  takesMs?(read: Read): number;
  /** Returns false to fail the read. */
  during?(read: Read): unknown;
}

function start(script: Script = {}) {
  const clock = new VirtualClock();
  const reads: { atMs: number; scope: string; read: Read }[] = [];
  const crashes: string[] = [];
  const schedule = createSchedule({
    clock,
    // No jitter.
    random: { next: () => 0.5 },
    logger: silentLogger,
    pollMinMs,
    maxShare: script.maxShare,
    shortestLeaseMs: () => script.shortestLeaseMs ?? Infinity,
    pacing: () => script.pacing ?? {},
    async read(read) {
      const scope = typeof read.scope === 'string' ? read.scope : [...read.scope].join(' ');
      reads.push({ atMs: clock.monotonicMs(), scope, read });
      const tookMs = script.takesMs?.(read) ?? 0;
      if (tookMs > 0) await sleep(clock, tookMs);
      return (await script.during?.(read)) === false ? { ok: false } : { ok: true, tookMs };
    },
    crashed: (detail) => crashes.push(detail),
  });
  schedule.start();
  const log = (): string[] => reads.splice(0).map(({ atMs, scope }) => `${atMs} ${scope}`);
  const timesOf = (scope: string): number[] =>
    reads.filter((read) => read.scope === scope).map(({ atMs }) => atMs);
  return { clock, schedule, reads, crashes, log, timesOf };
}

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

describe('a source that polls group by group', () => {
  const [groupMs, forMs] = [0.02, 25_000];
  const changed = { size: 0, changes: 1, ownWrites: 0 };

  interface Site {
    readonly groups: number;
    readonly hot?: number;
    readonly awaited?: boolean;
    readonly watched?: boolean;
    /** How much longer a poll takes than it costs the server. */
    readonly waitingMs?: number;
    readonly maxCostMs?: number;
    readonly isDown?: boolean;
    readonly maxShare?: number;
  }

  function startSite(site: Site) {
    const { groups, hot = 0, watched = false, waitingMs = 0 } = site;
    const perGroup = { groups, groupCostMs: 0.024, instanceCostMs: 0.02 };
    const spent = { ms: 0 };
    const started = start({
      maxShare: site.maxShare,
      pacing: { perGroup, watched, maxCostMs: site.maxCostMs ?? groups * 0.024 },
      takesMs({ scope }) {
        const costMs = (typeof scope === 'string' ? groups : scope.size) * groupMs;
        spent.ms += costMs;
        return costMs + waitingMs;
      },
      during: () => site.isDown !== true,
    });
    started.schedule.setAwaited(site.awaited ?? true);
    for (let index = 0; index < hot; index += 1) started.schedule.observe(`g${index}`, changed);
    return { ...started, spent };
  }

  /** Returns the mean intervals of polls and of reads of hot groups, and the server's share of the time. */
  async function measure(site: Site) {
    const { clock, schedule, reads, spent } = startSite(site);
    const activity = every(clock, 500, () => schedule.endQuiet());
    await clock.advanceAsync(forMs);
    activity.cancel();
    const polls = reads.filter(({ read }) => typeof read.scope === 'string').length;
    return {
      pollMs: forMs / polls,
      hotMs: forMs / (reads.length - polls),
      share: spent.ms / forMs,
    };
  }

  it.each([
    { groups: 500 },
    { groups: 5_000 },
    { groups: 5_000, hot: 20 },
    { groups: 5_000, hot: 5_000 },
  ])('uses most of a tenth of the server’s time, and no more: %j', async (site) => {
    const { share } = await measure(site);
    expect(share).toBeGreaterThan(0.07);
    expect(share).toBeLessThanOrEqual(0.1);
  });

  it('reads hot groups many times between two polls', async () => {
    const { hotMs, pollMs } = await measure({ groups: 5_000, hot: 20 });
    expect(hotMs).toBeLessThan(1.25 * pollMinMs);
    expect(pollMs).toBeGreaterThan(1_000);
    expect((await measure({ groups: 5_000 })).hotMs).toBe(Infinity);
  });

  it.each([{ awaited: false }, { watched: true, hot: 20 }])(
    'polls rarely, but without a gap, if polls are only a check: %j',
    async (site) => {
      const { pollMs, hotMs } = await measure({ groups: 500, ...site });
      expect(pollMs).toBeGreaterThan(850);
      expect(pollMs).toBeLessThan(shortestGapMs);
      expect(hotMs).toBe(Infinity);
    },
  );

  it('does not count the way to a distant server as its cost, if the cost has a bound', async () => {
    const distant = { groups: 500, waitingMs: 100 };
    expect((await measure(distant)).pollMs).toBeLessThan(300);
    expect((await measure({ ...distant, maxCostMs: Infinity })).pollMs).toBeGreaterThan(1_100);
  });

  it('tries a server that is down less and less often, and never for hot groups', async () => {
    const { pollMs, hotMs } = await measure({ groups: 5_000, hot: 20, isDown: true });
    expect(pollMs).toBeGreaterThan(1_000);
    expect(hotMs).toBe(Infinity);
  });

  it('throttles groups with much content until the budget has recovered, for five seconds at most', async () => {
    for (const [size, forAboutMs] of [
      [9_000, 2_000],
      [1_000_000, 5_000],
    ] as const) {
      const { clock, schedule, reads } = startSite({ groups: 500 });
      schedule.observe('large', { size, changes: 1, ownWrites: 1 });
      await clock.advanceAsync(10_000);
      const last = reads.findLast(({ read }) => read.throttled.has('large'));
      expect(last?.atMs).toBeGreaterThan(forAboutMs - 150);
      expect(last?.atMs).toBeLessThan(forAboutMs);
    }
  });

  it('leaves out a group while we fill it, but reads it every five seconds, and always if it has natives', async () => {
    const { clock, schedule, reads } = startSite({ groups: 500 });
    const writing = every(clock, 50, () => {
      schedule.wrote('copies', () => false);
      schedule.wrote('mixed', () => true);
      if (reads.at(-1)?.read.throttled.has('copies') !== false) return;
      schedule.observe('copies', { size: 1, changes: 1, ownWrites: 1 });
    });
    await clock.advanceAsync(8_000);
    writing.cancel();
    await clock.advanceAsync(3_000);
    const seconds = reads
      .filter(({ read }) => read.scope === 'changes' && !read.throttled.has('copies'))
      .map(({ atMs }) => Math.floor(atMs / 1_000));
    expect([...new Set(seconds)].slice(0, 3)).toEqual([0, 5, 9]);
    expect(reads.some(({ read }) => read.throttled.has('mixed'))).toBe(false);
  });

  it('throttles restarting applications for half a second, however often they were read meanwhile', async () => {
    const { clock, schedule, reads } = startSite({ groups: 100 });
    for (let index = 0; index < 30 * 100; index += 1) {
      schedule.observe(`g${index % 100}`, { size: 20, changes: 2, ownWrites: 0 });
    }
    await clock.advanceAsync(2_000);
    const last = reads.findLast(({ read }) => read.throttled.size > 0);
    expect(last?.atMs).toBeGreaterThan(300);
    expect(last?.atMs).toBeLessThan(500);
  });

  /** Runs with a change by an application every `everyMs`. Returns the server's share of the time. */
  async function shareOf(site: ReturnType<typeof startSite>, totalMs: number, everyMs = Infinity) {
    site.spent.ms = 0;
    for (let leftMs = totalMs; leftMs > 0; leftMs -= everyMs) {
      if (everyMs < Infinity) site.schedule.nativeChanged();
      await site.clock.advanceAsync(Math.min(everyMs, leftMs));
    }
    return site.spent.ms / totalMs;
  }

  it('polls faster while applications change something, and slower afterwards', async () => {
    const site = startSite({ groups: 3_000 });
    expect(await shareOf(site, 50_000)).toBeCloseTo(0.09, 1);
    expect(await shareOf(site, 50_000, 3_000)).toBeGreaterThan(0.4);
    await shareOf(site, 20_000);
    expect(await shareOf(site, 60_000)).toBeLessThan(0.08);
  });

  it('keeps to the operator’s limit even in a burst, and says so', async () => {
    const site = startSite({ groups: 3_000, hot: 20, maxShare: 0.02 });
    await shareOf(site, 5_000, 1_000);
    const share = await shareOf(site, 60_000, 1_000);
    expect(share).toBeGreaterThan(0.015);
    expect(share).toBeLessThan(0.0211);
    const { readLoad } = site.schedule;
    expect(readLoad?.capped).toBe(true);
    expect(readLoad?.share).toBeCloseTo(0.02, 2);
    // A poll takes 60 ms.
    expect(readLoad?.delayMs).toBeGreaterThanOrEqual(2_900);
    expect(readLoad?.delayMs).toBeLessThan(4_000);
  });

  it.each([1_000, 20_000, 300_000])(
    'keeps to a tenth on average, beyond its savings, with a change every %i ms',
    async (everyMs) => {
      const [site, totalMs, savingsMs] = [startSite({ groups: 10_000 }), 1_200_000, 30_000];
      const share = await shareOf(site, totalMs, everyMs);
      expect(share - savingsMs / totalMs).toBeLessThan(0.101);
    },
  );
});
