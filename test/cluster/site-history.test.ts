// The history of the sites across restarts, changes of leader and jumps of the clock, on a virtual clock.

import { describe, expect, it } from 'vitest';
import { ModelEtcd } from '../../daemon/support/etcd/model.fixture.ts';
import { EtcdValues } from '../../daemon/store/etcd/leader-values.ts';
import type { StateStore } from '../../daemon/store/ports.ts';
import { openLocalValues, type LeaderValues } from '../../daemon/store/leader-values.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { SiteHistory, type ObservedSite } from '../../daemon/sync/measure/site-history.ts';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;
const startMs = Date.UTC(2026, 0, 1);
const figures = { delayInMs: 238, delayOutMs: 245, copiesIn: 156, copiesOut: 377 };

class Disk implements StateStore {
  readonly values = new Map<string, string>();
  writtenBytes = 0;
  loadState = async () => new Map(this.values);
  flush = async () => undefined;
  deleteState = (key: string) => void this.values.delete(key);
  putState(key: string, value: string): void {
    this.values.set(key, value);
    this.writtenBytes += key.length + value.length;
  }
  get bytes(): number {
    return [...this.values].reduce((sum, [key, value]) => sum + key.length + value.length, 0);
  }
}

function world() {
  const clock = new VirtualClock(startMs);
  const sites = new Map<string, ObservedSite>();
  const retired: string[] = [];
  const set = (site: string, state: string, more: Partial<ObservedSite> = {}): void =>
    void sites.set(site, { site, state, ...figures, ...more });
  set('beijing', 'connected');
  set('shanghai', 'connected');
  const start = (store: LeaderValues) => {
    const history = new SiteHistory(store, clock, 'beijing');
    const stop = history.start(() => ({ sites: [...sites.values()], retired }));
    /** Each span as its state, and its beginning and end in minutes from the start. */
    const spans = (site = 'shanghai'): string[] =>
      history.read(site).spans.map(({ state, from, to }) => {
        const minutes = [from, to].map((at) => Math.round((at * 1_000 - startMs) / minuteMs));
        return `${state} ${minutes.join('-')}`;
      });
    return { history, stop, spans };
  };
  const single = async (disk = new Disk()) => ({
    disk,
    ...start(await openLocalValues('site-history', disk)),
  });
  const replica = async (etcd: ModelEtcd, disk = new Disk()) => {
    const context = { clock, random: seededRandom(1), logger: silentLogger };
    const store = await EtcdValues.open('site-history', disk, context);
    store.attach(etcd.directClient());
    return { disk, store, ...start(store) };
  };
  return { clock, sites, retired, set, single, replica };
}

