// Sends requests to a daemon on this machine: gRPC on Node's own HTTP/2, because a command starts faster without grpc-js.

import type { ClientHttp2Session } from 'node:http2';
import { errorMessage } from '../error-message.ts';
import { SyncerError } from '../errors.ts';
import type { ControlAddress } from './address.ts';
import { callerMetadata } from './caller.ts';
import { transportOver, type Exchange } from './frame-transport.ts';
import { operatorEndpoint, type Endpoint } from './operator-access.ts';
import { isDenial, probeControl } from './probe.ts';
import type { Transport } from './transport.ts';
import { trailersFrame } from './web-frames.ts';

/** Rejects with `control.not-running` or `control.refused`. A request after a lost connection opens a new one. */
export async function localTransport(target: ControlAddress): Promise<Transport> {
  const endpoint = await probeEndpoint(target);
  const address = target.path;
  let session: ClientHttp2Session | undefined;
  let isClosed = false;
  let requests = 0;

  const exchange: Exchange = async function* (path, body, caller, signal) {
    if (isClosed) throw new SyncerError('control.not-running', { address });
    if (session === undefined || session.closed || session.destroyed) session = open(endpoint);
    const headers = {
      ...callerMetadata(caller).toHttp2Headers(),
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
    };
    const stream = session.request(headers, { signal });
    // An answer without messages has its status among the headers.
    let result: Record<string, unknown> = {};
    const keep = (all: typeof result): void => void (result = all);
    stream.on('response', keep).on('trailers', keep);
    // `signal` may abort after the last answer, when nobody reads the stream any more.
    stream.on('error', () => undefined);
    if (requests++ === 0) session.ref();
    try {
      yield* stream.end(body);
    } catch (error) {
      // The daemon resets a request that it refuses before it has read it all.
      if (!('grpc-status' in result)) throw error;
    } finally {
      if (--requests === 0) session.unref();
    }
    if ('grpc-status' in result) yield trailersFrame(result);
  };

  return transportOver(address, exchange, {
    whenBroken(error) {
      const cause = (error instanceof Error ? error.cause : undefined) ?? error;
      const code = isDenial(cause) ? 'control.refused' : 'control.not-running';
      return new SyncerError(code, { address, detail: errorMessage(cause) }, error);
    },
    close() {
      isClosed = true;
      session?.close();
    },
  });
}

function open(endpoint: Endpoint): ClientHttp2Session {
  // Loaded here, because TLS reads its certificates at once, which a command with `--url` may not need.
  const http2 = process.getBuiltinModule('node:http2');
  const createConnection = () =>
    'port' in endpoint
      ? process.getBuiltinModule('node:tls').connect({ ...endpoint, ALPNProtocols: ['h2'] })
      : process.getBuiltinModule('node:net').connect(endpoint.path);
  // With Node's 10 MB, a large request would make the next one fail.
  const session = http2.connect('http://localhost', { createConnection, maxSessionMemory: 1_000 });
  // The requests fail with the same error.
  return session.on('error', () => undefined);
}

/** Probes first, because the system's own error is clearer than that of a failed HTTP/2 session. */
async function probeEndpoint(address: ControlAddress): Promise<Endpoint> {
  const forOperators = address.operators && (await operatorEndpoint(address.operators));
  if (forOperators !== undefined) return forOperators;
  const { outcome, path } = await probeControl(address);
  if (outcome === 'denied') throw new SyncerError('control.refused', { address: path });
  if (outcome === 'absent') throw new SyncerError('control.not-running', { address: path });
  return { path };
}
