import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { ModelEtcd } from '../../daemon/support/etcd/model.fixture.ts';
import {
  encodeWith,
  ReplicatedMap,
  type ReplicatedMapOptions,
} from '../../daemon/store/etcd/replicated-map.ts';
import { readSnapshot } from '../../daemon/store/etcd/snapshot.ts';
import type { EtcdKv } from '../../daemon/support/etcd/kv.ts';
import { sleep } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';

const resyncMs = 5_000;
/** Holds as long as nobody writes this key. */
const guard = { key: 'leader', createdRevision: 0 };

let clock: VirtualClock;
let etcd: ModelEtcd;
beforeEach(() => {
  clock = new VirtualClock();
  etcd = new ModelEtcd(clock);
});

async function put(key: string, value: string): Promise<void> {
  void etcd.directClient().commit([], [{ type: 'put', key, value }]);
  await clock.advanceAsync(10);
}

const decode = (_key: string, value: Uint8Array): string => Buffer.from(value).toString();
const emptyDisk = () => ({ values: new Map<string, string>(), revision: 0 });

describe.each(['in memory', 'on disk'])('a replicated map %s', (where) => {
  async function replica(disk = emptyDisk(), options: Partial<ReplicatedMapOptions<string>> = {}) {
    const { values } = disk;
    const set = (key: string, value: string | undefined): void => {
      if (value === undefined) values.delete(key);
      else values.set(key, value);
    };
    const checkpoint = {
      revision: disk.revision,
      save: (revision: number) => void (disk.revision = revision),
    };
    const list = async (from: EtcdKv) => {
      const snapshot = await readSnapshot(from, 'p/', decode);
      values.clear();
      for (const [key, { value }] of snapshot.entries) values.set(key, value);
      return snapshot;
    };
    const map = new ReplicatedMap<string>(
      {
        noun: 'a value',
        prefix: 'p/',
        resyncMs,
        leaderOnly: true,
        codec: {
          encode: encodeWith((value) => value),
          decode,
          equals: (one, other) => one === other,
        },
        cache: where === 'in memory' ? { values, set } : { list, set, checkpoint },
        ...options,
      },
      { clock, random: seededRandom(1), logger: silentLogger },
    );
    onTestFinished(() => map.close());
    const link = { watchHangs: false };
    const client = etcd.directClient(() => link.watchHangs);
    map.attach(client);
    await clock.advanceAsync(500);
    return { map, disk, link, client, cached: () => Object.fromEntries(values) };
  }

  it("caches the leader's last write of each key at every replica, and ignores a follower's", async () => {
    const [leader, follower] = [await replica(), await replica()];
    leader.map.lead(guard);
    for (let number = 0; number < 600; number += 1) leader.map.write(`p/${number}`, 'old');
    await clock.advanceAsync(20);
    for (let number = 1; number < 600; number += 1) leader.map.write(`p/${number}`, undefined);
    leader.map.write('p/0', 'new');
    follower.map.write('p/other', 'ignored');
    await clock.advanceAsync(500);
    expect([leader.cached(), follower.cached()]).toEqual([{ 'p/0': 'new' }, { 'p/0': 'new' }]);
    expect(leader.map.committed.size).toBe(where === 'in memory' ? 1 : 0);
  });

  it('drops its writes once there is another leader', async () => {
    const { map, cached } = await replica();
    map.lead(guard);
    await put('leader', 'another');
    map.write('p/a', '1');
    await clock.advanceAsync(500);
    expect([map.leads, cached(), etcd.value('p/a')]).toEqual([false, {}, undefined]);
  });

  it('writes what is pending once etcd is back', async () => {
    const { map } = await replica();
    map.lead(guard);
    await clock.advanceAsync(100);
    etcd.failsCalls = true;
    map.write('p/a', '1');
    const flushed = map.flushed(1_000);
    await clock.advanceAsync(3_000);
    expect([await flushed, map.error]).toEqual([false, 'etcdserver: request timed out']);
    etcd.failsCalls = false;
    await clock.advanceAsync(3_000);
    expect([etcd.value('p/a'), map.error, await map.flushed(0)]).toEqual(['1', '', true]);
  });

  it('replaces a watch that hangs without an error', async () => {
    const { link, cached } = await replica();
    link.watchHangs = true;
    await put('p/a', '1');
    link.watchHangs = false;
    expect(cached()).toEqual({});
    await clock.advanceAsync(2 * resyncMs);
    expect(cached()).toEqual({ 'p/a': '1' });
  });

  it('keeps a silent watch if etcd is unchanged, or the marker is', async () => {
    const [plain, marked] = [await replica(), await replica(undefined, { writesMarker: true })];
    const watches = [plain, marked].map(({ client }) => vi.spyOn(client, 'watch'));
    await clock.advanceAsync(10 * resyncMs);
    await put('elsewhere', '1');
    await clock.advanceAsync(10 * resyncMs);
    expect(watches.map(({ mock }) => mock.calls.length)).toEqual([1, 0]);
  });

  it.each(['kept', 'compacted'])(
    'catches up after a restart, with a %s history',
    async (history) => {
      const stopped = await replica();
      await put('p/a', '1');
      stopped.map.close();
      void etcd.directClient().commit([], [{ type: 'delete', key: 'p/a' }]);
      await put('p/b', '2');
      if (history === 'compacted') etcd.compact();
      const { map, cached } = await replica(stopped.disk);
      expect([map.state, cached()]).toEqual(['following', { 'p/b': '2' }]);
    },
  );

  it('keeps following while other keys change and are compacted, on disk without a list', async () => {
    const { map, client, cached } = await replica();
    const read = vi.spyOn(client, 'read');
    const states = new Set<string>();
    for (let tick = 0; tick < 3_000; tick += 1) {
      if (tick % 300 === 0) {
        etcd.compact();
        await put('elsewhere', String(tick));
      }
      await clock.advanceAsync(resyncMs / 100);
      states.add(map.state);
    }
    await put('p/a', '1');
    expect([[...states], cached()]).toEqual([['following'], { 'p/a': '1' }]);
    expect(read).toHaveBeenCalledTimes(where === 'on disk' ? 0 : 10);
  });

  it('reads everything from an etcd that is behind its cache', async () => {
    await put('p/b', '2');
    const { cached } = await replica({ values: new Map([['p/a', '1']]), revision: 99 });
    expect(cached()).toEqual({ 'p/b': '2' });
  });

  it('lets neither a slow list nor a late watch undo a newer write of its own', async () => {
    const { map, client, link, cached } = await replica();
    map.lead(guard);
    await clock.advanceAsync(100);
    const read = client.read.bind(client);
    client.read = async (prefix) => (await Promise.all([read(prefix), sleep(clock, 200)]))[0];
    link.watchHangs = true;
    const refreshed = map.refresh();
    for (const value of ['1', '2']) {
      map.write('p/a', value);
      await clock.advanceAsync(50);
    }
    const changes: unknown[] = [];
    map.onChange((changed) => changes.push(...changed));
    await clock.advanceAsync(200);
    await refreshed;
    expect(cached()).toEqual({ 'p/a': '2' });
    link.watchHangs = false;
    await put('elsewhere', '1');
    expect([cached(), changes]).toEqual([{ 'p/a': '2' }, []]);
  });
});
