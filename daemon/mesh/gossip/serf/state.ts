// The protocol state that serf keeps on top of memberlist: Lamport clocks, members, events, queries
// and coordinates (serf.md §8). It does not start, stop or own a transport; serf.ts does.

import { TransmitLimitedQueue } from '../memberlist/broadcast-queue.ts';
import { Counters } from '../memberlist/counters.ts';
import type { Delegates } from '../memberlist/delegate.ts';
import { formatAddress, socketAddress, type Node } from '../memberlist/node.ts';
import type { PoolEvent, PoolMember } from '../pool.ts';
import type { Address } from '../transport/transport.ts';
import { announceJoin, type AnnouncePort } from './announce.ts';
import { isSameProcess, NameConflicts } from './conflict.ts';
import { CoordinateClient, encodeCoordinate } from './coordinate.ts';
import { SerfDelegate, type Clocks, type Queues } from './delegate.ts';
import { EventCoalescer } from './event-coalescing.ts';
import { LamportClock } from './lamport.ts';
import {
  MemberTable,
  poolMember,
  type Member,
  type MemberChange,
  type Retention,
} from './members.ts';
import type { UserEventMessage } from './messages.ts';
import { checkNodeName } from './node-name.ts';
import type { SerfOptions } from './options.ts';
import { QueryEngine } from './query.ts';
import { restore } from './rejoin.ts';
import type { Snapshot } from './snapshot.ts';
import { encodeTags, type Tags } from './tags.ts';
import { encodeUserEvent, UserEventBuffer } from './user-events.ts';

const day = 24 * 3_600_000;
/** serf's ReconnectTimeout and TombstoneTimeout. */
const defaultRetention: Retention = { reconnectTimeoutMs: day, tombstoneTimeoutMs: day };

/** What the state needs from the running member. */
export interface SerfHost {
  readonly isRunning: () => boolean;
  readonly isJoining: () => boolean;
  readonly localNode: () => Node;
  readonly poolSize: () => number;
  readonly gossipSoon: () => void;
  readonly send: (to: Address, bytes: Uint8Array) => void;
  readonly answersPing: (name: string, at: Address) => Promise<boolean>;
  /** Shuts the member down, because another member has won the vote on its name. */
  readonly evict: (detail: string) => void;
}

