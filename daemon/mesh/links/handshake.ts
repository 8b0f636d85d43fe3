// Makes the connections of links: TCP, directly or through a proxy, then mutual TLS, then a Hello from each side.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect as connectTcp, type Socket } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import type { Hello, Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import { hostPort, plainAddress, readAddress } from '../../support/address.ts';
import { dial } from '../../support/dial.ts';
import { identifyCaller, type Caller } from '../trust/caller.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';
import { linkProtocol } from '../trust/link-service.ts';
import { encodeFrame, FrameSocket } from './frame-socket.ts';
import { handshakeTimeoutMs } from './limits.ts';
import type { MemberLink, Network } from './network.ts';

export interface Target {
  readonly site: string;
  /** `host:port` of the RPC of one of its syncers. */
  readonly address: string;
}

/** The member is of a version without links. */
export class OlderVersionError extends Error {
  override readonly name = 'OlderVersionError';
}

/** Connects to a member, and resumes our suspended link to that address if there is one. */
export async function dialLink(
  network: Network,
  pool: ClosedPool,
  { site, address }: Target,
  options: { readonly signal: AbortSignal; readonly preferProxy: boolean },
): Promise<MemberLink> {
  const signal = withTimeout(options.signal);
  const { socket, proxy } = await dial(address, { ...options, signal });
  const abort = (): void => void socket.destroy();
  signal.addEventListener('abort', abort);
  try {
    const secured = await secure(socket, pool, site, signal);
    if (secured.alpnProtocol !== linkProtocol) {
      throw new OlderVersionError('it runs a version without links');
    }
    const { root } = identifyCaller(pool, secured, Date.now());
    const frames = new FrameSocket(secured);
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
  { root, site, refused }: Caller,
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

/** Whether a syncer of the site answers at the address without a proxy. Never rejects. */
export async function answersDirectly(
  pool: ClosedPool,
  { site, address }: Target,
  stop: AbortSignal,
): Promise<boolean> {
  const signal = withTimeout(stop);
  const { host, port } = readAddress(address);
  let socket: Socket | undefined;
  try {
    socket = connectTcp({ host, port: Number(port) });
    await once(socket, 'connect', { signal });
    await secure(socket, pool, site, signal);
    return true;
  } catch {
    return false;
  } finally {
    socket?.destroy();
  }
}

async function secure(
  socket: Socket,
  pool: ClosedPool,
  site: string,
  signal: AbortSignal,
): Promise<TLSSocket> {
  const secured = connectTls({
    ...pool.tls(site),
    socket,
    // With only ours, an older version would refuse in a way that looks like any failure.
    ALPNProtocols: [linkProtocol, 'h2'],
    // Only the roots of the site are trusted.
    checkServerIdentity: () => undefined,
  });
  secured.on('error', () => socket.destroy());
  await once(secured, 'secureConnect', { signal });
  return secured;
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

function withTimeout(signal: AbortSignal): AbortSignal {
  const timeout = new AbortController();
  const reason = new Error(`no answer within ${handshakeTimeoutMs / 1_000} s`);
  setTimeout(() => timeout.abort(reason), handshakeTimeoutMs).unref();
  return AbortSignal.any([signal, timeout.signal]);
}
