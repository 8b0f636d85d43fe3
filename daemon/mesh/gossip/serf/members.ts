// serf's list of members. Their status follows from memberlist's joins and leaves and from the
// intents of the members (serf.md §8 "Member status").

import type { Clock } from '../../../support/clock.ts';
import { hostOf, type Node, type Versions } from '../memberlist/node.ts';
import type { MemberStatus, PoolMember } from '../pool.ts';
import type { Address } from '../transport/transport.ts';
import { RecentIntents } from './intents.ts';
import type { LamportClock } from './lamport.ts';
import { decodeTags, type Tags } from './tags.ts';

/** How long failed members are kept and redialled, and left ones remembered. */
export interface Retention {
  /**
   * With a higher value, longer outages heal without a new join, but dead members are listed for
   * longer.
   */
  readonly reconnectTimeoutMs: number;
  /** With a higher value, late gossip cannot bring departed members back for longer. */
  readonly tombstoneTimeoutMs: number;
}

/** A member as known now. A later state is another object. */
export interface Member {
  readonly name: string;
  readonly addr: Uint8Array;
  readonly port: number;
  readonly tags: Tags;
  readonly versions: Versions;
  readonly status: MemberStatus;
  /** Lamport time of the newest intent about the member. */
  readonly statusLTime: number;
  /** Wall clock at the last change of status. */
  readonly sinceMs: number;
  /** When it failed or left, monotonic. */
  readonly leaveTimeMs: number;
  /** Whether to remove it from the list as soon as it is gone. */
  readonly pruneOnLeave: boolean;
  /** It left, and a newer join intent has arrived, but memberlist does not report it alive yet. */
  readonly isRejoining: boolean;
}

export type MemberChange = 'joined' | 'updated' | 'failed' | 'left' | 'reaped';

interface MemberTableOptions {
  readonly self: string;
  readonly clock: Clock;
  readonly lamport: LamportClock;
  readonly retention: Retention;
  readonly changed: (change: MemberChange, member: Member) => void;
  /** Sends a new join intent, because another member claims that we leave. */
  readonly refute: () => void;
  readonly isLeaving: () => boolean;
}

export class MemberTable {
  readonly #options: MemberTableOptions;
  readonly #members = new Map<string, Member>();
  readonly #intents: RecentIntents;

  constructor(options: MemberTableOptions) {
    this.#options = options;
    this.#intents = new RecentIntents(options.clock);
  }

  get size(): number {
    return this.#members.size;
  }

  get waitingIntents(): number {
    return this.#intents.size;
  }

  all(): IterableIterator<Member> {
    return this.#members.values();
  }

  get(name: string): Member | undefined {
    return this.#members.get(name);
  }

