// The hand-over of the lead, asked for at any replica.

import { SyncerError } from '../../proto/errors.ts';
import type { PoolMember } from '../mesh/gossip/pool.ts';
import type { ReplicaQueries } from '../mesh/replica-queries.ts';
import { sleep, type Clock } from '../support/clock.ts';
import type { Leadership } from './election/leadership.ts';
import type { LeaderChanges } from './leader-changes.ts';

interface HandOverOptions {
  readonly node: string;
  readonly queries: ReplicaQueries;
  /** The running replicas, including this one. */
  readonly alive: () => readonly PoolMember[];
  readonly leadership: () => Pick<Leadership, 'leader' | 'handOver' | 'prefer'> | undefined;
  readonly leaderChanges: Pick<LeaderChanges, 'noteRequest'>;
  readonly clock: Clock;
}

const handOverQuery = 'syncer-hand-over';
const preferQuery = 'syncer-prefer-leader';
const announceQuery = 'syncer-hand-over-requested';
const queryTimeoutMs = 2_000;
/** How long to wait for the next leader. */
const nextLeaderTimeoutMs = 15_000;

/** Returns `ClusterOperations.transferLeader`. From now on this replica also answers the queries of the others. */
export function createHandOver(options: HandOverOptions) {
  const { node, queries, alive, leadership, leaderChanges, clock } = options;
  const isAlive = (replica: string): boolean => alive().some(({ name }) => name === replica);

  const answer = (query: string, act: (payload: string) => void): void => {
    queries.answer(query, ({ from, payload }) => {
      if (!isAlive(from)) return undefined;
      act(Buffer.from(payload).toString());
      return Buffer.from('understood');
    });
  };
  // The hand-over may take longer than the query. The other side sees the result in etcd.
  answer(handOverQuery, () => void leadership()?.handOver());
  answer(preferQuery, (to) => leadership()?.prefer(to));
  answer(announceQuery, () => leaderChanges.noteRequest());

  /** Returns whether the replica has answered. Gossip may lose a query. */
  const ask = async (replica: string, query: string, payload = ''): Promise<boolean> => {
    const options = { timeoutMs: queryTimeoutMs, filterNodes: [replica] };
    return (await queries.query(query, Buffer.from(payload), options)).responses.length > 0;
  };

  const prefer = async (to: string, leader: string): Promise<void> => {
    const others = alive().filter(({ name }) => name !== node && name !== leader);
    await Promise.all(others.map(({ name }) => ask(name, preferQuery, to)));
    leadership()?.prefer(to);
  };

  /** Waits for no answer. */
  const announce = (): void => {
    leaderChanges.noteRequest();
    const others = alive().filter(({ name }) => name !== node);
    void Promise.allSettled(others.map(({ name }) => ask(name, announceQuery)));
  };

  return async (to?: string): Promise<{ readonly from: string; readonly to: string }> => {
    const own = leadership();
    const before = own?.leader;
    if (own === undefined || before === undefined) throw new SyncerError('cluster.no-leader');
    const from = before.node;
    if (to === from) return { from, to };
    if (to !== undefined && !isAlive(to)) throw cannotLead(to, from);
    if (alive().every(({ name }) => name === from)) {
      throw new SyncerError('cluster.nobody-else', { node: from });
    }
    announce();
    const endMs = clock.monotonicMs() + nextLeaderTimeoutMs;
    let isRequested = false;
    for (;;) {
      const { leader } = own;
      if (leader !== undefined && leader.lease !== before.lease) {
        if (to !== undefined && leader.node !== to) throw cannotLead(to, leader.node);
        return { from, to: leader.node };
      }
      if (clock.monotonicMs() >= endMs) {
        throw isRequested
          ? new SyncerError('cluster.no-leader')
          : new SyncerError('cluster.no-answer', { node: from });
      }
      if (!isRequested) {
        if (to !== undefined) await prefer(to, from);
        if (from === node) await own.handOver();
        isRequested = from === node || (await ask(from, handOverQuery));
      }
      await sleep(clock, 50);
    }
  };
}

function cannotLead(node: string, leader: string): SyncerError {
  return new SyncerError('cluster.cannot-lead', { node, leader });
}
