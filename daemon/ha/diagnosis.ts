// Finds out why a site has no leader, or one that may not write, from what this replica knows.
// The result is shown in the status and on the page.

/** Why etcd does not answer. */
export type EtcdProblem =
  /** Its members are not bootstrapped yet, which takes two replicas. */
  | { readonly type: 'forming'; readonly replicas: number }
  | { readonly type: 'quorum'; readonly answering: number; readonly members: number }
  /** Our member waits to be replaced. `detail` is etcd's error, or empty if it has no data. */
  | { readonly type: 'damaged'; readonly detail: string }
  /** `detail` is the error of etcd or of the connection. */
  | { readonly type: 'away'; readonly detail: string };

/** The parts of an answering etcd that have stopped answering. */
export interface MembersDown {
  /** Running replicas if the members are ours, otherwise endpoints. */
  readonly names: readonly string[];
  readonly areOwn: boolean;
}

export interface ClusterFacts {
  readonly leader: string | undefined;
  /** A running syncer in single mode, which the replicas wait for. */
  readonly single: string | undefined;
  /** Go syncers of this site that still run. */
  readonly goSyncers?: readonly string[] | undefined;
  /** `undefined` if it answers. */
  readonly etcd: EtcdProblem | undefined;
  /** A key of the election with a value that no syncer wrote. */
  readonly foreign: string | undefined;
  /** Whether the registry answers this replica. */
  readonly isRegistryReachable: boolean;
  /** Whether the registry answers the other replicas, of those that have reported it. */
  readonly reachableFromOthers: ReadonlyMap<string, boolean>;
  /** Other live replicas. */
  readonly others: readonly string[];
}

export type ClusterProblem =
  | { readonly code: 'waits-for-single'; readonly single: string }
  /** Nobody leads. */
  | { readonly code: 'no-leader'; readonly reason: NoLeaderReason }
  /** A leader is known, but it writes no content, because etcd cannot confirm that it still leads. */
  | { readonly code: 'etcd-away'; readonly leader: string; readonly reason: EtcdProblem };

export type NoLeaderReason =
  | EtcdProblem
  /** The registry answers none of `replicas`, which include this one. */
  | { readonly type: 'registry'; readonly replicas: number; readonly all: boolean }
  /** The key `detail` of the election holds a value that no syncer wrote. */
  | { readonly type: 'foreign'; readonly detail: string }
  /** The Go syncers `detail` of this site still run. */
  | { readonly type: 'go'; readonly detail: string }
  /** Nothing known prevents an election, so it should end soon. */
  | { readonly type: 'electing' };

export type FaultTolerance =
  /** One more machine may fail. */
  | { readonly type: 'yes' }
  /** One more syncer may fail. What the etcd can lose is unknown, because it is not ours. */
  | { readonly type: 'foreign' }
  /** That etcd does not answer at the endpoints `detail`. */
  | { readonly type: 'endpoints'; readonly detail: string }
  /** Something is missing already. */
  | { readonly type: 'already' }
  | { readonly type: 'alone' }
  /** All replicas run, but the check of their etcd members has timed out. */
  | { readonly type: 'unknown' }
  /** All answering members of etcd are needed. */
  | { readonly type: 'members'; readonly answering: number; readonly members: number };

/** Returns whether the cluster would survive the loss of one more machine. */
export function assessFaultTolerance(facts: {
  readonly problem: ClusterProblem | undefined;
  /** Live replicas, including this one. */
  readonly replicas: number;
  /** Our own etcd members. `undefined` if the etcd is not ours. */
  readonly etcd: { readonly answering: number; readonly members: number } | undefined;
  readonly hasTimedOut?: boolean | undefined;
  /** The endpoints of an etcd that is not ours that have stopped answering. */
  readonly down?: readonly string[] | undefined;
}): FaultTolerance {
  const { problem, replicas, etcd, down = [] } = facts;
  if (problem !== undefined) return { type: 'already' };
  if (replicas < 2) return { type: 'alone' };
  if (etcd === undefined) {
    return down.length === 0 ? { type: 'foreign' } : { type: 'endpoints', detail: down.join(', ') };
  }
  const canSpareOne = (answering: number): boolean => answering - 1 > etcd.members / 2;
  if (canSpareOne(etcd.answering)) return { type: 'yes' };
  if (facts.hasTimedOut === true && canSpareOne(Math.min(replicas, etcd.members)))
    return { type: 'unknown' };
  // etcd has just answered with a quorum, whatever the check says.
  const quorum = Math.floor(etcd.members / 2) + 1;
  return { type: 'members', ...etcd, answering: Math.max(etcd.answering, quorum) };
}

/** Returns why nobody leads or the leader may not write, or `undefined` if all is well. */
export function diagnoseCluster(facts: ClusterFacts): ClusterProblem | undefined {
  const { leader, single, etcd, foreign, isRegistryReachable, reachableFromOthers, others } = facts;
  if (single !== undefined) return { code: 'waits-for-single', single };
  const detail = facts.goSyncers?.join(', ') ?? '';
  if (detail !== '') return { code: 'no-leader', reason: { type: 'go', detail } };
  if (etcd !== undefined) {
    return leader === undefined
      ? { code: 'no-leader', reason: etcd }
      : { code: 'etcd-away', leader, reason: etcd };
  }
  if (leader !== undefined) return undefined;
  if (foreign !== undefined) {
    return { code: 'no-leader', reason: { type: 'foreign', detail: foreign } };
  }
  if (isRegistryReachable) return { code: 'no-leader', reason: { type: 'electing' } };
  const away = others.filter((node) => reachableFromOthers.get(node) === false).length;
  return {
    code: 'no-leader',
    reason: { type: 'registry', replicas: away + 1, all: away === others.length },
  };
}