  withStatus(status: MemberStatus): Member[] {
    return [...this.#members.values()].filter((member) => member.status === status);
  }

  /** Returns whether another member is alive. */
  hasOthers(): boolean {
    for (const { name, status } of this.#members.values()) {
      if (name !== this.#options.self && status === 'alive') return true;
    }
    return false;
  }

  /** Returns the member with this address, whatever its status. */
  at(address: Address): Member | undefined {
    for (const member of this.#members.values()) {
      if (member.port === address.port && hostOf(member.addr) === address.host) return member;
    }
    return undefined;
  }

  /** Applies memberlist's report that a member is alive. */
  nodeJoined(node: Node): void {
    const known = this.#members.get(node.name);
    const intent = known === undefined ? this.#intents.get(node.name) : undefined;
    const member: Member = {
      ...this.#describe(node),
      status: intent?.kind === 'leave' ? 'leaving' : 'alive',
      statusLTime: known?.statusLTime ?? intent?.lTime ?? 0,
      sinceMs: this.#options.clock.nowMs(),
      leaveTimeMs: 0,
      pruneOnLeave: false,
      isRejoining: false,
    };
    this.#set('joined', member);
  }

  /** Applies memberlist's report that a member is dead or has left. */
  nodeLeft(node: Node): void {
    const known = this.#members.get(node.name);
    if (known === undefined) return;
    if (known.status === 'alive') {
      // A node that announced its departure has left, even if its intent has not arrived yet.
      this.#gone(known, node.state === 'left' ? 'left' : 'failed');
    } else if (known.status === 'leaving') {
      this.#gone(known, 'left');
    }
  }

  /** Applies a change of a member's meta-data or address. */
  nodeUpdated(node: Node): void {
    const known = this.#members.get(node.name);
    if (known !== undefined) this.#set('updated', { ...known, ...this.#describe(node) });
  }

  /**
   * Handles the intent that a member leaves or must leave. Returns whether it changed something and
   * so has to be passed on.
   */
  leaveIntent(name: string, lTime: number, prune: boolean): boolean {
    if (!this.#options.lamport.witness(lTime)) return false;
    const known = this.#members.get(name);
    if (known === undefined) return this.#intents.upsert(name, 'leave', lTime);
    if (lTime <= known.statusLTime || this.#isDenied(name)) return false;
    const pruneOnLeave = prune && name !== this.#options.self;
    const stamped = { ...known, statusLTime: lTime, pruneOnLeave, isRejoining: false };
    if (known.status === 'left') {
      if (pruneOnLeave) this.#erase(stamped);
      else this.#members.set(name, stamped);
    } else if (known.status === 'leaving') this.#members.set(name, stamped);
    else this.#depart(stamped);
    return true;
  }

  /**
   * Handles a member that the other side of a push/pull lists as left. serf turns this into a leave
   * intent with the time of the status plus one. We keep the time, because the join of a returning
   * member may have exactly that number.
   */
  mergeLeft(name: string, lTime: number): void {
    if (!this.#options.lamport.witness(lTime)) return;
    const known = this.#members.get(name);
    if (known === undefined) {
      this.#intents.upsert(name, 'leave', lTime);
    } else if (known.status === 'failed') {
      if (lTime >= known.statusLTime) this.#depart({ ...known, statusLTime: lTime });
    } else if (known.status === 'alive' && lTime > known.statusLTime && !this.#isDenied(name)) {
      this.#depart({ ...known, statusLTime: lTime });
    }
  }

  /** Handles the intent that a member joins. Returns whether it was new. */
  joinIntent(name: string, lTime: number): boolean {
    if (!this.#options.lamport.witness(lTime)) return false;
    const known = this.#members.get(name);
    if (known === undefined) return this.#intents.upsert(name, 'join', lTime);
    if (lTime <= known.statusLTime) return false;
    const stamped = { ...known, statusLTime: lTime };
    if (known.status === 'leaving') {
      const back = { ...stamped, status: 'alive' as const, pruneOnLeave: false };
      this.#set('updated', { ...back, sinceMs: this.#nowMs() });
    } else {
      this.#members.set(name, { ...stamped, isRejoining: known.status === 'left' });
    }
    return true;
  }

  /**
   * Handles the time that the other side of a push/pull has for a member. If it is newer than our
   * own time, the other side may have received an old leave of ours after our join. So we announce
   * again that we are here.
   */
  mergeTime(name: string, lTime: number): void {
    const own = name === this.#options.self ? this.#members.get(name)?.statusLTime : undefined;
    if (!this.joinIntent(name, lTime)) return;
    if (own !== undefined && !this.#options.isLeaving()) this.#options.refute();
  }

  /** Removes failed and left members and intents whose time is up. */
  reap(): void {
    const nowMs = this.#options.clock.monotonicMs();
    const { reconnectTimeoutMs, tombstoneTimeoutMs } = this.#options.retention;
    for (const member of this.#members.values()) {
      const goneMs = nowMs - member.leaveTimeMs;
      const limitMs =
        member.status === 'failed'
          ? reconnectTimeoutMs
          : member.status === 'left'
            ? tombstoneTimeoutMs
            : Infinity;
      if (goneMs > limitMs) this.#erase(member);
    }
    this.#intents.reap();
  }

  /** Contradicts a claim that we leave, unless it is true. */
  #isDenied(name: string): boolean {
    if (name !== this.#options.self || this.#options.isLeaving()) return false;
    this.#options.refute();
    return true;
  }

  /** A live member begins to leave, and a failed one has left. */
  #depart(member: Member): void {
    if (member.status === 'failed') this.#gone(member, 'left');
    else this.#set('updated', { ...member, status: 'leaving', sinceMs: this.#nowMs() });
  }

  #gone(member: Member, status: 'failed' | 'left'): void {
    const gone: Member = {
      ...member,
      status,
      sinceMs: this.#nowMs(),
      leaveTimeMs: this.#options.clock.monotonicMs(),
    };
    this.#set(status, gone);
    if (gone.pruneOnLeave) this.#erase(gone);
  }

  #set(change: MemberChange, member: Member): void {
    this.#members.set(member.name, member);
    this.#options.changed(change, member);
  }

  #erase(member: Member): void {
    this.#members.delete(member.name);
    this.#options.changed('reaped', member);
  }

  #describe(node: Node): Pick<Member, 'name' | 'addr' | 'port' | 'tags' | 'versions'> {
    const { name, addr, port, versions } = node;
    return { name, addr, port, tags: decodeTags(node.meta), versions };
  }

  #nowMs(): number {
    return this.#options.clock.nowMs();
  }
}

/** Returns a member as the rest of the daemon sees it. */
export function poolMember(member: Member, roundTripMs: number | undefined): PoolMember {
  return {
    name: member.name,
    address: hostOf(member.addr),
    port: member.port,
    status: member.status,
    tags: member.tags,
    roundTripMs,
    sinceMs: member.sinceMs,
  };
}
