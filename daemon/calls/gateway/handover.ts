// Connects the gateway that has outlived its daemon with that of the next one. Node can only pass sockets to a child,
// so each daemon needs a gateway of its own. The new one takes the ports, and the old one finishes its calls.

import { createBirpc } from 'birpc';
import { once } from 'node:events';
import { existsSync, rmSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { CallTraffic } from '../../model/calls.ts';
import type { GatewaySettings } from './api.ts';
import { ignore } from './splice.ts';

export interface Predecessor {
  /** Frees the ports. */
  release(): Promise<void>;
  /** Ends the calls that the new daemon does not allow. */
  restrict(settings: GatewaySettings): Promise<void>;
  traffic(): Promise<readonly CallTraffic[]>;
}

const timeoutMs = 5_000;

/** Takes over from the gateway at `path`, if there is one. It ends with its last call, and requests then reject. */
export async function takeOver(path: string): Promise<Predecessor | undefined> {
  const socket = connect(path);
  try {
    await once(socket, 'connect');
    const predecessor = rpcOver(socket, {});
    await predecessor.release();
    return predecessor;
  } catch {
    socket.destroy();
    // A gateway that was killed leaves its socket behind.
    if (process.platform !== 'win32') rmSync(path, { force: true });
    return undefined;
  }
}

/** Waits at `path` for the next gateway, and calls `stop` when that has ended. */
export function offerHandover(path: string, own: Predecessor, stop: () => void): Server {
  const server = createServer((socket) =>
    rpcOver(socket, {
      ...own,
      release() {
        server.close();
        socket.on('close', stop);
        return own.release();
      },
    }),
  );
  // Without the socket, as on a full disk, calls still work, and end with the daemon.
  return server.on('error', ignore).listen(path);
}

/** Whether a gateway waits at `path`. Only a connection shows that of a named pipe. */
export async function isOffered(path: string): Promise<boolean> {
  const socket = connect(path);
  const isConnected = await once(socket, 'connect').then(
    () => true,
    () => false,
  );
  socket.destroy();
  return isConnected;
}

/** Whether a successor can find `server`. A socket goes with its data directory, but a named pipe is no file. */
export function isFindable(server: Server, path: string): boolean {
  return server.listening && (process.platform === 'win32' || existsSync(path));
}

function rpcOver(socket: Socket, own: Partial<Predecessor>): Predecessor {
  const rpc = createBirpc<Predecessor, Partial<Predecessor>>(own, {
    post: (line: string) => socket.write(`${line}\n`),
    on: (receive) => createInterface(socket).on('line', receive).on('error', ignore),
    serialize: JSON.stringify,
    deserialize: JSON.parse,
    timeout: timeoutMs,
  });
  socket.on('error', ignore).on('close', () => rpc.$close());
  return rpc;
}
