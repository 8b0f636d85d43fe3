// Resolves a conflict of two members with the same name. The others are asked which address they
// know, and the member that the majority does not know shuts down (serf.md §8 "Name conflict").

import { isWildcard } from '../../../support/address.ts';
import { isOwnAddress } from '../../../support/host-addresses.ts';
import { sleep, type Clock } from '../../../support/clock.ts';
import { boundedMap } from '../../../support/expiring-map.ts';
import { formatAddress, socketAddress, type Node } from '../memberlist/node.ts';
import { runIdTag, type MemberStatus, type PoolMember, type PoolProblem } from '../pool.ts';
import type { Address } from '../transport/transport.ts';
import { decodeText } from '../wire/text.ts';
import type { Member } from './members.ts';
import { conflictResponse } from './messages.ts';
import type { QueryEngine } from './query.ts';
import { decodeTags } from './tags.ts';

const conflictQuery = '_serf_conflict';
/**
 * The other member may be ourselves before a crash, at an address that we no longer have. The pool
 * needs some time to notice that it is gone. So the vote is repeated, and only a member that still
 * loses after this time shuts down.
 */
const voteRetryTimeoutMs = 20_000;
/** The same while the other member does not answer us. A slow network, or members that were frozen, take much longer. */
const silentRivalTimeoutMs = 180_000;
const voteRetryIntervalMs = 2_000;
/** At most one report per name in this time. */
const reportIntervalMs = 60_000;
/**
 * Names with open or reported conflicts. Without this limit, forged names could fill the memory.
 */
const maxNames = 256;

const statusNumber: Readonly<Record<MemberStatus, number>> = {
  none: 0,
  alive: 1,
  leaving: 2,
  left: 3,
  failed: 4,
};

interface VoteResult {
  /** Also `kept` without any votes: in a pool of two nobody can decide, so both stay. */
  readonly outcome: 'kept' | 'lost';
  readonly votes: number;
  readonly forUs: number;
  /** Another member has noticed that the rival is gone. */
  readonly isOver: boolean;
}

interface ConflictPort {
  readonly self: string;
  readonly bind: Address;
  readonly clock: Clock;
  readonly queries: QueryEngine;
  localNode(): Node;
  memberOf(name: string): Member | undefined;
  isRunning(): boolean;
  answersPing(name: string, at: Address): Promise<boolean>;
  report(problem: PoolProblem): void;
  nameConflict(other: PoolMember): void;
  /** Called if the majority knows another holder of our name. */
  lost(detail: string): void;
}

export class NameConflicts {
  readonly #port: ConflictPort;
  readonly #reported = boundedMap<string, { lastMs: number; count: number }>(maxNames);
  /** Names whose conflict is being resolved. */
  readonly #open = new Set<string>();

  constructor(port: ConflictPort) {
    this.#port = port;
    port.queries.answer(conflictQuery, ({ payload }, origin) =>
      this.#answer(decodeText(payload), origin),
    );
  }

