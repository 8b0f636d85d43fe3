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
  readonly leaderChanges: Pick<LeaderChanges, 'announce'>;
  readonly clock: Clock;
}

const handOverQuery = 'syncer-hand-over';
const preferQuery = 'syncer-prefer-leader';
const queryTimeoutMs = 2_000;
/** How long to wait for the next leader. */
const nextLeaderTimeoutMs = 15_000;

/** Returns `ClusterOperations.transferLeader`. From now on this replica also answers the queries of the others. */
export function createHandOver(options: HandOverOptions) {
  const { node, queries, alive, leadership, leaderChanges, clock } = options;
  const isAlive = (replica: string): boolean => alive().some(({ name }) => name === replica);

  const prefer = (to: string): boolean => leadership()?.prefer(to) ?? to !== node;

  /** `act` refuses by returning false. */
  const answer = (query: string, act: (payload: string) => unknown): void => {
    queries.answer(query, ({ from, payload }) =>
      isAlive(from) && act(Buffer.from(payload).toString()) !== false
        ? Buffer.from('understood')
        : undefined,
    );
  };
  // The hand-over may take longer than the query. The other side sees the result in etcd.
  answer(handOverQuery, () => void leadership()?.handOver());
  answer(preferQuery, prefer);

  /** Returns whether the replica has agreed. */
  const ask = async (replica: string, query: string, payload = ''): Promise<boolean> => {
    const options = { timeoutMs: queryTimeoutMs, filterNodes: [replica] };
    return (await queries.query(query, Buffer.from(payload), options)).responses.length > 0;
  };

  const tell = async (replica: string, to: string): Promise<boolean> =>
    replica === node ? prefer(to) : ask(replica, preferQuery, to);

  /** Ends every earlier choice, and the wait of a follower that has just led. Returns whether any follower could lead. */
  const chooseAnybody = (leader: string): Promise<boolean> =>
    new Promise((resolve) => {
      const answers = alive().map(async ({ name }) => {
        if (name !== leader && (await tell(name, name))) resolve(true);
      });
      void Promise.allSettled(answers).then(() => resolve(false));
    });

  /** Tells every replica who leads next. Returns one that has not agreed, and might take the lead itself. */
  const choose = async (to: string): Promise<string | undefined> => {
    const names = alive().map(({ name }) => name);
    const agreed = await Promise.all(names.map((name) => tell(name, to)));
    return names.includes(to) ? names.find((_, index) => !agreed[index]) : to;
  };

  const request = async (leader: string): Promise<boolean> =>
    leader === node ? (await leadership()?.handOver()) === true : ask(leader, handOverQuery);

  return async (to?: string): Promise<{ readonly from: string; readonly to: string }> => {
    const own = leadership();
    const before = own?.leader;
    if (own === undefined || before === undefined) throw new SyncerError('cluster.no-leader');
    const from = before.node;
    if (to === from) return { from, to };
    if (to !== undefined && !isAlive(to)) throw cannotLead(to, from);
    if (to === undefined && !(await chooseAnybody(from))) {
      throw new SyncerError('cluster.nobody-else', { node: from });
    }
    leaderChanges.announce();
    const endMs = clock.monotonicMs() + nextLeaderTimeoutMs;
    /** The replica whose answer is missing, until the leader has agreed to hand over. */
    let awaited: string | undefined = from;
    for (;;) {
      const { leader } = own;
      if (leader !== undefined && leader.lease !== before.lease) {
        if (to !== undefined && leader.node !== to) throw cannotLead(to, leader.node);
        return { from, to: leader.node };
      }
      const isGone = to !== undefined && awaited === to && !isAlive(to);
      if (isGone || clock.monotonicMs() >= endMs) {
        void chooseAnybody(from);
        if (awaited === undefined) throw new SyncerError('cluster.no-leader');
        throw awaited === to
          ? cannotLead(awaited, from)
          : new SyncerError('cluster.no-answer', { node: awaited });
      }
      if (awaited !== undefined) {
        awaited = to === undefined ? undefined : await choose(to);
        if (awaited === undefined && !(await request(from))) awaited = from;
      }
      await sleep(clock, 50);
    }
  };
}

function cannotLead(node: string, leader: string): SyncerError {
  return new SyncerError('cluster.cannot-lead', { node, leader });
}
