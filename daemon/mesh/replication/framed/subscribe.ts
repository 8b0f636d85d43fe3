// A Subscribe stream directly on TLS. An edge of a large pool has hundreds, and HTTP/2 and gRPC would double their memory.

import type { Duplex } from 'node:stream';
import type { Path } from '../../transport/types.ts';
import * as codec from '../frame-codec.ts';
import type { ExporterFrame, ImporterFrame, StreamEnd } from '../frames.ts';
import { isClean } from '../grpc-service.ts';
import type { ReplicationLimits } from '../limits.ts';
import { closingMs, runSession, type BindingOptions } from '../stream-binding.ts';
import { MessagePipe } from './message-pipe.ts';

/** The ALPN name. */
export const subscribeProtocol = 'syncer-subscribe/1';

/** Runs an exporter session on a connection that we have accepted. */
export function serveFramed(
  socket: Duplex,
  { messageBytes }: ReplicationLimits,
  open: BindingOptions<ImporterFrame, ExporterFrame>['open'],
): void {
  const pipe = new MessagePipe(socket, messageBytes);
  const options = { open, encode: codec.encodeExporterFrame, decode: codec.decodeImporterFrame };
  runSession(pipe, options, {
    close(end) {
      // The importer closes, so that the end of the tunnel cannot overtake the last messages.
      pipe.writeEnd(end);
      setTimeout(() => socket.destroy(), closingMs).unref();
    },
    watch({ closed, lost, failed }) {
      pipe.on('end', (end) => (isClean(end) ? closed() : lost()));
      pipe.on('lost', lost).on('invalid', (reason) => failed({ code: 'protocol', reason }));
    },
  });
}

/** Runs an importer session on a connection of ours. Resolves with its end. */
export function subscribeFramed(
  socket: Duplex,
  path: Path,
  { messageBytes }: ReplicationLimits,
  open: BindingOptions<ExporterFrame, ImporterFrame>['open'],
): Promise<StreamEnd> {
  const { promise, resolve } = Promise.withResolvers<StreamEnd>();
  const pipe = new MessagePipe(socket, messageBytes);
  const options = { open, encode: codec.encodeImporterFrame, decode: codec.decodeExporterFrame };
  runSession(pipe, options, {
    path,
    close(end) {
      pipe.writeEnd(end);
      socket.end();
      resolve(end);
    },
    watch({ closed, lost, failed }) {
      pipe.on('end', (end) => (isClean(end) ? closed() : failed(end)));
      pipe.on('lost', lost).on('invalid', (reason) => failed({ code: 'protocol', reason }));
      if (socket.destroyed) lost();
    },
  });
  return promise;
}
