// The dialling side of mutual TLS in a closed pool.

import { once } from 'node:events';
import { connect as connectTcp, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as connectTls, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { readAddress } from '../../support/address.ts';
import { handshakeFailure } from '../../support/handshake.ts';

/** For TCP, TLS and a first message from each side together. */
export const handshakeTimeoutMs = 10_000;

/** Runs the handshake on a connection, which is destroyed if that fails. */
export async function secure(
  socket: Duplex,
  tls: ConnectionOptions,
  protocol: string,
  signal: AbortSignal,
): Promise<TLSSocket> {
  try {
    const secured = connectTls({
      ...tls,
      socket,
      // Without gRPC's, a version that lacks the protocol would refuse in a way that looks like any failure.
      ALPNProtocols: [protocol, 'h2'],
      // The root identifies a site. A name in its certificate would prove less.
      checkServerIdentity: () => undefined,
    });
    secured.on('error', () => socket.destroy());
    await once(secured, 'secureConnect', { signal });
    return secured;
  } catch (error) {
    socket.destroy();
    signal.throwIfAborted();
    throw new Error(handshakeFailure(error), { cause: error });
  }
}

export async function answersDirectly(
  address: string,
  tls: ConnectionOptions,
  stop: AbortSignal,
): Promise<boolean> {
  const signal = withHandshakeTimeout(stop);
  const { host, port } = readAddress(address);
  let socket: Socket | undefined;
  try {
    socket = connectTcp({ host, port: Number(port) });
    await once(socket, 'connect', { signal });
    await secure(socket, tls, 'h2', signal);
    return true;
  } catch {
    return false;
  } finally {
    socket?.destroy();
  }
}

export function withHandshakeTimeout(
  signal?: AbortSignal,
  timeoutMs = handshakeTimeoutMs,
): AbortSignal {
  const timeout = new AbortController();
  const reason = new Error(`no answer within ${timeoutMs / 1_000} s`);
  setTimeout(() => timeout.abort(reason), timeoutMs).unref();
  return signal ? AbortSignal.any([signal, timeout.signal]) : timeout.signal;
}
