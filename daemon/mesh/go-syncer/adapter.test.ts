import { describe, expect, it } from 'vitest';
import { MicroServiceInstance, SyncData } from '../../../proto/gen/syncer/go/v1/sync.ts';
import { unwrap, wrap } from './dialect.ts';
import { goSite, orders, playedPool, recorded } from './exchange.fixture.ts';

const site = goSite('go', '192.0.2.1');
const keyOf = (id: string): string => `i/${orders.service.serviceId}/${id}`;

/** Returns an answer with one instance of `orders` for each letter. */
function answerWith(ids: string, hostName = 'host'): SyncData {
  const { services, instances } = recorded('1.4');
  const entry = instances[1]!;
  const native = MicroServiceInstance.decode(unwrap(entry.expansions, '1.4').object!);
  return {
    services,
    instances: ids.split('').map((instanceId) => {
      const object = MicroServiceInstance.encode({ ...native, instanceId, hostName }).finish();
      return { ...entry, instanceId, expansions: wrap(object, [], '1.4') };
    }),
  };
}

async function connected(ids = 'abcdef') {
  const pool = playedPool();
  pool.go.answer = answerWith(ids);
  pool.adapter.follow([site]);
  await pool.announce();
  const answer = async (now: SyncData | Error): Promise<void> => {
    await pool.clock.advanceAsync(30_000);
    pool.go.answer = now;
    await pool.announce();
  };
  return { ...pool, answer };
}

describe('the import from a Go site', () => {
  it('is that of an ordinary peer, of which nothing is measured or proven', async () => {
    const { peer, clock } = await connected();
    await clock.advanceAsync(29_000);
    expect(peer).toMatchObject({ streamState: 'connected', instanceCount: 6, provesAbsence: true });
    expect(peer.silentForMs).toBeLessThanOrEqual(1_000);
    expect([peer.provenEqualMs, peer.clockOffsetMs]).toEqual([undefined, undefined]);
  });

  it('takes updates, and ordinary removals as proven', async () => {
    const { peer, answer } = await connected();
    const hashOfA = () => peer.service(orders.service.serviceId)?.instances.get('a')?.hash;
    const before = hashOfA();
    await answer(answerWith('abcg', 'moved'));
    expect(hashOfA()).not.toBe(before);
    expect(peer.instanceCount).toBe(4);
    expect(peer.removal(keyOf('f'))?.proof).toBe('tombstone');
    expect(peer.hasLeft(keyOf('f'))).toBe(true);
  });

  it.each([[['']], [['ab']], [['abcd', 'ab']]])(
    'leaves a fall to %j to the guard',
    async (steps) => {
      const { peer, answer } = await connected();
      for (const ids of steps) await answer(answerWith(ids));
      expect(peer.removal(keyOf('c'))?.proof).toBe('absence');
    },
  );

  it('keeps everything while pulls fail, and has no proof for what left during a silence', async () => {
    const { peer, answer } = await connected();
    for (let round = 0; round < 3; round++) await answer(new Error('refused'));
    expect(peer).toMatchObject({ streamState: 'silent', linkReason: 'refused', instanceCount: 6 });
    await answer(answerWith('abcde'));
    expect(peer.streamState).toBe('connected');
    expect(peer.removal(keyOf('f'))?.proof).toBe('absence');
  });

  it('does without one announcement, but is silent without two', async () => {
    const { peer, clock, go } = await connected();
    go.answer = answerWith('abcdefg');
    await clock.advanceAsync(70_000);
    expect(peer).toMatchObject({ streamState: 'connected', instanceCount: 7 });
    await clock.advanceAsync(60_000);
    expect(peer).toMatchObject({ streamState: 'silent', instanceCount: 7 });
  });

  it.each(['silent', 'left'] as const)('removes nothing when the site is %s', async (presence) => {
    const { peer, adapter } = await connected();
    adapter.follow([{ ...site, presence }]);
    expect(peer).toMatchObject({ streamState: presence, instanceCount: 6, isClosed: false });
  });

  it.each([
    ['a stop', [{ ...site, presence: 'left' }]],
    ['a syncer of ours', []],
  ] as const)('takes no old answer of a Go syncer that is back after %s', async (_, between) => {
    const { peer, adapter, go, clock, announce } = await connected('abc');
    adapter.follow(between);
    go.answer = answerWith('z');
    adapter.follow([site]);
    await clock.advanceAsync(29_000);
    expect(peer).toMatchObject({ streamState: 'connecting', instanceCount: 3 });
    go.answer = answerWith('abcd');
    await announce();
    expect(peer).toMatchObject({ streamState: 'connected', instanceCount: 4 });
  });

  it('pulls only on `discovered`, and takes nothing from version 2.0', async () => {
    const { adapter, go, announce, clock, peer } = playedPool();
    adapter.follow([site]);
    await announce('incrementPulled');
    go.isVersion2 = true;
    await clock.advanceAsync(100_000);
    expect([go.pulls, peer.instanceCount]).toEqual([0, 0]);
    expect(adapter.sites()).toMatchObject([{ version: '2.0' }]);
  });
});

describe('announcements', () => {
  it('are sent only while a Go syncer is there', async () => {
    const { adapter, clock, put, announcedMs } = playedPool();
    put({});
    await clock.advanceAsync(60_000);
    expect(announcedMs).toEqual([]);
    adapter.follow([site]);
    await clock.advanceAsync(60_000);
    expect(announcedMs).toHaveLength(4);
    adapter.follow([{ ...site, presence: 'silent' }]);
    put({ instanceId: 'b' });
    await clock.advanceAsync(60_000);
    expect(announcedMs).toHaveLength(4);
  });

  it('follow a change at once, and a burst of changes once a second', async () => {
    const { clock, put, announcedMs } = await connected();
    await clock.advanceAsync(5_000);
    const fromMs = clock.monotonicMs();
    for (let count = 0; count < 10; count++) {
      put({ instanceId: `i${count}` });
      await clock.advanceAsync(100);
    }
    expect(announcedMs.slice(2).map((atMs) => atMs - fromMs)).toEqual([0, 1_000]);
  });

  it('do not pile up at a Go syncer that is still busy with earlier ones', async () => {
    const { clock, put, pull, announcedMs } = await connected();
    await clock.advanceAsync(4_000);
    await pull();
    await clock.advanceAsync(1_000);
    announcedMs.length = 0;
    for (let count = 0; count < 10; count++) {
      put({ instanceId: `i${count}` });
      await clock.advanceAsync(1_000);
    }
    expect(announcedMs).toHaveLength(1);
    await pull();
    await clock.advanceAsync(300);
    expect(announcedMs).toHaveLength(2);
  });

  it('wait while the Go syncer is about to read its registry', async () => {
    const { clock, put, announcedMs, announce } = await connected();
    await clock.advanceAsync(29_000);
    const before = announcedMs.length;
    put({});
    await clock.advanceAsync(1_000);
    expect(announcedMs).toHaveLength(before);
    await announce();
    await clock.advanceAsync(300);
    expect(announcedMs).toHaveLength(before + 1);
  });

  it('that no pull follows are reported', async () => {
    const { adapter, answer, pull } = await connected();
    for (let round = 0; round < 3; round++) await answer(answerWith('a'));
    expect(adapter.sites()).toMatchObject([{ problem: 'not-pulling' }]);
    await pull();
    expect(adapter.streams().map(({ state }) => state)).toEqual(['connected', 'connected']);
  });
});
