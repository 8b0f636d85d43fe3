// Finds out whether a doubted leader is dead, silent or alive. One sign is never enough to replace
// it. A connection that only this replica is refused does not prove its death either, because a
// firewall refuses in the same way.

import { ownPrefix } from '../../store/etcd/mapping.ts';
import { sleep, type Clock } from '../../support/clock.ts';
import type { EtcdClient } from '../../support/etcd/client.ts';
import type { LeaderEntry } from '../election/election.ts';
import { retryHedged } from '../etcd-member/retry.ts';
import type { Liveness } from './tcp-probe.ts';

/** `unconfirmed`: neither the leader nor etcd answers, so nothing confirms that the leader is lost. */
export type Verdict = Liveness | 'unconfirmed';

export interface ConfirmationOptions {
  readonly etcd: Pick<EtcdClient, 'commit' | 'get' | 'unheardMs'>;
  /** Connects to a replica. */
  readonly probe: (node: string) => Promise<Liveness>;
  /** Returns whether the last connection to it got no answer. */
  readonly isSilent: (node: string) => boolean;
  readonly leader: () => LeaderEntry | undefined;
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
const sayMs = 3_000;
/** How much later than us the other replicas may be refused. */
const othersMs = 500;
const othersAgainMs = 30;
/**
 * How long etcd must not have heard a silent leader. A higher value mistakes fewer slow leaders for
 * silent ones.
 */
const silenceMs = 1_000;
/** A leader that renews its lease within this time is alive. */
const patienceMs = 1_300;
const againMs = 100;

/** Returns the function that looks for the second sign about a leader. */
export function createConfirmation(
  parts: ConfirmationOptions,
): (leader: string) => Promise<Verdict> {
  const { etcd, probe: ask, isSilent, node, clock } = parts;

  /**
   * Returns whether another replica was refused just now, too. Without another replica, nothing can
   * confirm it.
   */
  const isConfirmed = async ({ node: leader, lease }: LeaderEntry): Promise<boolean> => {
    const others = parts.replicas().filter((name) => name !== node && name !== leader);
    if (others.length === 0) return false;
    const before = parts.revisionBefore();
    const own = { type: 'put', key: refusedPrefix + node, value: lease } as const;
    if ((await retryHedged(clock, () => etcd.commit([], [own]), sayMs)) === undefined) return false;
    const untilMs = clock.monotonicMs() + othersMs;
    while (clock.monotonicMs() < untilMs) {
      const said = await Promise.all(others.map((name) => etcd.get(refusedPrefix + name)));
      const isSaid = said.some(
        ({ entry }) =>
          entry !== undefined &&
          entry.changedRevision > before &&
          Buffer.from(entry.value).toString() === lease,
      );
      if (isSaid) return true;
      await sleep(clock, othersAgainMs);
    }
    return false;
  };

  /** If etcd still hears the leader, it is slow, or only cut off from here. */
  const askEtcd = async ({ lease }: LeaderEntry): Promise<Verdict> => {
    const untilMs = clock.monotonicMs() + patienceMs;
    for (;;) {
      let unheardMs: number | undefined;
      try {
        unheardMs = await etcd.unheardMs(lease);
      } catch {
        return 'unconfirmed';
      }
      // `undefined` if the lease is gone.
      if (unheardMs === undefined || unheardMs >= silenceMs) return 'silent';
      if (clock.monotonicMs() >= untilMs) return 'answers';
      await sleep(clock, againMs);
    }
  };

  return async (name) => {
    const leader = parts.leader();
    if (leader?.node !== name) return 'answers';
    if (!isSilent(name)) {
      const pulse = await ask(name);
      if (pulse === 'answers') return pulse;
      if (pulse === 'dead' && (await isConfirmed(leader).catch(() => false))) return pulse;
    }
    return askEtcd(leader);
  };
}
