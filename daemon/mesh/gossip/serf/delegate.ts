// Connects serf with memberlist: serf's messages are memberlist's user messages, and its state is
// part of every push/pull (serf.md §8, first line).

import type { Delegate } from '../memberlist/delegate.ts';
import type { TransmitLimitedQueue } from '../memberlist/broadcast-queue.ts';
import type { Address } from '../transport/transport.ts';
import { WireError } from '../wire/wire-error.ts';
import type { LamportClock } from './lamport.ts';
import type { MemberTable } from './members.ts';
import {
  joinIntent,
  leaveIntent,
  pushPull,
  serfMessageType,
  userEvent,
  type UserEventMessage,
} from './messages.ts';
import type { QueryEngine } from './query.ts';
import { unwrapRelay } from './relay.ts';
import { encodeTags, type Tags } from './tags.ts';
import type { UserEventBuffer } from './user-events.ts';

/** The three Lamport clocks of a pool. */
export interface Clocks {
  readonly member: LamportClock;
  readonly event: LamportClock;
  readonly query: LamportClock;
}

/** One queue per kind of message. They are sent in this order. */
export interface Queues {
  readonly intents: TransmitLimitedQueue;
  readonly queries: TransmitLimitedQueue;
  readonly events: TransmitLimitedQueue;
}

interface SerfDelegateOptions {
  readonly clocks: Clocks;
  readonly queues: Queues;
  readonly members: MemberTable;
  readonly events: UserEventBuffer;
  readonly queries: QueryEngine;
  tags(): Tags;
  /** Handles a user event. Returns whether it was new. */
  takeEvent(event: UserEventMessage): boolean;
  /** Whether events from before our join are ignored. */
  ignoresOldEvents(): boolean;
  /** Whether a member has this address. Relays only go to members. */
  isMemberAddress(address: Address): boolean;
  send(to: Address, bytes: Uint8Array): void;
  count(counter: string): void;
}

export class SerfDelegate implements Delegate {
  readonly #options: SerfDelegateOptions;

  constructor(parts: SerfDelegateOptions) {
    this.#options = parts;
  }

  nodeMeta(): Uint8Array {
    return encodeTags(this.#options.tags());
  }

  notifyMessage(bytes: Uint8Array): void {
    try {
      this.#dispatch(bytes);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      this.#options.count('serf_messages_garbage');
    }
  }

  getBroadcasts(overhead: number, limit: number): Uint8Array[] {
    return this.#fill(overhead, limit, (queue, room) => queue.getBroadcasts(overhead, room));
  }

  takeUnsent(overhead: number, limit: number): Uint8Array[] {
    return this.#fill(overhead, limit, (queue, room) => queue.takeUnsent(overhead, room));
  }

  localState(): Uint8Array {
    const { clocks, members, events } = this.#options;
    const statusLTimes = new Map<string, number>();
    const leftMembers: string[] = [];
    for (const { name, statusLTime, status, isRejoining } of members.all()) {
      statusLTimes.set(name, statusLTime);
      // Others would take it for a later leave, because its time is that of the join.
      if (status === 'left' && !isRejoining) leftMembers.push(name);
    }
    return pushPull.encode({
      lTime: clocks.member.time,
      statusLTimes,
      leftMembers,
      eventLTime: clocks.event.time,
      events: events.remembered(),
      queryLTime: clocks.query.time,
    });
  }

  mergeRemoteState(state: Uint8Array, join: boolean): void {
    if (state.length === 0) return;
    try {
      if (state[0] !== pushPull.type) throw new WireError('no serf state');
      this.#merge(state.subarray(1), join);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      this.#options.count('serf_states_garbage');
    }
  }

  #fill(
    overhead: number,
    limit: number,
    take: (queue: TransmitLimitedQueue, room: number) => Uint8Array[],
  ): Uint8Array[] {
    const { intents, queries, events } = this.#options.queues;
    const messages: Uint8Array[] = [];
    let free = limit;
    for (const queue of [intents, queries, events]) {
      for (const message of take(queue, free)) {
        messages.push(message);
        free -= overhead + message.length;
      }
    }
    return messages;
  }

  #merge(body: Uint8Array, join: boolean): void {
    const { clocks, members, events } = this.#options;
    const remote = pushPull.decode(body);
    const witnesses = [
      [clocks.member, remote.lTime],
      [clocks.event, remote.eventLTime],
      [clocks.query, remote.queryLTime],
    ] as const;
    for (const [clock, lTime] of witnesses) {
      if (lTime > 0 && !clock.witness(lTime - 1)) this.#options.count('lamport_jumps_refused');
    }
    const left = new Set(remote.leftMembers);
    for (const name of left) {
      members.mergeLeft(name, remote.statusLTimes.get(name) ?? 0);
    }
    for (const [name, lTime] of remote.statusLTimes) {
      if (!left.has(name)) members.mergeTime(name, lTime);
    }
    if (join && this.#options.ignoresOldEvents()) events.raiseMinTime(remote.eventLTime);
    for (const slot of remote.events) {
      for (const { name, payload } of slot?.events ?? []) {
        this.#options.takeEvent({ lTime: slot?.lTime ?? 0, name, payload, cc: false });
      }
    }
  }

  #dispatch(bytes: Uint8Array): void {
    const { queues, members, queries } = this.#options;
    const body = bytes.subarray(1);
    /** Passes on a message that changed something, byte by byte as it came. */
    const passOn = (queue: TransmitLimitedQueue): void =>
      queue.queue({ message: Uint8Array.from(bytes) });
    switch (bytes[0]) {
      case serfMessageType.leave: {
        const { node, lTime, prune = false } = leaveIntent.decode(body);
        if (members.leaveIntent(node, lTime, prune)) passOn(queues.intents);
        break;
      }
      case serfMessageType.join: {
        const { node, lTime } = joinIntent.decode(body);
        if (members.joinIntent(node, lTime)) passOn(queues.intents);
        break;
      }
      case serfMessageType.userEvent:
        if (this.#options.takeEvent(userEvent.decode(body))) passOn(queues.events);
        break;
      case serfMessageType.query:
        if (queries.receive(body)) passOn(queues.queries);
        break;
      case serfMessageType.queryResponse:
        queries.receiveResponse(body);
        break;
      case serfMessageType.relay:
        this.#relay(body);
        break;
      default:
        this.#options.count('serf_messages_unknown');
    }
  }

  #relay(body: Uint8Array): void {
    const relayed = unwrapRelay(body);
    if (relayed === undefined || !this.#options.isMemberAddress(relayed.to)) {
      this.#options.count('relays_refused');
      return;
    }
    this.#options.count('relays');
    this.#options.send(relayed.to, Uint8Array.from(relayed.message));
  }
}
