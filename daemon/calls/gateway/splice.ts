// Copies the bytes of a call. An end arrives as an end, and any failure as a reset, so that a cut answer never looks whole.

import type { Http2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { finished } from 'node:stream/promises';
import { wasReset } from './socket-handle.ts';
import type { Counter } from './traffic.ts';
import type { Turns } from './turns.ts';

/** For consumers and instances. Without keep-alive, a machine that was switched off would hold its calls for good. */
export const socketOptions = {
  allowHalfOpen: true,
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: 60_000,
} as const;

/** Without an error, HTTP/2 would report a clean end. */
export const aborted = new Error('the call was aborted');

export function ignore(): void {
  // The `close` that follows each error is handled instead.
}

/** Connects the socket of a consumer or an instance with its stream. `session` is told of the data. */
export function splice(
  socket: Socket,
  stream: Http2Stream,
  counter: Counter,
  session: { readonly turns: Turns; sent(): void; received(bytes: number): void },
): void {
  const sent = (bytes: number): void => {
    counter.sentBytes += bytes;
    session.sent();
  };
  copy(socket, stream, sent, session.turns);
  copy(stream, socket, (bytes) => {
    counter.receivedBytes += bytes;
    session.received(bytes);
  });
  socket.on('end', () => (wasReset(socket) ? stream.destroy(aborted) : stream.end()));
  stream.on('end', () => {
    // Node also emits it for a stream that was reset, or whose session was lost.
    if (!stream.destroyed && !stream.aborted && stream.rstCode === 0) socket.end();
  });
  socket.on('close', () => {
    if (!socket.readableEnded || !socket.writableFinished) stream.destroy(aborted);
  });
  stream.on('close', () => {
    if (!socket.readableEnded || !socket.writableEnded) reset(socket);
  });
}

/** Copies the TLS records of two other gateways until one of them is gone. */
export async function relay(from: Duplex, onward: Duplex, counter: Counter): Promise<void> {
  counter.open++;
  copy(from, onward, (bytes) => (counter.receivedBytes += bytes));
  copy(onward, from, (bytes) => (counter.sentBytes += bytes));
  const passEnd = (one: Duplex, other: Duplex): Promise<unknown> =>
    finished(one, { writable: false }).then(
      () => other.end(() => other.destroy()),
      () => other.destroy(),
    );
  await Promise.all([passEnd(from, onward), passEnd(onward, from)]);
  counter.open--;
}

export function reset(socket: Socket): void {
  // libuv refuses a reset while it sends the FIN, and would leave the descriptor open.
  const isEnding = socket.writableEnded && socket.writableLength === 0 && !socket.writableFinished;
  if (socket.pending || isEnding) socket.destroy();
  else socket.resetAndDestroy();
}

function copy(from: Duplex, to: Duplex, count: (bytes: number) => unknown, turns?: Turns): void {
  from.on('data', (chunk: Buffer) => {
    count(chunk.length);
    if (!to.write(chunk)) from.pause();
  });
  to.on('drain', () => (turns ? turns.wait(() => from.resume()) : from.resume()));
  from.resume();
}