export class SerfState {
  readonly counters = new Counters();
  readonly queues: Queues;
  readonly members: MemberTable;
  readonly announcer: AnnouncePort;
  readonly queries: QueryEngine;
  tags: Tags;
  /** Set by `restore`, if a snapshot file is configured. */
  snapshot: Snapshot | undefined;
  readonly #options: SerfOptions;
  readonly #name: string;
  readonly #clocks: Clocks = {
    member: new LamportClock(),
    event: new LamportClock(),
    query: new LamportClock(),
  };
  readonly #events: UserEventBuffer;
  readonly #coordinates: CoordinateClient;
  readonly #conflicts: NameConflicts;
  readonly #delegate: SerfDelegate;
  readonly #coalescer: EventCoalescer | undefined;

  constructor(options: SerfOptions, host: SerfHost) {
    const { clock, random, memberlist } = options;
    checkNodeName(memberlist.name);
    encodeTags(options.tags);
    this.#options = options;
    this.#name = memberlist.name;
    this.tags = options.tags;
    const queue = (): TransmitLimitedQueue =>
      new TransmitLimitedQueue({
        numNodes: host.poolSize,
        retransmitMult: memberlist.retransmitMult,
        queued: host.gossipSoon,
      });
    this.queues = { intents: queue(), queries: queue(), events: queue() };
    this.#events = new UserEventBuffer(this.#clocks.event);
    this.#coordinates = new CoordinateClient(random);
    this.members = new MemberTable({
      self: this.#name,
      clock,
      lamport: this.#clocks.member,
      retention: options.retention ?? defaultRetention,
      changed: (change, member) => this.#memberChanged(change, member),
      refute: () => announceJoin(this.announcer),
      isLeaving: () => !host.isRunning(),
    });
    this.announcer = {
      self: this.#name,
      clock,
      lamport: this.#clocks.member,
      members: this.members,
      queue: this.queues.intents,
      hasOthers: () => this.members.hasOthers(),
    };
    const count = (counter: string): void => this.counters.add(counter);
    this.queries = new QueryEngine({
      self: this.#name,
      clock,
      random,
      lamport: this.#clocks.query,
      gossipIntervalMs: memberlist.gossipIntervalMs,
      localNode: host.localNode,
      tags: () => this.tags,
      members: () => this.members.all(),
      memberAt: (address) => this.members.at(address),
      poolSize: host.poolSize,
      send: host.send,
      broadcast: (message) => this.queues.queries.queue({ message }),
      count,
    });
    this.#conflicts = new NameConflicts({
      self: this.#name,
      clock,
      queries: this.queries,
      localNode: host.localNode,
      memberOf: (name) => this.members.get(name),
      isRunning: host.isRunning,
      answersPing: host.answersPing,
      report: (problem) => this.#emit({ type: 'problem', problem }),
      bind: options.memberlist.bind,
      nameConflict: (other) => this.#emit({ type: 'name-conflict', other }),
      lost: host.evict,
    });
    this.#delegate = new SerfDelegate({
      clocks: this.#clocks,
      queues: this.queues,
      members: this.members,
      events: this.#events,
      queries: this.queries,
      tags: () => this.tags,
      takeEvent: (event) => this.#takeEvent(event),
      ignoresOldEvents: host.isJoining,
      isMemberAddress: (address) => this.members.at(address) !== undefined,
      send: host.send,
      count,
    });
    this.#coalescer =
      options.coalesce === undefined
        ? undefined
        : new EventCoalescer(options.coalesce, clock, options.onEvent);
  }

  /** All known members, including this one. */
  describeMembers(): PoolMember[] {
    return [...this.members.all()].map((member) => this.#describe(member));
  }

  /** Delivers an event here, and queues it for all other members. Throws `EventTooLargeError`. */
  sendEvent(name: string, payload: Uint8Array, coalesce: boolean): void {
    const event = { lTime: this.#clocks.event.time, name, payload, cc: coalesce };
    const message = encodeUserEvent(event);
    this.#clocks.event.increment();
    this.#takeEvent(event);
    this.queues.events.queue({ message });
  }

  /** Delivers the events that wait to be coalesced, and ends all open queries. */
  stop(): void {
    this.#coalescer?.flush();
    this.queries.close();
  }

  stats(): Readonly<Record<string, number>> {
    const status = (name: PoolMember['status']): number => this.members.withStatus(name).length;
    return {
      ...this.counters.toRecord(),
      members_known: this.members.size,
      members_failed: status('failed'),
      members_left: status('left'),
      member_time: this.#clocks.member.time,
      event_time: this.#clocks.event.time,
      query_time: this.#clocks.query.time,
      intent_queue: this.queues.intents.numQueued,
      query_queue: this.queues.queries.numQueued,
      event_queue: this.queues.events.numQueued,
      intents_waiting: this.members.waitingIntents,
      events_remembered_bytes: this.#events.bytes,
      queries_pending: this.queries.pending,
      coordinate_resets: this.#coordinates.resets,
      snapshot_failures: this.snapshot?.failures ?? 0,
    };
  }

  /** The hooks through which memberlist drives this state. */
  delegates(): Delegates {
    return {
      delegate: this.#delegate,
      events: {
        notifyJoin: (node) => this.members.nodeJoined(node),
        notifyLeave: (node) => this.members.nodeLeft(node),
        notifyUpdate: (node) => this.members.nodeUpdated(node),
      },
      conflict: {
        notifyConflict: (existing, other) => this.#conflicts.notice(existing, other),
        isSameProcess,
      },
      ping: {
        ackPayload: () => encodeCoordinate(this.#coordinates.own),
        notifyPingComplete: ({ name }, roundTripMs, payload) => {
          const believed = this.#coordinates.heard(name, roundTripMs, payload);
          if (!believed) this.counters.add('coordinates_refused');
        },
      },
      notifyInputError: (problem) => this.#emit({ type: 'problem', problem }),
    };
  }

  #takeEvent(event: UserEventMessage): boolean {
    const verdict = this.#events.take(event);
    if (verdict !== 'new') {
      this.counters.add(`events_${verdict.replaceAll('-', '_')}`);
      return false;
    }
    this.counters.add('events');
    const payload = Uint8Array.from(event.payload ?? []);
    const delivered = { name: event.name, payload, lamportTime: event.lTime };
    this.#emit({ type: 'user-event', event: delivered }, event.cc);
    return true;
  }

  #memberChanged(change: MemberChange, member: Member): void {
    if (change === 'reaped') this.#coordinates.forget(member.name);
    if (member.name !== this.#name) {
      if (change === 'joined' || (change === 'updated' && member.status === 'alive')) {
        this.snapshot?.alive(member.name, formatAddress(socketAddress(member)));
      } else if (change !== 'updated') this.snapshot?.notAlive(member.name);
    }
    this.#emit({ type: `member-${change}`, member: this.#describe(member) });
  }

  #emit(event: PoolEvent, coalescable = false): void {
    if (this.#coalescer === undefined) this.#options.onEvent(event);
    else this.#coalescer.add(event, coalescable);
  }

  #describe(member: Member): PoolMember {
    const roundTripMs =
      member.name === this.#name ? undefined : this.#coordinates.estimateMs(member.name);
    return poolMember(member, roundTripMs);
  }

  /** Restores the clocks from the snapshot, and returns the members that were alive according to it. */
  async restore(): Promise<ReadonlyMap<string, string>> {
    const { snapshotFile, rejoinAfterLeave = false, clock, logger } = this.#options;
    if (snapshotFile === undefined) return new Map();
    const { snapshot, alive } = await restore(
      { file: snapshotFile, rejoinAfterLeave, clock, logger },
      { clocks: this.#clocks, events: this.#events, queries: this.queries },
    );
    this.snapshot = snapshot;
    return alive;
  }
}
