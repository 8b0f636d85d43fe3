// Relays a second copy of an answer over another member, for connections that lose one direction
// (serf.md §8 "relay").

import { randomInt, type Random } from '../../../support/random.ts';
import { socketAddress } from '../memberlist/node.ts';
import type { Address } from '../transport/transport.ts';
import { MsgpackReader } from '../wire/msgpack.ts';
import type { Member } from './members.ts';
import { relayHeader, serfMessageType, type Query } from './messages.ts';

/** The serf protocol from which members support relays. */
const relayProtocol = 5;
/** More copies would be of no use. */
const maxRelayFactor = 10;

/**
 * Returns up to `factor` random members that can relay, or none if the pool has fewer than `factor`
 * + 1 members, as in serf.
 */
export function relayTargets(
  pool: { readonly self: string; readonly random: Random; members(): Iterable<Member> },
  factor: number,
): readonly Member[] {
  const wanted = Math.min(factor, maxRelayFactor);
  if (wanted === 0) return [];
  const members = [...pool.members()];
  if (members.length < wanted + 1) return [];
  const able = members.filter(
    ({ name, status, versions }) =>
      name !== pool.self && status === 'alive' && versions.dMax >= relayProtocol,
  );
  const chosen: Member[] = [];
  while (chosen.length < wanted && able.length > 0) {
    chosen.push(...able.splice(randomInt(pool.random, able.length), 1));
  }
  return chosen;
}

/** Returns a response behind the address of the member that asked. */
export function wrapForRelay(question: Query, response: Uint8Array): Uint8Array {
  const header = relayHeader.encode({
    destAddr: { ip: question.addr, port: question.port, zone: '' },
    ...(question.sourceNode === undefined ? {} : { destName: question.sourceNode }),
  });
  return Buffer.concat([header, response]);
}

/**
 * Returns the message of a relay and its destination, or `undefined` if it must not be relayed.
 * Throws `WireError`.
 */
export function unwrapRelay(body: Uint8Array): { to: Address; message: Uint8Array } | undefined {
  const reader = new MsgpackReader(body);
  const { destAddr } = relayHeader.read(reader);
  const message = body.subarray(reader.offset);
  const { ip, port } = destAddr;
  if ((ip.length !== 4 && ip.length !== 16) || port === 0 || port > 0xffff) return undefined;
  // Only answers are relayed, so that we cannot be abused to send anything else.
  if (message[0] !== serfMessageType.queryResponse) return undefined;
  return { to: socketAddress({ addr: ip, port }), message };
}
