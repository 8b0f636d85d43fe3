// A Subscribe stream directly on TLS. An edge of a large pool has hundreds, and HTTP/2 and gRPC would double their memory.

import type { Duplex } from 'node:stream';
import type { Path } from '../../transport/types.ts';
import * as codec from '../frame-codec.ts';
import type { ExporterFrame, ImporterFrame, StreamEnd } from '../frames.ts';
import { isClean } from '../grpc-service.ts';
import type { ReplicationLimits } from '../limits.ts';
import { bind, closingMs, type BindingOptions } from '../stream-binding.ts';
import { MessagePipe } from './message-pipe.ts';

/** The ALPN name. */
export const subscribeProtocol = 'syncer-subscribe/1';

const closed = 'the peer closed the stream';
const lost = 'the connection was lost';

/** Runs an exporter session on a connection that we have accepted. */
export function serveFramed(
  socket: Duplex,
  { messageBytes }: ReplicationLimits,
  open: BindingOptions<ImporterFrame, ExporterFrame>['open'],
): void {
  const pipe = new MessagePipe(socket, messageBytes);
  const options = { open, encode: codec.encodeExporterFrame, decode: codec.decodeImporterFrame };
  const session = bind(pipe, options, (end) => {
    // The importer closes, so that the end of the tunnel cannot overtake the last messages.
    pipe.writeEnd(end);
    setTimeout(() => socket.destroy(), closingMs).unref();
  })?.session;
  if (session === undefined) return;
  const onLost = (): void => session.lost(lost);
  socket.on('end', onLost).on('close', onLost);
  pipe.on('end', (end) => session.lost(isClean(end) ? closed : lost));
  pipe.on('invalid', (reason) => session.abort({ code: 'protocol', reason }));
  session.start();
}

/** Runs an importer session on a connection of ours. Resolves with its end. */
export function subscribeFramed(
  socket: Duplex,
  path: Path,
  { messageBytes }: ReplicationLimits,
  open: BindingOptions<ExporterFrame, ImporterFrame>['open'],
): Promise<StreamEnd> {
  return new Promise((resolve) => {
    const pipe = new MessagePipe(socket, messageBytes);
    const options = { open, encode: codec.encodeImporterFrame, decode: codec.decodeExporterFrame };
    const session = bind(pipe, options, (end) => {
      pipe.writeEnd(end);
      socket.end();
      resolve(end);
    })?.session;
    if (session === undefined) return;
    const onLost = (): void => session.lost(path.failure?.() ?? lost);
    socket.on('end', onLost).on('close', onLost);
    pipe.on('end', (end) => (isClean(end) ? session.lost(closed) : session.abort(end)));
    pipe.on('invalid', (reason) => session.abort({ code: 'protocol', reason }));
    const { superseded } = path;
    superseded?.addEventListener('abort', () => session.lost(String(superseded.reason)));
    session.start();
    if (socket.destroyed) onLost();
  });
}
