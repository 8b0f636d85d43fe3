// Outgoing datagrams. Queued messages fill the free space of every datagram that is sent (serf.md
// §7).

import type { Address, Transport } from '../transport/transport.ts';
import { compoundHeaderOverhead, compoundPartOverhead, encodeCompounds } from '../wire/compound.ts';
import { sealDatagram, type Envelope } from '../wire/datagram.ts';
import { encryptOverhead } from '../wire/encrypt.ts';
import { messageType } from '../wire/messages.ts';
import type { TransmitLimitedQueue } from './broadcast-queue.ts';
import type { MemberlistConfig } from './config.ts';
import type { Counters } from './counters.ts';
import type { Delegate } from './delegate.ts';
import { socketAddress, type Node } from './node.ts';

/** The type byte before each message of the layer above. */
const userMessageOverhead = 1;
/** Nodes with this protocol version or a later one check the checksum of datagrams (serf.md §2). */
const checksumProtocol = 5;

export interface PacketsOptions {
  readonly config: MemberlistConfig;
  readonly envelope: () => Envelope;
  readonly transport: Transport;
  readonly broadcasts: TransmitLimitedQueue;
  readonly delegate: Delegate | undefined;
  readonly counters: Counters;
}

export class Packets {
  readonly #options: PacketsOptions;

  constructor(options: PacketsOptions) {
    this.#options = options;
  }

  /** Sends one message alone, with a checksum if the target is known to check it. */
  send(to: Address, message: Uint8Array, target?: Node): void {
    const { transport, envelope, counters } = this.#options;
    const withChecksum = target !== undefined && target.versions.pMax >= checksumProtocol;
    const bytes = sealDatagram(message, envelope(), withChecksum);
    counters.add('datagramsSent');
    counters.add('datagramBytesSent', bytes.length);
    transport.send(to, bytes);
  }

  /** Sends a message together with as many queued ones as fit. */
  sendWithGossip(to: Address, message: Uint8Array): void {
    const limit = this.#room() - message.length - compoundPartOverhead;
    const queued = limit > 0 ? this.#queued(limit) : [];
    for (const packet of encodeCompounds([message, ...queued])) this.send(to, packet);
  }

  /**
   * Sends messages that were never sent, in one packet to each target. Returns false if there are
   * none.
   */
  sendUnsent(targets: readonly Node[]): boolean {
    const { broadcasts, delegate } = this.#options;
    const unsent = this.#fill(this.#room(), {
      own: (overhead, limit) => broadcasts.takeUnsent(overhead, limit),
      above: (overhead, limit) => delegate?.takeUnsent(overhead, limit) ?? [],
    });
    for (const packet of encodeCompounds(unsent)) {
      for (const target of targets) this.send(socketAddress(target), packet, target);
    }
    return unsent.length > 0;
  }

  /** Sends queued messages. Returns false if there are none. */
  sendGossip(target: Node): boolean {
    const queued = this.#queued(this.#room());
    const to = socketAddress(target);
    for (const packet of encodeCompounds(queued)) this.send(to, packet, target);
    return queued.length > 0;
  }

  /** Returns how many bytes of messages fit into one datagram. */
  #room(): number {
    const { config, envelope } = this.#options;
    const { keys, encryptOutgoing, label } = envelope();
    const encryption = keys.length > 0 && encryptOutgoing ? encryptOverhead : 0;
    const labelOverhead = label.length === 0 ? 0 : 2 + label.length;
    return config.udpBufferSize - compoundHeaderOverhead - encryption - labelOverhead;
  }

  #queued(limit: number): Uint8Array[] {
    const { broadcasts, delegate } = this.#options;
    return this.#fill(limit, {
      own: (overhead, room) => broadcasts.getBroadcasts(overhead, room),
      above: (overhead, room) => delegate?.getBroadcasts(overhead, room) ?? [],
    });
  }

  /** Returns messages for one packet: our own first, then those of the layer above. */
  #fill(limit: number, from: { readonly own: Source; readonly above: Source }): Uint8Array[] {
    const messages = from.own(compoundPartOverhead, limit);
    const used = messages.reduce((sum, { length }) => sum + length + compoundPartOverhead, 0);
    const overhead = compoundPartOverhead + userMessageOverhead;
    if (limit - used <= overhead) return messages;
    for (const body of from.above(overhead, limit - used)) messages.push(userMessage(body));
    return messages;
  }
}

/**
 * Returns messages that each cost their length + `overhead`, and all together at most `limit`
 * bytes.
 */
type Source = (overhead: number, limit: number) => Uint8Array[];

/** Returns a message of the layer above with memberlist's type byte. */
export function userMessage(body: Uint8Array): Uint8Array {
  return Buffer.concat([Uint8Array.of(messageType.user), body]);
}
