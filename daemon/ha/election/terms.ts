// The election's transactions in etcd: taking the leader's key for a term, giving it back, removing
// it from a lost leader, and finding out until when earlier leaders may write.

import type { EtcdClient } from '../../support/etcd/client.ts';
import type { EtcdGuard, EtcdKv } from '../../support/etcd/kv.ts';
import { ownPrefix } from '../../store/etcd/mapping.ts';
import type { Clock } from '../../support/clock.ts';
import {
  hasStopped,
  isOver,
  longValidityMs,
  writeValidityMs,
  type ElectionEvent,
  type LeaderEntry,
  type Term,
} from './election.ts';
import { retryHedged } from '../etcd-member/retry.ts';
import { leaderKey, noSingleSyncer } from '../keys.ts';
import { readTerm } from './leader-values.ts';

/** The newest term (`Term`). */
export const epochKey = `${ownPrefix}epoch`;
/** The lease of the last leader that has certainly stopped writing, because it gave the lead back or is dead. */
const overKey = `${ownPrefix}over`;
/** The lease of the last leader that writes for `longValidityMs` after a renewal. */
const slowLeaderKey = `${ownPrefix}patient`;
/** Duration of the leader's lease. */
const leaseSeconds = 6;
/** For how long a call is repeated during a hand-over. */
const retryTimeoutMs = 400;
/** The same for removing the key of a lost leader. etcd's members may have to elect first. */
const evictTimeoutMs = 3_000;

const gone = { type: 'delete', key: leaderKey } as const;

export type TermsEtcd = EtcdKv & Pick<EtcdClient, 'grant' | 'keepAlive' | 'revoke' | 'unheardMs'>;

/** A lease that was requested in advance. */
interface LeaseAhead {
  readonly id: Promise<string>;
  readonly sentMs: number;
}

export class Terms {
  readonly #node: string;
  readonly #etcd: TermsEtcd;
  readonly #clock: Clock;
  /** The lease for the next campaign. */
  #ahead: LeaseAhead | undefined;
  /** The lease of the leader whose process we have found dead. */
  #deadLease: string | undefined;
  /** The newest term that we saw begin, and when. It began no later than that. */
  #seen: { readonly lease: string; readonly atMs: number } | undefined;

  constructor(node: string, etcd: TermsEtcd, clock: Clock) {
    this.#node = node;
    this.#etcd = etcd;
    this.#clock = clock;
  }

  noteDead(leader: LeaderEntry): void {
    this.#deadLease = leader.lease;
  }

