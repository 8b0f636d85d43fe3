// Opens a TCP port of the daemon.

import { createSocket } from 'node:dgram';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { hostPort } from './address.ts';
import { listenError } from './listen-error.ts';

/**
 * Connections that may wait to be accepted. The system drops further ones, whoever they come from, and their callers
 * try again only after seconds. So this is the most that Linux allows by default, instead of Node's 511.
 */
export const backlog = 4_096;

/** Starts to listen, and returns the bound address. Errors name `key`, the flag that set the address. */
export function listenOn(
  server: Server,
  { host, port }: { readonly host: string; readonly port: number },
  key: string,
): Promise<AddressInfo> {
  return new Promise((resolve, reject) => {
    server.once('error', (error) => reject(listenError(error, hostPort(host, port), key)));
    // Without a host, Node takes `::` too, but falls back to IPv4 on a machine without IPv6.
    const place = host === '::' ? { port } : { host, port };
    server.listen({ ...place, backlog }, () => resolve(server.address() as AddressInfo));
  });
}

/** Listens for a moment. Rejects like `listenOn`. */
export async function tryListening(
  at: { readonly host: string; readonly port: number },
  key: string,
  withUdp: boolean,
): Promise<void> {
  const server = createServer();
  const socket = createSocket(at.host.includes(':') ? 'udp6' : 'udp4');
  try {
    await listenOn(server, at, key);
    if (!withUdp) return;
    await new Promise<void>((resolve, reject) => {
      socket.once('error', (error) => reject(listenError(error, hostPort(at.host, at.port), key)));
      socket.bind(at.port, at.host, resolve);
    });
  } finally {
    server.close();
    socket.close();
  }
}
