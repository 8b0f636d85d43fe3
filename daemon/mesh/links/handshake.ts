// Makes the connections of links: a stream of the transport, then a Hello from each side.

import { randomBytes } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import type { Hello, Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import { hostPort, plainAddress } from '../../support/address.ts';
import { handshakeTimeoutMs } from '../transport/tls-client.ts';
import type { Connection } from '../transport/transport.ts';
import type { Identity } from '../transport/types.ts';
import { encodeFrame, FrameSocket } from './frame-socket.ts';
import type { MemberLink, Network } from './network.ts';

/** The ALPN name of a link. */
export const linkProtocol = 'syncer-link/1';

/** The member is of a version without links. */
export class OlderVersionError extends Error {
  override readonly name = 'OlderVersionError';
}

/** Makes a link on a connection that we have dialled, or resumes our suspended link to that address. */
export async function openLink(
  network: Network,
  address: string,
  { socket, peer: { site, root }, proxy }: Connection,
  signal: AbortSignal,
): Promise<MemberLink> {
  const abort = (): void => void socket.destroy();
  signal.addEventListener('abort', abort);
  try {
    if (socket.alpnProtocol !== linkProtocol) {
      throw new OlderVersionError('it runs a version without links');
    }
    const frames = new FrameSocket(socket);
    const old = network.links.find((one) => one.direction === 'out' && one.address === address);
    sendHello(frames, network.self, old);
    const hello = await frames.hello();
    signal.throwIfAborted();
    const peer = memberOf(hello, site, network.self);
    const isResumed = old?.id === hello.link;
    if (isResumed && old.link.state === 'closed') throw new Error('the link has ended meanwhile');
    if (!isResumed) old?.link.close('the other side has forgotten it');
    const facts = { id: hello.link, direction: 'out', peer, address, root, proxy } as const;
    const link = isResumed ? old : network.add(facts, hello.reachable);
    link.link.attach(frames, hello.received);
    return link;
  } catch (error) {
    socket.destroy();
    signal.throwIfAborted();
    throw error;
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

/** Answers a member that has dialled us. `isReachable` is asked about a new one. Rejects after having refused it. */
export async function acceptLink(
  network: Network,
  socket: TLSSocket,
  { root, site, refused }: Identity,
  isReachable: (member: Member) => Promise<boolean>,
): Promise<MemberLink> {
  const frames = new FrameSocket(socket);
  const address = hostPort(plainAddress(socket.remoteAddress ?? ''), socket.remotePort ?? 0);
  const timeout = setTimeout(() => socket.destroy(), handshakeTimeoutMs);
  try {
    if (site === undefined) throw new Error(refused);
    const hello = await frames.hello();
    const peer = memberOf(hello, site, network.self);
    const old = network.links.find(
      (one) => one.id === hello.link && one.root === root && one.direction === 'in',
    );
    const facts = { id: randomBytes(9).toString('base64url'), peer, address, root };
    const link = old ?? network.add({ ...facts, direction: 'in' }, await isReachable(peer));
    sendHello(frames, network.self, link);
    link.link.attach(frames, old === undefined ? 0 : hello.received);
    return link;
  } catch (error) {
    frames.end(error instanceof Error ? error.message : '');
    throw error;
  } finally {
    clearTimeout(timeout);
  }
}

function sendHello(frames: FrameSocket, member: Member, link: MemberLink | undefined): void {
  const { id = '', received = 0 } = link?.link ?? {};
  const hello = { member, link: id, received, reachable: link?.isReachable === true };
  frames.write(encodeFrame({ $case: 'hello', hello }));
}

/** Returns who has sent a Hello. Throws if its certificate is of another site. */
function memberOf({ member }: Hello, site: string, self: Member): Member {
  if (member?.site !== site) {
    throw new Error(`the certificate is of '${site}', not of '${member?.site ?? ''}'`);
  }
  if (member.id === self.id) throw new Error('this syncer has reached itself');
  return member;
}
