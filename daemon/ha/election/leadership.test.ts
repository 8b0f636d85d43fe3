// The next leader after deaths, hanging watches and a lost quorum, and when it may write.

import { describe, expect, it } from 'vitest';
import { singleSyncerKey } from '../keys.ts';
import { singleSyncerWrite } from '../single-syncer-watch.ts';
import { longValidityMs, writeValidityMs } from './election.ts';
import { cluster } from './leadership.fixture.ts';

describe('leadership', () => {
  it('stays with one replica', async () => {
    const { clock, leaders, leader } = cluster();
    const first = await leader();
    await clock.advanceAsync(60_000);
    expect(leaders()).toEqual([first]);
    expect(first.epochs).toEqual([1]);
  });

  it('passes on within 0.1 s when its holder stops, and the next leader writes at once', async () => {
    const { clock, leader, mayWrite } = cluster();
    const first = await leader();
    const fromMs = clock.monotonicMs();
    const stopped = first.leadership.resign();
    const next = await leader(first);
    expect(await mayWrite(next, 5_000)).toBeLessThan(100);
    expect(clock.monotonicMs() - fromMs).toBeLessThan(100);
    expect(next.epochs).toEqual([2]);
    await clock.advanceAsync(2_000);
    await stopped;
  });

  it('passes on without a pause while another replica starts', async () => {
    const { clock, replicas, leader, mayWrite } = cluster('dead', ['three']);
    const first = await leader();
    await clock.advanceAsync(5_000);
    const newcomer = replicas[2]!;
    newcomer.commitsLateMs = 20;
    newcomer.leadership.start();
    await clock.advanceAsync(1);
    for (const replica of replicas) replica.commitsLateMs = replica === first ? 0 : 20;
    const fromMs = clock.monotonicMs();
    void first.leadership.resign();
    await mayWrite(await leader(first), 5_000);
    expect(clock.monotonicMs() - fromMs).toBeLessThan(300);
  });

  it('passes on without a pause while etcd changes its own leader', async () => {
    const { clock, leader, mayWrite } = cluster();
    const first = await leader();
    await clock.advanceAsync(5_000);
    first.refusedUntilMs = clock.monotonicMs() + 150;
    const fromMs = clock.monotonicMs();
    void first.leadership.resign();
    await mayWrite(await leader(first), 5_000);
    expect(clock.monotonicMs() - fromMs).toBeLessThan(300);
  });

  it('passes on without a pause though the answer to the winning commit is lost', async () => {
    const { clock, replicas, leader, mayWrite } = cluster();
    const first = await leader();
    await clock.advanceAsync(5_000);
    for (const replica of replicas) replica.isUnsaid = replica !== first;
    const fromMs = clock.monotonicMs();
    void first.leadership.resign();
    const next = await leader(first);
    await mayWrite(next, 5_000);
    expect(clock.monotonicMs() - fromMs).toBeLessThan(300);
    // No other term was won in between, which the next leader would have to wait for.
    expect(next.epochs).toEqual([2]);
  });

  it('does not wait for a dead leader, though etcd does not record its death', async () => {
    const { clock, replicas, leader, mayWrite } = cluster('dead');
    const first = await leader();
    await clock.advanceAsync(5_000);
    first.cut = true;
    const fromMs = clock.monotonicMs();
    const others = replicas.filter((replica) => replica !== first);
    // Longer than a commit to etcd is repeated.
    for (const replica of others) replica.refusedUntilMs = fromMs + 600;
    for (const { leadership } of others) leadership.suspect(first.node);
    await mayWrite(await leader(first), 5_000);
    expect(clock.monotonicMs() - fromMs).toBeLessThan(1_200);
  });

  it('passes on when the watches of the other replicas hang', async () => {
    const { replicas, leader } = cluster();
    const first = await leader();
    for (const replica of replicas) replica.watchHangs = true;
    void first.leadership.resign();
    const next = await leader(first, 5_000);
    expect(next.epochs).toEqual([2]);
  });

  it('passes on when a probe confirms that its holder is dead', async () => {
    const { clock, replicas, leader, mayWrite } = cluster('dead');
    const first = await leader();
    await clock.advanceAsync(5_000);
    first.cut = true;
    const fromMs = clock.monotonicMs();
    for (const { leadership } of replicas) {
      if (leadership !== first.leadership) leadership.suspect(first.node);
    }
    const next = await leader(first);
    await mayWrite(next, 5_000);
    expect(clock.monotonicMs() - fromMs).toBeLessThan(200);
  });

  it('waits until a silent leader may no longer write', async () => {
    const { clock, replicas, leader, mayWrite } = cluster('silent');
    const first = await leader();
    await clock.advanceAsync(5_000);
    first.cut = true;
    const writesUntil = clock.monotonicMs() + writeValidityMs;
    for (const { leadership } of replicas) {
      if (leadership !== first.leadership) leadership.suspect(first.node);
    }
    const next = await leader(first);
    await mayWrite(next, 5_000);
    expect(clock.monotonicMs()).toBeGreaterThanOrEqual(writesUntil);
    expect(first.leadership.mayRenew()).toBe(true);
  });

  it('passes on as soon as etcd answers again, though it could not confirm the silence', async () => {
    const { clock, memory, replicas, leader, leaders } = cluster('unconfirmed');
    const first = await leader();
    await clock.advanceAsync(5_000);
    first.cut = true;
    memory.hasQuorum = false;
    for (const replica of replicas) if (replica !== first) replica.leadership.suspect(first.node);
    await clock.advanceAsync(1_500);
    expect(leaders()).toEqual([first]);
    memory.hasQuorum = true;
    await leader(first, 1_000);
  });

  it('stays when the suspected leader answers', async () => {
    const { clock, replicas, leader, leaders } = cluster('answers');
    const first = await leader();
    for (let round = 0; round < 10; round += 1) {
      for (const { leadership } of replicas) leadership.suspect(first.node);
      await clock.advanceAsync(500);
    }
    expect(leaders()).toEqual([first]);
  });

  it('stays while etcd is away, and its holder renews leases', async () => {
    const { clock, memory, leaders, leader } = cluster();
    const first = await leader();
    memory.hasQuorum = false;
    await clock.advanceAsync(300_000);
    expect(leaders()).toEqual([first]);
    expect(first.leadership.mayRenew()).toBe(true);
    const signal = AbortSignal.abort();
    expect(await first.leadership.begin(signal)).toBeUndefined();
    memory.hasQuorum = true;
    await leader();
    await clock.advanceAsync(10_000);
    expect(leaders()).toHaveLength(1);
  });

  it('belongs to no replica while etcd names a single syncer', async () => {
    const { clock, memory, leaders, leader } = cluster();
    const etcd = memory.directClient();
    const recorded = etcd.commit([], [singleSyncerWrite('one')]);
    await clock.advanceAsync(30_000);
    expect((await recorded).succeeded).toBe(true);
    expect(leaders()).toEqual([]);
    const cleared = etcd.commit([], [{ type: 'delete', key: singleSyncerKey }]);
    await leader();
    expect((await cleared).succeeded).toBe(true);
  });

  it('waits for a leader that went silent two terms ago, though the last one is dead', async () => {
    const { clock, replicas, verdicts, leader, mayWrite } = cluster('silent');
    const first = await leader();
    await clock.advanceAsync(5_000);
    first.cut = true;
    const writesUntil = clock.monotonicMs() + writeValidityMs;
    for (const { leadership } of replicas) {
      if (leadership !== first.leadership) leadership.suspect(first.node);
    }
    const second = await leader(first);
    second.cut = true;
    verdicts.set(second.node, 'dead');
    const third = replicas.find((one) => one !== first && one !== second)!;
    const heard = (): boolean => third.leadership.leader?.node === second.node;
    expect(await clock.runUntil(heard, 1_000)).toBe(true);
    // Its own late campaign is over.
    await clock.advanceAsync(50);
    third.leadership.suspect(second.node);
    expect(await clock.runUntil(() => third.leadership.leads, 1_000)).toBe(true);
    expect(clock.monotonicMs()).toBeLessThan(writesUntil);
    await mayWrite(third, 5_000);
    expect(clock.monotonicMs()).toBeGreaterThanOrEqual(writesUntil);
  });

  it('waits no longer for two leaders that went silent in a row', async () => {
    const { clock, replicas, leader, mayWrite } = cluster('silent');
    const first = await leader();
    await clock.advanceAsync(5_000);
    first.cut = true;
    for (const { leadership } of replicas) {
      if (leadership !== first.leadership) leadership.suspect(first.node);
    }
    const second = await leader(first);
    const begunMs = clock.monotonicMs();
    const third = replicas.find((one) => one !== first && one !== second)!;
    await clock.advanceAsync(500);
    second.cut = true;
    third.leadership.suspect(second.node);
    expect(await clock.runUntil(() => third.leadership.leads, 1_000)).toBe(true);
    await mayWrite(third, 5_000);
    // When the second term began, the first leader had already lost its key. Its last request may take 250 ms more, and
    // a waiting write checks every 100 ms.
    expect(clock.monotonicMs() - begunMs).toBeLessThanOrEqual(longValidityMs + 350);
  });

  it('waits from the answer on, because the last leader may have been heard until then', async () => {
    const { clock, memory, replicas, leader, mayWrite } = cluster('silent');
    const first = await leader();
    await clock.advanceAsync(5_000);
    // The commits of the others reach etcd late, and the first leader may be heard until then.
    for (const replica of replicas) if (replica !== first) replica.commitsLateMs = 1_200;
    const suspecting = replicas.find((one) => one !== first)!;
    const renewedMs = clock.monotonicMs();
    first.cut = true;
    suspecting.leadership.suspect(first.node);
    const second = await leader(first);
    await mayWrite(second, 10_000);
    expect(clock.monotonicMs()).toBeGreaterThanOrEqual(renewedMs + 1_200 + writeValidityMs);
    expect(memory.hasQuorum).toBe(true);
  });

  it('keeps writing while etcd is slow, and the next leader waits longer', async () => {
    const { clock, memory, replicas, leader, mayWrite } = cluster('silent');
    const first = await leader();
    memory.latencyMs = 230;
    await clock.advanceAsync(10_000);
    for (let tick = 0; tick < 20; tick += 1) {
      await clock.advanceAsync(173);
      expect(await mayWrite(first, 10)).toBe(0);
    }
    memory.latencyMs = 0;
    first.cut = true;
    const writesUntil = clock.monotonicMs() + longValidityMs - 700;
    for (const { leadership } of replicas) {
      if (leadership !== first.leadership) leadership.suspect(first.node);
    }
    await mayWrite(await leader(first), 5_000);
    expect(clock.monotonicMs()).toBeGreaterThanOrEqual(writesUntil);
  });

  it('is not taken for cut off from etcd when only the longer validity is refused', async () => {
    const { clock, memory, leader } = cluster();
    const first = await leader();
    memory.latencyMs = 230;
    first.refusedUntilMs = Number.POSITIVE_INFINITY;
    await clock.advanceAsync(10_000);
    // Without etcd, leases may always be renewed. With a slow etcd, they may not while the right to
    // write has run out.
    const mayRenew = new Set<boolean>();
    for (let tick = 0; tick < 50; tick += 1) {
      await clock.advanceAsync(41);
      mayRenew.add(first.leadership.mayRenew());
    }
    expect(mayRenew).toContain(false);
  });

  it('is given back by a campaign that ends after its replica has stopped', async () => {
    const { clock, memory, replicas, leader } = cluster();
    memory.latencyMs = 100;
    await clock.advanceAsync(250);
    const stopping = replicas.slice(0, 2);
    for (const { leadership } of stopping) void leadership.resign();
    const next = await leader(undefined, 3_000);
    expect(next).toBe(replicas[2]);
  });
});