  /** Notes the leader of a term as soon as it is known. */
  noteBegun({ lease }: LeaderEntry): void {
    if (lease !== this.#seen?.lease) this.#seen = { lease, atMs: this.#nowMs };
  }

  /** Takes the key for a new term. Rejects if etcd does not answer, or with a `ForeignValue`. */
  async campaign(newestEpoch: number): Promise<ElectionEvent & { type: 'won' | 'not-won' }> {
    const [etcd, node, ahead] = [this.#etcd, this.#node, this.#ahead];
    this.#ahead = undefined;
    const isFresh = ahead !== undefined && this.#nowMs - ahead.sentMs < writeValidityMs;
    const { id, sentMs } = isFresh ? ahead : this.#grant();
    let lease = '';
    try {
      // The order does not matter: a term that is over stays over, and the newest term is guarded
      // below.
      const [{ entry: known }, { entry: over }, { entry: slowLeader }] = await Promise.all([
        etcd.get(epochKey),
        etcd.get(overKey),
        etcd.get(slowLeaderKey),
        id.then((granted) => void (lease = granted)),
      ]);
      const last = known === undefined ? undefined : readTerm(known);
      const isDead = last !== undefined && last.lease === this.#deadLease;
      const overLease = isDead ? last.lease : textOf(over?.value);
      const clear = isOver(last, overLease, node);
      // Read now, because etcd may report our own term before it confirms it.
      const begunMs = last?.lease === this.#seen?.lease ? this.#seen?.atMs : undefined;
      const epoch = Math.max(last?.epoch ?? 0, newestEpoch) + 1;
      const validityMs = writeValidityMs;
      const term: Term = { node, epoch, lease, clear, validityMs };
      const { succeeded, revision } = await etcd
        .commit(
          [
            { key: leaderKey, createdRevision: 0 },
            noSingleSyncer,
            known === undefined
              ? { key: epochKey, createdRevision: 0 }
              : { key: epochKey, changedRevision: known.changedRevision },
          ],
          [
            {
              ...({ type: 'put', key: leaderKey, lease } as const),
              value: JSON.stringify({ node, epoch, validityMs }),
            },
            { type: 'put', key: epochKey, value: JSON.stringify(term) },
          ],
        )
        .catch(async (error: unknown) => {
          // etcd may have made the commit anyway. If nobody knew of that term, the next leader
          // would have to wait for it.
          const entry = (await retryHedged(this.#clock, () => etcd.get(leaderKey), retryTimeoutMs))
            ?.entry;
          if (entry?.lease !== lease) throw error;
          return { succeeded: true, revision: entry.createdRevision };
        });
      if (!succeeded) {
        this.#revoke(lease);
        return { type: 'not-won' };
      }
      return {
        type: 'won',
        leader: { node, epoch, lease, createdRevision: revision, validityMs },
        sentMs,
        earlierUntilMs: clear
          ? this.#nowMs
          : await this.#earlierUntil(last, begunMs, overLease, textOf(slowLeader?.value)),
        ttlMs: leaseSeconds * 1000,
        isOver: clear,
      };
    } catch (error) {
      // etcd may have made the commit without answering.
      if (lease !== '') this.#revoke(lease);
      throw error;
    }
  }

  /**
   * Removes the key of a leader that is dead or silent. Returns the revision of etcd from which it
   * is gone, `false` if another replica was faster, and `undefined` if etcd did not answer.
   */
  async evict(leader: LeaderEntry): Promise<number | false | undefined> {
    const { lease } = leader;
    const isDead = lease === this.#deadLease;
    // Sent together, so that the next campaign need not wait for its lease.
    this.#ahead = this.#grant();
    const marker = { type: 'put', key: overKey, value: lease } as const;
    const result = await retryHedged(
      this.#clock,
      () => this.#etcd.commit([guardOf(leader)], isDead ? [gone, marker] : [gone]),
      evictTimeoutMs,
    );
    return result?.succeeded === true ? result.revision : result && false;
  }

  /** Gives the key back and records that this term is over, so that the next leader need not wait. */
  async release(guard: EtcdGuard, lease: string): Promise<void> {
    const marker = { type: 'put', key: overKey, value: lease } as const;
    // In one transaction, so that the next leader need not wait until the lease is revoked.
    await retryHedged(
      this.#clock,
      () => this.#etcd.commit([guard], [marker, gone]),
      retryTimeoutMs,
    );
  }

  /** Records that no earlier leader can write any more. Returns false if this replica does not lead. */
  async clear({ node, epoch, lease, validityMs, ...key }: LeaderEntry): Promise<boolean> {
    const term: Term = {
      node,
      epoch,
      lease,
      clear: true,
      ...(validityMs === undefined ? {} : { validityMs }),
    };
    const write = { type: 'put', key: epochKey, value: JSON.stringify(term) } as const;
    return (await this.#etcd.commit([guardOf(key)], [write])).succeeded;
  }

  /** Records that this leader writes for `longValidityMs` after a renewal. Returns false if it no longer leads. */
  async extendValidity({ lease, ...key }: LeaderEntry): Promise<boolean> {
    const write = { type: 'put', key: slowLeaderKey, value: lease } as const;
    return (await this.#etcd.commit([guardOf(key)], [write])).succeeded;
  }

  /**
   * Returns until when an earlier leader may begin a request to the registry. Its right depends on
   * its key, which is gone, so later renewals of its lease do not extend it.
   * @param begunMs a time by which the last term had begun, if known
   */
  async #earlierUntil(
    last: Term | undefined,
    begunMs: number | undefined,
    over: string,
    slowLeader: string,
  ): Promise<number> {
    const latestMs = this.#nowMs + longValidityMs;
    if (last?.validityMs === undefined) return latestMs;
    if (!last.clear && begunMs === undefined) return latestMs;
    // When the last term began, the keys of all leaders before it were gone.
    const beforeLastMs = last.clear || begunMs === undefined ? 0 : begunMs + longValidityMs;
    if (hasStopped(last, over, this.#node)) return beforeLastMs;
    const unheardMs = await this.#etcd.unheardMs(last.lease).catch(() => undefined);
    const validityMs = last.lease === slowLeader ? longValidityMs : last.validityMs;
    return Math.max(beforeLastMs, this.#nowMs - (unheardMs ?? 0) + validityMs);
  }

  #grant(): LeaseAhead {
    const sentMs = this.#nowMs;
    const id = this.#etcd.grant(leaseSeconds);
    // The caller that awaits it handles the error.
    id.catch(() => undefined);
    return { id, sentMs };
  }

  /** Revokes a lease. If this fails, the lease expires by itself. */
  #revoke(lease: string): void {
    this.#etcd.revoke(lease).catch(() => undefined);
  }

  get #nowMs(): number {
    return this.#clock.monotonicMs();
  }
}

/** Returns the guard for a leader's writes to etcd. */
export function guardOf({ createdRevision }: Pick<LeaderEntry, 'createdRevision'>): EtcdGuard {
  return { key: leaderKey, createdRevision };
}

function textOf(value: Uint8Array | undefined): string {
  return value === undefined ? '' : Buffer.from(value).toString();
}
