// Finds out whether a suspected leader is dead, silent or alive. A suspicion alone is never enough to replace it. A
// connection that only this replica is refused does not prove its death either, because a firewall refuses in the same
// way.

import { ownPrefix } from '../../store/etcd/mapping.ts';
import { sleep, type Clock } from '../../support/clock.ts';
import type { EtcdClient } from '../../support/etcd/client.ts';
import { retryHedged } from '../etcd-member/retry.ts';
import { Overload } from './overload.ts';
import type { Liveness } from './tcp-probe.ts';

/** `unconfirmed`: neither the leader nor etcd answers, so nothing confirms that the leader is lost. */
export type LivenessVerdict = Liveness | 'unconfirmed';

interface Leader {
  readonly node: string;
  readonly epoch: number;
  readonly lease: string;
}

export interface ConfirmationOptions {
  readonly etcd: Pick<EtcdClient, 'commit' | 'get' | 'unheardMs'>;
  /** Connects to a replica. */
  readonly probe: (node: string) => Promise<Liveness>;
  /** Returns whether the last connection to it got no answer. */
  readonly isSilent: (node: string) => boolean;
  readonly leader: () => Leader | undefined;
  /** The revision of etcd some seconds ago. */
  readonly revisionBefore: () => number;
  /** Names of all known replicas. */
  readonly replicas: () => readonly string[];
  readonly node: string;
  readonly clock: Clock;
}

/** Followed by a replica's name. Holds the lease of the leader that refused it last. */
const refusedPrefix = `${ownPrefix}refused/`;
/** For how long writing that key is retried. etcd's members may have to elect first. */
const reportTimeoutMs = 3_000;
/** How much later than us the other replicas may be refused. */
const othersTimeoutMs = 500;
const othersPollMs = 30;
/** How long etcd must not have heard a silent leader. */
const silenceMs = 1_000;
/** A leader that renews its lease within this time is alive. */
const renewalTimeoutMs = 1_300;
const renewalPollMs = 100;

/** Returns the function that confirms or refutes a suspicion about a leader. */
export function createConfirmation(
  options: ConfirmationOptions,
): (leader: string) => Promise<LivenessVerdict> {
  const { etcd, probe, isSilent, node, clock } = options;
  const overload = new Overload(clock);

  /** Returns whether another replica was refused just now, too. Without another replica, nothing can confirm it. */
  const isConfirmed = async ({ node: leader, lease }: Leader): Promise<boolean> => {
    const others = options.replicas().filter((name) => name !== node && name !== leader);
    if (others.length === 0) return false;
    const before = options.revisionBefore();
    const own = { type: 'put', key: refusedPrefix + node, value: lease } as const;
    if ((await retryHedged(clock, () => etcd.commit([], [own]), reportTimeoutMs)) === undefined)
      return false;
    const deadlineMs = clock.monotonicMs() + othersTimeoutMs;
    while (clock.monotonicMs() < deadlineMs) {
      const reports = await Promise.all(others.map((name) => etcd.get(refusedPrefix + name)));
      const isReported = reports.some(
        ({ entry }) =>
          entry !== undefined &&
          entry.changedRevision > before &&
          Buffer.from(entry.value).toString() === lease,
      );
      if (isReported) return true;
      await sleep(clock, othersPollMs);
    }
    return false;
  };

  /** If etcd still hears the leader, it is slow, or only cut off from here. */
  const checkLease = async ({ lease }: Leader): Promise<LivenessVerdict> => {
    const deadlineMs = clock.monotonicMs() + renewalTimeoutMs;
    for (;;) {
      let unheardMs: number | undefined;
      try {
        unheardMs = await etcd.unheardMs(lease);
      } catch {
        return 'unconfirmed';
      }
      // `undefined` if the lease is gone.
      if (unheardMs === undefined || unheardMs >= silenceMs) return 'silent';
      if (clock.monotonicMs() >= deadlineMs) return 'answers';
      await sleep(clock, renewalPollMs);
    }
  };

  return async (name) => {
    const leader = options.leader();
    if (leader?.node !== name) return 'answers';
    const liveness = isSilent(name) ? 'silent' : await probe(name);
    if (liveness === 'answers') return liveness;
    if (liveness === 'dead') {
      return (await isConfirmed(leader).catch(() => false)) ? liveness : checkLease(leader);
    }
    const verdict = await checkLease(leader);
    return verdict === 'answers' || overload.excuses(leader.epoch) ? 'answers' : verdict;
  };
}
