// Gives a stream a local address, because grpc-js can only dial and cannot use a given socket.

import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';

export interface LocalForward {
  /** `127.0.0.1:port`. */
  readonly address: string;
  /** Stops listening, and destroys the connection and the stream. */
  close(): void;
}

/** Listens for exactly one connection, and joins it to `stream`. A client fails at once if `stream` has ended. */
export async function forwardLocally(stream: Duplex): Promise<LocalForward> {
  let client: Socket | undefined;
  const server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => {
    server.close();
    if (client !== undefined || stream.destroyed || stream.readableEnded) {
      socket.destroy();
      if (client === undefined) stream.destroy();
      return;
    }
    client = socket;
    forward(socket, stream);
    forward(stream, socket);
  });
  const close = (): void => {
    server.close();
    client?.destroy();
    stream.destroy();
  };
  // An error is followed by `close`, which `forward` passes on.
  stream.on('error', () => undefined);
  try {
    await once(server.listen(0, '127.0.0.1'), 'listening');
  } catch (error) {
    close();
    throw error;
  }
  server.on('error', close);
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, close };
}

/** Pipes one direction. When `from` has closed, `to` is closed too: at once after an error, or else once flushed. */
function forward(from: Duplex, to: Duplex): void {
  from.pipe(to);
  from.on('error', () => to.destroy());
  from.once('close', () => {
    // Closing a socket with unread data resets it, which drops what it has not sent yet.
    to.unpipe(from).resume();
    if (to.writableFinished) to.destroy();
    else to.end(() => to.destroy());
  });
}
