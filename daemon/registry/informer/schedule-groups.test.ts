import { describe, expect, it } from 'vitest';
import { every } from '../../support/clock.ts';
import { shortestGapMs } from './trust.ts';
import { pollMinMs, start } from './schedule.fixture.ts';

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

  it.each([
    [50, true],
    [100, false],
  ])('with %i groups that change all the time, reads hot groups: %s', async (count, isRead) => {
    const { clock, schedule, reads } = startSite({ groups: 500 });
    const storm = every(clock, 10, () => {
      for (let index = 0; index < count; index += 1) schedule.observe(`g${index}`, changed);
    });
    const readsHot = async () => {
      await clock.advanceAsync(500);
      const before = reads.length;
      await clock.advanceAsync(1_000);
      return reads.slice(before).some(({ read }) => typeof read.scope !== 'string');
    };
    expect(await readsHot()).toBe(isRead);
    storm.cancel();
    expect(await readsHot()).toBe(true);
  });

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

  it('throttles groups with much content until the budget has recovered, for three seconds at most', async () => {
    for (const [size, forAboutMs] of [
      [9_000, 2_000],
      [1_000_000, 3_000],
    ] as const) {
      const { clock, schedule, reads } = startSite({ groups: 500 });
      schedule.observe('large', { size, changes: 1, ownWrites: 1 });
      await clock.advanceAsync(10_000);
      const last = reads.findLast(({ read }) => read.throttled.has('large'));
      expect(last?.atMs).toBeGreaterThan(forAboutMs - 150);
      expect(last?.atMs).toBeLessThan(forAboutMs);
    }
  });

  it('leaves a deferred group out of polls until the queue has read it', async () => {
    const { clock, schedule, reads, timesOf } = startSite({ groups: 500 });
    await clock.advanceAsync(100);
    schedule.hint('copies', Infinity);
    await clock.advanceAsync(2_900);
    expect([...(reads.at(-1)?.read.throttled ?? [])]).toEqual(['copies']);
    await clock.advanceAsync(1_000);
    expect(timesOf('copies')).toHaveLength(1);
    expect(reads.at(-1)?.read.throttled.size).toBe(0);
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

  it('reads all groups of a storm twice a second, and not only the hottest', async () => {
    const names = Array.from({ length: 100 }, (_, index) => `g${index}`);
    const readMs = new Map<string, number>();
    const perGroup = { groups: names.length, groupCostMs: 0.024, instanceCostMs: 0.02 };
    let longestMs = 0;
    let pages = 0;
    const site: ReturnType<typeof start> = start({
      pacing: { perGroup, maxCostMs: 2.4 },
      takesMs: () => 10,
      during({ scope, throttled }) {
        const nowMs = site.clock.monotonicMs();
        for (const name of typeof scope === 'string' ? names : scope) {
          if (throttled.has(name)) continue;
          longestMs = Math.max(longestMs, nowMs - (readMs.get(name) ?? nowMs));
          readMs.set(name, nowMs);
          pages += 1;
          site.schedule.nativeChanged();
          site.schedule.observe(name, { size: 20, changes: 2, ownWrites: 0 });
        }
        return true;
      },
    });
    await site.clock.advanceAsync(10_000);
    expect(longestMs).toBeLessThan(600);
    expect(pages / names.length).toBeLessThan(32);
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

  it('spends the operator’s limit on polls, which show the hot groups too', async () => {
    const { hotMs, pollMs } = await measure({ groups: 500, hot: 50, maxShare: 0.01 });
    expect(pollMs).toBeLessThan(1_000);
    expect(hotMs).toBeGreaterThan(2 * pollMs);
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