describe('the history of a single syncer', () => {
  it('survives a restart, with a gap while no syncer ran', async () => {
    const { clock, set, single } = world();
    const first = await single();
    clock.advance(10 * minuteMs);
    set('shanghai', 'silent', { sinceMs: clock.nowMs() - minuteMs });
    clock.advance(5 * minuteMs);
    first.stop();
    clock.advance(45 * minuteMs);
    const second = await single(first.disk);
    clock.advance(10 * minuteMs);
    expect(second.spans()).toEqual(['connected 0-9', 'silent 9-15', 'silent 60-70']);
    expect(second.spans('beijing')).toEqual(['connected 0-15', 'away 15-60', 'connected 60-70']);
    const { spans, samples } = second.history.read('shanghai');
    // One silence, although it was seen twice.
    expect(spans.map(({ count }) => count)).toEqual([1, 1, 0]);
    const minutes = samples.map(({ timeMs }) => (timeMs - startMs) / minuteMs);
    expect(minutes).toEqual([1, 5, 10, 15, 61, 65, 70]);
    expect(samples[0]).toMatchObject(figures);
  });

  it('loses at most a minute in a crash, and does not take a link that comes up for a silence', async () => {
    const { clock, set, single } = world();
    const first = await single();
    clock.advance(10 * minuteMs + 50_000);
    const disk = new Disk();
    for (const [key, value] of first.disk.values) disk.putState(key, value);
    clock.advance(9 * minuteMs + 10_000);
    set('shanghai', 'silent');
    const second = await single(disk);
    clock.advance(10_000);
    set('shanghai', 'connected');
    clock.advance(5 * minuteMs);
    expect(second.spans()).toEqual(['connected 0-10', 'connected 20-25']);
  });

  it('does not prolong a stop by a crash soon after it', async () => {
    const { clock, single } = world();
    const first = await single();
    clock.advance(10 * minuteMs);
    first.stop();
    clock.advance(10 * minuteMs);
    await single(first.disk);
    const crashed = new Disk();
    for (const [key, value] of first.disk.values) crashed.putState(key, value);
    clock.advance(10 * minuteMs);
    expect((await single(crashed)).spans('beijing')).toEqual(['connected 0-10', 'away 10-20']);
  });

  it('has a gap while the machine sleeps', async () => {
    const { clock, single } = world();
    const { spans } = await single();
    clock.advance(10 * minuteMs);
    clock.jumpWallClock(50 * minuteMs);
    clock.advance(10 * minuteMs);
    expect(spans()).toEqual(['connected 0-10', 'connected 60-70']);
  });

  it.each([365, -365])(
    'is whole after the clock was wrong by %i days for a while',
    async (days) => {
      const { clock, single } = world();
      const { spans, history } = await single();
      clock.advance(120 * minuteMs);
      clock.jumpWallClock(days * dayMs);
      clock.advance(30 * minuteMs);
      clock.jumpWallClock(-days * dayMs);
      clock.advance(90 * minuteMs);
      expect(spans()).toEqual(['connected 0-120', `connected ${days > 0 ? 210 : 150}-240`]);
      expect(history.read('shanghai').samples[0]?.timeMs).toBe(startMs + minuteMs);
    },
  );

  it('knows the copies of a day ago only if a syncer ran then', async () => {
    const { clock, set, single } = world();
    const { history } = await single();
    clock.advance(hourMs);
    set('beijing', 'connected', { copiesIn: 170 });
    clock.advance(22 * hourMs);
    expect(history.copiesDayAgo()).toBeUndefined();
    clock.advance(90 * minuteMs);
    expect(history.copiesDayAgo()).toBe(156);
  });

  it('forgets a retired site at once, and any other after a month', async () => {
    const { clock, sites, retired, set, single } = world();
    set('wuxi', 'connected');
    const { history, disk, spans } = await single();
    clock.advance(10 * minuteMs);
    sites.delete('shanghai');
    sites.delete('wuxi');
    retired.push('shanghai');
    clock.advance(minuteMs);
    expect(history.read('shanghai')).toMatchObject({ spans: [], samples: [] });
    expect(spans('wuxi')).toEqual(['connected 0-10']);
    clock.jumpWallClock(31 * dayMs);
    clock.advance(2 * hourMs);
    expect([...disk.values].join()).not.toMatch(/shanghai|wuxi/);
  });

  it('stays within the size that the manual states, and keeps the totals of a site that flaps', async () => {
    const { clock, set, single } = world();
    const name = 'site-of-twenty-chars';
    set(name, 'connected');
    const { history, disk } = await single();
    const flaps = 1_500;
    for (let flap = 0; flap < flaps; flap++) {
      clock.advance(50_000);
      set(name, 'silent');
      clock.advance(10_000);
      set(name, 'connected');
    }
    const silences = history.read(name).spans.filter(({ state }) => state === 'silent');
    expect(silences.reduce((sum, { count }) => sum + count, 0)).toBe(flaps);
    expect(silences.reduce((sum, { seconds }) => sum + seconds, 0)).toBe(flaps * 10 - 5);
    // The newest keep the most detail.
    expect(silences.at(-2)?.count).toBeLessThan((silences[0]?.count ?? 0) / 10);

    const bytesOf = (pattern: RegExp): number =>
      [...disk.values.values()].join('\n').match(pattern)?.join('\n').length ?? NaN;
    expect(disk.values.get(`site-history/states/${name}`)?.length).toBeLessThan(5_000);
    expect(bytesOf(/^"site-of.*/gm)).toBeLessThan(12_000);

    // While nothing changes, only samples and one time are written.
    clock.advance(2 * minuteMs);
    const before = { written: disk.writtenBytes, kept: disk.bytes };
    clock.advance(hourMs);
    expect(disk.writtenBytes - before.written).toBeLessThan(4_000);
    expect(disk.bytes).toBeLessThan(before.kept + 100);
  });
});

describe('the history of replicas', () => {
  const guard = { key: 'leader', createdRevision: 0 };

  it('is whole after a hand-over, and every replica shows it', async () => {
    const { clock, set, replica } = world();
    const etcd = new ModelEtcd(clock);
    const [one, two, three] = [await replica(etcd), await replica(etcd), await replica(etcd)];
    one.store.lead(guard);
    await clock.advanceAsync(2 * minuteMs + 15_000);
    set('shanghai', 'paused');
    await clock.advanceAsync(40_000);
    const flushed = one.store.flushed(1_000);
    await clock.advanceAsync(1_000);
    expect(await flushed).toBe(true);
    one.store.lead(undefined);
    two.store.lead(guard);
    await clock.advanceAsync(2 * minuteMs + 10_000);
    for (const { spans } of [one, two, three]) {
      expect(spans()).toEqual(['connected 0-2', 'paused 2-3', 'paused 3-5']);
    }
    expect(three.history.read('shanghai').samples[0]).toMatchObject(figures);
  });

  it('has the outward figures of a site that reads from a follower', async () => {
    const { clock, set, replica } = world();
    const etcd = new ModelEtcd(clock);
    const [leader, follower] = [await replica(etcd), await replica(etcd)];
    set('shanghai', 'connected', { delayOutMs: undefined, copiesOut: undefined });
    follower.stop();
    const sites = [{ site: 'shanghai', state: 'connected', ...figures }];
    follower.history.start(() => ({ sites, retired: [] }));
    leader.store.lead(guard);
    await clock.advanceAsync(2 * minuteMs);
    expect(leader.history.read('shanghai').samples[0]).toMatchObject(figures);
    // They go with their sample.
    const added = [...leader.store.all.keys()].filter((key) => key.startsWith('outward/'));
    leader.store.put(`samples/${startMs / (5 * minuteMs)}`, undefined);
    clock.jumpWallClock(10 * minuteMs);
    await clock.advanceAsync(2 * minuteMs);
    expect(added.map((key) => leader.store.all.has(key))).toEqual([false]);
  });

  it('has a gap from the last save of a leader that crashed', async () => {
    const { clock, replica } = world();
    const etcd = new ModelEtcd(clock);
    const [one, two] = [await replica(etcd), await replica(etcd)];
    one.store.lead(guard);
    await clock.advanceAsync(3 * minuteMs);
    one.store.close();
    await clock.advanceAsync(minuteMs);
    two.store.lead(guard);
    await clock.advanceAsync(minuteMs);
    expect(two.spans()).toEqual(['connected 0-2', 'connected 4-5']);
  });

  it.each(['a single syncer', 'a lost etcd'])(
    'continues that of %s, although another replica leads',
    async (origin) => {
      const { clock, single, replica } = world();
      const isSingle = origin === 'a single syncer';
      const lost = isSingle ? undefined : await replica(new ModelEtcd(clock));
      const earlier = lost ?? (await single());
      lost?.store.lead(guard);
      await clock.advanceAsync(3 * minuteMs);
      earlier.stop();
      await clock.advanceAsync(minuteMs);
      lost?.store.close();

      const etcd = new ModelEtcd(clock);
      const leader = await replica(etcd);
      leader.store.lead(guard);
      // The single syncer becomes a replica last, when the leader has already written.
      if (isSingle) await clock.advanceAsync(70_000);
      const follower = await replica(etcd, earlier.disk);
      await clock.advanceAsync(isSingle ? minuteMs : 130_000);
      for (const { spans, history, store } of [leader, follower]) {
        expect(spans()).toEqual(['connected 0-3', 'connected 4-6']);
        expect(history.read('shanghai').samples[0]?.timeMs).toBeLessThan(startMs + 2 * minuteMs);
        expect([...store.all.keys()].join()).not.toContain('offered');
      }
    },
  );
});