  /** Handles a second address that memberlist has found for a name. */
  notice(existing: Node, other: Node): void {
    const { name } = existing;
    const holder = formatAddress(socketAddress(existing));
    const rival = formatAddress(socketAddress(other));
    if (name === this.#port.self) this.#reportNameConflict(other);
    if (this.#open.has(name) || this.#open.size >= maxNames) return;
    this.#open.add(name);
    const resolving =
      name === this.#port.self ? this.#resolve(socketAddress(other)) : this.#isHeldBy(name, holder);
    void resolving
      .then((isConflict) => isConflict && this.#report(name, holder, rival))
      .finally(() => this.#open.delete(name));
  }

  #reportNameConflict(other: Node): void {
    const { bind, clock } = this.#port;
    const { host: address, port } = socketAddress(other);
    // An address that we had before, and still listen on: a ping would reach ourselves.
    if (isWildcard(bind.host) && port === this.#port.localNode().port && isOwnAddress(address))
      return;
    const seen = { status: 'alive', roundTripMs: undefined, sinceMs: clock.nowMs() } as const;
    this.#port.nameConflict({
      name: other.name,
      address,
      port,
      tags: decodeTags(other.meta),
      ...seen,
    });
  }

  /** Returns whether a member is still at this address after some time. Its status alone can be outdated for minutes. */
  async #isHeldBy(name: string, address: string): Promise<boolean> {
    await sleep(this.#port.clock, voteRetryTimeoutMs);
    const member = this.#port.isRunning() ? this.#port.memberOf(name) : undefined;
    if (member?.status !== 'alive') return false;
    const at = socketAddress(member);
    return formatAddress(at) === address && this.#port.answersPing(name, at);
  }

  /**
   * Asks who has our name, and shuts down if it is the rival. Returns whether there is a conflict.
   */
  async #resolve(rival: Address): Promise<boolean> {
    const { clock, self } = this.#port;
    const beganMs = clock.monotonicMs();
    const mayBeGone = async (): Promise<boolean> => {
      const elapsedMs = clock.monotonicMs() - beganMs;
      if (elapsedMs < voteRetryTimeoutMs) return true;
      return elapsedMs < silentRivalTimeoutMs && !(await this.#port.answersPing(self, rival));
    };
    const first = await this.#vote();
    let verdict = first;
    while (verdict.outcome === 'lost' && (await mayBeGone())) {
      await sleep(clock, voteRetryIntervalMs);
      if (!this.#port.isRunning()) return false;
      verdict = await this.#vote();
    }
    if (verdict.outcome === 'kept') return first.outcome === 'kept' && !first.isOver;
    this.#port.lost(
      `the name "${self}" is held by ${formatAddress(rival)} for ` +
        `${verdict.votes - verdict.forUs} of ${verdict.votes} members: ` +
        'this member has shut down; give it another name',
    );
    return true;
  }

  async #vote(): Promise<VoteResult> {
    const { queries, self } = this.#port;
    // Read it first, because we may have shut down when the answers arrive.
    const local = socketAddress(this.#port.localNode());
    const { responses } = await queries.ask(conflictQuery, Buffer.from(self), {}, 'always');
    let votes = 0;
    let forUs = 0;
    let isOver = false;
    for (const { payload } of responses) {
      const known = readVote(payload);
      if (known === undefined) continue;
      if (known.status === statusNumber.failed) {
        isOver = true;
        continue;
      }
      votes += 1;
      if (known.host === local.host && known.port === local.port) forUs += 1;
    }
    const kept = votes === 0 || forUs >= Math.floor(votes / 2) + 1;
    return { outcome: kept ? 'kept' : 'lost', votes, forUs, isOver };
  }

  /** Returns what we know of the member with that name, unless it is the local member. */
  #answer(name: string, origin: Address | undefined): Uint8Array | undefined {
    if (name === this.#port.self) {
      if (origin !== undefined) this.#claimed(origin);
      return undefined;
    }
    const member = this.#port.memberOf(name);
    if (member === undefined) return undefined;
    const { versions } = member;
    return conflictResponse.encode({
      name,
      addr: member.addr,
      port: member.port,
      tags: new Map(Object.entries(member.tags)),
      status: statusNumber[member.status],
      protocolMin: versions.pMin,
      protocolMax: versions.pMax,
      protocolCur: versions.pCur,
      delegateMin: versions.dMin,
      delegateMax: versions.dMax,
      delegateCur: versions.dCur,
    });
  }

  /**
   * Another member asks who holds our name. Gossip does not report it to us: the others keep the
   * address that they know, and the newcomer takes our entry for its own.
   */
  #claimed(by: Address): void {
    const { host, port } = socketAddress(this.#port.localNode());
    if (by.host === host && by.port === port) return;
    this.#report(this.#port.self, formatAddress({ host, port }), formatAddress(by));
  }

  #report(name: string, holder: string, rival: string): void {
    const detail = `two members are named "${name}": ${holder} and ${rival}; give one another name`;
    const nowMs = this.#port.clock.monotonicMs();
    const seen = this.#reported.peek(name);
    if (seen !== undefined && nowMs - seen.lastMs < reportIntervalMs) {
      seen.count += 1;
      return;
    }
    this.#reported.set(name, { lastMs: nowMs, count: 0 });
    this.#port.report({
      code: 'name-conflict',
      source: name,
      detail,
      count: (seen?.count ?? 0) + 1,
    });
  }
}

/** Whether two nodes with one name are no conflict, but one member before and after it changed its address. */
export function isSameProcess(existing: Node, other: Node): boolean {
  const runId = decodeTags(existing.meta)[runIdTag];
  return runId !== undefined && runId === decodeTags(other.meta)[runIdTag];
}

function readVote(payload: Uint8Array): (Address & { readonly status: number }) | undefined {
  if (payload[0] !== conflictResponse.type) return undefined;
  try {
    const known = conflictResponse.decode(payload.subarray(1));
    return { ...socketAddress(known), status: known.status };
  } catch (error) {
    if (error instanceof Error) return undefined;
    throw error;
  }
}
