import { describe, expect, it } from 'vitest';
import type { GossipPool, PoolMember } from '../mesh/gossip/pool.ts';
import { writeTags } from '../mesh/directory/tags.ts';
import { silentLogger } from '../support/logger.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import type { LeaderEntry } from './election/election.ts';
import type { EtcdClient, EtcdMemberEntry } from '../support/etcd/client.ts';
import type { EtcdView } from './etcd-member/maintenance.ts';
import { LeaderChanges } from './leader-changes.ts';
import { createOperations } from './operations.ts';

function setUp(
  more: {
    readonly leader?: string;
    readonly dead?: readonly string[];
    readonly etcd?: Partial<EtcdView>;
    readonly damage?: string;
    readonly ownsEtcd?: boolean;
    /** A replica that answers no query until then. */
    readonly silent?: { readonly node: string; readonly untilMs: number };
  } = {},
) {
  const clock = new VirtualClock();
  const calls: string[] = [];
  const names = ['one', 'two', 'three'];
  const rejections: string[] = [];
  const entry = (node: string, epoch: number): LeaderEntry => ({
    node,
    epoch,
    lease: `lease-${epoch}`,
    createdRevision: epoch,
  });
  const leadership = {
    leader: more.leader === undefined ? undefined : entry(more.leader, 1),
    foreign: undefined,
    leaderlessMs: more.leader === undefined ? 700 : undefined,
    prefer: (node: string) => calls.push(`prefer ${node}`) > 0,
    async handOver() {
      calls.push('hand over');
      clock.after(200, () => (leadership.leader = entry('two', 2)));
      return true;
    },
  };
  const members: EtcdMemberEntry[] = names.map((name, index) => ({
    id: String(index),
    name,
    peerUrls: [`http://127.0.0.1:${7_001 + index}`],
  }));
  const etcd = {
    members: async () => members,
    async removeMember(id: string) {
      const refusal = rejections.shift();
      if (refusal !== undefined) throw new Error(refusal);
      calls.push(`remove ${id}`);
    },
    async commit() {
      calls.push('forget');
      return { succeeded: true, revision: 1 };
    },
  } as unknown as EtcdClient;
  const pool = {
    answer: () => undefined,
    async query(name: string, _: Buffer, { filterNodes }: { filterNodes: string[] }) {
      const { node, untilMs = 0 } = more.silent ?? {};
      if (filterNodes[0] === node && clock.monotonicMs() < untilMs) return { responses: [] };
      if (name === 'syncer-hand-over') await leadership.handOver();
      return { responses: [{ from: 'two', payload: Buffer.from('done') }] };
    },
    async forceLeave(node: string) {
      calls.push(`force-leave ${node}`);
    },
  } as unknown as GossipPool;
  const replicas = names.map((name, index): PoolMember => ({
    name,
    address: '127.0.0.1',
    port: 1,
    roundTripMs: 1,
    sinceMs: 0,
    status: more.dead?.includes(name) === true ? 'failed' : 'alive',
    tags: writeTags({
      cluster: 'west',
      registry: 'r',
      rpcPort: 5_000 + index,
      tls: false,
      api: 1,
      clusterPort: 7_001 + index,
    }),
  }));
  const operations = createOperations({
    leaderChanges: new LeaderChanges(clock),
    node: 'one',
    pool,
    queries: pool,
    replicas: () => replicas,
    leadership: () => leadership,
    etcd: () => etcd,
    etcdView: () => ({
      error: undefined,
      answering: undefined,
      members,
      version: '3.4.23',
      dbBytes: 1,
      ...more.etcd,
    }),
    ownsEtcd: more.ownsEtcd ?? true,
    memberDamage: () => more.damage,
    startupDetail: () => 'starting',
    clock,
    logger: silentLogger,
    single: () => undefined,
    reach: () => ({ own: true, others: new Map() }),
    etcdRuns: () => true,
    encryption: () => ({ encrypted: true, reason: 'none', nodes: [] }),
    memberError: () => undefined,
    mapping: () => ({ state: 'following', detail: '', revision: 1, waiting: 0, unreadable: [] }),
  });
  /** Advances the clock until the promise is settled. */
  const settle = async <T>(promise: Promise<T>): Promise<T> => {
    let over = false;
    promise.then(
      () => (over = true),
      () => (over = true),
    );
    expect(await clock.runUntil(() => over, 60_000)).toBe(true);
    return promise;
  };
  return { replicas, operations, calls, rejections, members, settle, clock };
}

