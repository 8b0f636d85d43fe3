// A TCP proxy that can cut off its clients from a server, while the server keeps running. A restart would lose its
// data.

import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { freePort } from '../../support/free-port.ts';

export interface CutLine {
  readonly port: number;
  /** Closes all connections and refuses new ones until `mend`. */
  cut(): Promise<void>;
  mend(): Promise<void>;
  /** Forwards nothing until `release`. Connections stay open, and new ones are accepted. */
  hold(): void;
  release(): void;
  close(): Promise<void>;
}

/** Starts a proxy for `targetPort` on this machine. */
export async function layLine(
  targetPort: number,
  host = '127.0.0.1',
  targetHost = '127.0.0.1',
  ownPort?: number,
): Promise<CutLine> {
  const sockets = new Set<Socket>();
  let held = false;
  const server = createServer((near) => {
    const far = connect(targetPort, targetHost);
    for (const [socket, other] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(socket);
      socket.on('error', () => other.destroy());
      socket.on('close', () => {
        sockets.delete(socket);
        other.destroy();
      });
    }
    near.pipe(far).pipe(near);
    if (held) for (const socket of [near, far]) socket.pause();
  });
  const listen = async (port: number): Promise<number> => {
    server.listen(port, host);
    await once(server, 'listening');
    const address = server.address();
    return typeof address === 'object' && address !== null ? address.port : 0;
  };
  // Not port 0: the system could give that to another program while the line is cut.
  const port = await listen(ownPort ?? (await freePort(host)));
  const cut = async (): Promise<void> => {
    if (!server.listening) return;
    const closed = once(server, 'close');
    server.close();
    for (const socket of sockets) socket.resetAndDestroy();
    await closed;
  };
  return {
    port,
    cut,
    async mend() {
      await listen(port);
    },
    hold() {
      held = true;
      for (const socket of sockets) socket.pause();
    },
    release() {
      held = false;
      for (const socket of sockets) socket.resume();
    },
    close: cut,
  };
}