describe('the operations of a cluster', () => {
  it('shows the state of every replica in the election and in etcd', () => {
    const { operations, members } = setUp({ leader: 'two', dead: ['three'] });
    members[0] = { ...members[0]!, name: '' };
    const { replicas, leader } = operations.view();
    expect(leader?.node).toBe('two');
    expect(replicas.map(({ node, status, leads, etcd }) => [node, status, leads, etcd])).toEqual([
      ['one', 'alive', false, 'added'],
      ['three', 'failed', false, 'started'],
      ['two', 'alive', true, 'started'],
    ]);
  });

  it('names a running replica whose member is down', () => {
    const etcd = { answering: 2, silent: ['two'], down: ['two'] };
    const view = setUp({ leader: 'one', etcd }).operations.view();
    expect(view.replicas.map((one) => one.etcd)).toEqual(['started', 'started', 'silent']);
    expect(view.membersDown).toEqual({ names: ['two'], areOwn: true });
  });

  it('promises no spare machine while an endpoint of an existing etcd is down', () => {
    const { operations } = setUp({
      leader: 'one',
      ownsEtcd: false,
      etcd: { down: ['http://e:1'] },
    });
    expect(operations.view().spare).toEqual({ type: 'endpoints', detail: 'http://e:1' });
  });

  it('claims nothing about the others while its own data is damaged', () => {
    const etcd = { error: 'refused', members: [] };
    const view = setUp({ leader: 'one', etcd, damage: 'crc mismatch' }).operations.view();
    expect(view.replicas.map((one) => one.etcd)).toEqual(['damaged', 'unknown', 'unknown']);
    expect(view).toMatchObject({
      leader: undefined,
      problem: { reason: { type: 'damaged' } },
      etcd: { state: 'away', detail: 'crc mismatch' },
    });
  });

  it.each(['one', 'two'])(
    'hands over the lead of %s and returns the next leader',
    async (leader) => {
      const { operations, calls, settle } = setUp({ leader });
      const result = await settle(operations.transferLeader());
      expect(result).toEqual({ from: leader, to: 'two' });
      // A follower that has just led would not campaign otherwise.
      expect(calls).toEqual(leader === 'one' ? ['hand over'] : ['prefer one', 'hand over']);
    },
  );

  it('prefers the chosen replica before it hands over, and fails if another one wins', async () => {
    const { operations, calls, settle } = setUp({ leader: 'one' });
    await expect(settle(operations.transferLeader('three'))).rejects.toMatchObject({
      code: 'cluster.cannot-lead',
      parameters: { node: 'three', leader: 'two' },
    });
    expect(calls).toEqual(['prefer three', 'hand over']);
  });

  it('hands over only when every replica knows the choice', async () => {
    const silent = { node: 'three', untilMs: 5_000 };
    const { operations, settle, clock } = setUp({ leader: 'one', silent });
    expect(await settle(operations.transferLeader('two'))).toEqual({ from: 'one', to: 'two' });
    expect(clock.monotonicMs()).toBeGreaterThan(silent.untilMs);
  });

  it.each([
    ['two', 'cluster.cannot-lead'],
    ['three', 'cluster.no-answer'],
  ])('keeps the leader if %s never agrees', async (node, code) => {
    const silent = { node, untilMs: Infinity };
    const { operations, calls, settle } = setUp({ leader: 'one', silent });
    await expect(settle(operations.transferLeader('two'))).rejects.toMatchObject({
      code,
      parameters: { node },
    });
    expect(calls).not.toContain('hand over');
  });

  it('keeps the leader if it is the chosen one, or if the chosen one does not run', async () => {
    const { operations, calls } = setUp({ leader: 'one', dead: ['three'] });
    expect(await operations.transferLeader('one')).toEqual({ from: 'one', to: 'one' });
    await expect(operations.transferLeader('three')).rejects.toMatchObject({
      code: 'cluster.cannot-lead',
    });
    expect(calls).toEqual([]);
  });

  it('refuses a hand-over if nobody leads or no other replica is alive', async () => {
    const nobody = setUp().operations.transferLeader();
    await expect(nobody).rejects.toMatchObject({ code: 'cluster.no-leader' });
    const alone = setUp({ leader: 'one', dead: ['two', 'three'] }).operations.transferLeader();
    await expect(alone).rejects.toMatchObject({ code: 'cluster.nobody-else' });
  });

  it('keeps the leader if the only other replica cannot lead', async () => {
    const silent = { node: 'two', untilMs: Infinity };
    const { operations, calls } = setUp({ leader: 'one', dead: ['three'], silent });
    await expect(operations.transferLeader()).rejects.toMatchObject({
      code: 'cluster.nobody-else',
    });
    expect(calls).toEqual([]);
  });

  it('makes the others forget a replica that only etcd knows here', async () => {
    const { operations, calls, replicas } = setUp({ leader: 'one' });
    replicas.pop();
    await operations.remove('three', false);
    expect(calls).toContain('force-leave three');
  });

  it('forgets only a replica that has stopped', async () => {
    const { operations, calls } = setUp({ leader: 'one', dead: ['three'] });
    const running = operations.remove('two', false);
    await expect(running).rejects.toMatchObject({ code: 'cluster.still-alive' });
    await operations.remove('three', false);
    expect(calls).toEqual(['remove 2', 'forget', 'force-leave three']);
    const unknown = operations.remove('nine', false);
    await expect(unknown).rejects.toMatchObject({ code: 'request.not-found' });
  });

  it('replaces the leader only after the lead has moved', async () => {
    const { operations, calls, settle } = setUp({ leader: 'one' });
    await settle(operations.remove('one', true));
    expect(calls).toEqual(['hand over', 'remove 0', 'forget']);
  });

  it('waits while etcd is unhealthy, and passes on its refusals', async () => {
    const { operations, calls, rejections, settle } = setUp({ leader: 'one', dead: ['three'] });
    rejections.push('etcdserver: unhealthy cluster', 'etcdserver: unhealthy cluster');
    await settle(operations.remove('three', false));
    expect(calls[0]).toBe('remove 2');
    rejections.push('etcdserver: re-configuration failed due to not enough started members');
    const refused = settle(operations.remove('three', false));
    await expect(refused).rejects.toMatchObject({ code: 'cluster.etcd-refused' });
  });
});
