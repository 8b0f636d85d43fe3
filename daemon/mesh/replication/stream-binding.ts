// Connects a session with a gRPC call or another pipe. Converts frames, and passes on the end of either.

import { status } from '@grpc/grpc-js';
import type { ClientDuplexStream, ServerDuplexStream } from '@grpc/grpc-js';
import type { Buffer } from 'node:buffer';
import type { Path } from '../transport/types.ts';
import type { StreamEnd } from './frames.ts';
import { endStatus, isClean, statusEnd } from './grpc-service.ts';
import type { StreamFigures } from './stream-figures.ts';

/** The common functions of both kinds of session. */
interface Session<In> {
  start(): void;
  receive(frame: In): void;
  abort(end: StreamEnd): void;
  lost(reason: string): void;
  drained?(): void;
  renew?(): void;
}

export interface Port<Out> {
  send(frame: Out): boolean;
  end(end: StreamEnd): void;
}

export interface OpenedSession<In> {
  readonly session: Session<In>;
  readonly figures: StreamFigures;
}

export interface BindingOptions<In, Out> {
  /** Opens the session, or returns why not. */
  open(port: Port<Out>): OpenedSession<In> | StreamEnd;
  encode(frame: Out): Buffer;
  decode(bytes: Uint8Array): In;
}

type Bytes = Buffer;

/** What a session needs of its transport. */
export interface Pipe {
  /** Returns false if it is full. Then it emits `drain` later. */
  write(bytes: Bytes): boolean;
  on(event: 'data', listener: (bytes: Bytes) => void): unknown;
  on(event: 'drain', listener: () => void): unknown;
}

/** How long the other side has to close a call that we have closed. */
export const closingMs = 1_000;

/** How a transport tells its session that the stream is over. */
interface Ends {
  /** The peer has closed it without an error. */
  readonly closed: () => void;
  readonly lost: (reason?: string) => void;
  readonly failed: (end: StreamEnd) => void;
}

interface EndHandling {
  /** Only for a stream that we have opened. */
  readonly path?: Path | undefined;
  /** Called once, when the session has ended or was refused. */
  readonly close: (end: StreamEnd) => void;
  readonly watch: (ends: Ends) => void;
}

/** Runs a session until it, its transport or its path ends. */
export function runSession<In, Out>(
  pipe: Pipe,
  options: BindingOptions<In, Out>,
  { path, close, watch }: EndHandling,
): void {
  const session = bind(pipe, options, close)?.session;
  if (session === undefined) return;
  const superseded = path?.superseded;
  superseded?.addEventListener('abort', () => session.lost(String(superseded.reason)));
  session.start();
  watch({
    closed: () => session.lost('the peer closed the stream'),
    lost: (reason = 'the connection was lost') => session.lost(path?.failure?.() ?? reason),
    failed: (end) => session.abort(end),
  });
}

/** Runs a session on a call that the server has accepted. */
export function serveCall<In, Out>(
  call: ServerDuplexStream<Bytes, Bytes>,
  options: BindingOptions<In, Out>,
): void {
  runSession(call, options, {
    close: (end) => (isClean(end) ? call.end() : call.emit('error', endStatus(end))),
    watch({ closed, lost }) {
      call.on('end', closed);
      call.on('cancelled', () => lost());
      call.on('error', (error: Error) => lost(error.message));
    },
  });
}

/** Runs a session on a call of ours. Resolves with its end. */
export function runCall<In, Out>(
  call: ClientDuplexStream<Bytes, Bytes>,
  options: BindingOptions<In, Out>,
  path?: Path,
): Promise<StreamEnd> {
  const { promise, resolve } = Promise.withResolvers<StreamEnd>();
  call.on('error', () => undefined);
  runSession(call, options, {
    path,
    close(end) {
      if (isClean(end)) {
        // Let written frames reach the peer, in particular a goodbye.
        call.end();
        setTimeout(() => call.cancel(), closingMs).unref();
      } else {
        call.cancel();
      }
      resolve(end);
    },
    watch({ closed, lost, failed }) {
      call.on('status', (result) => {
        // Earlier frames may not have reached the 'data' event yet.
        setImmediate(() => {
          if (path?.failure?.() !== undefined) lost();
          else if (result.code === status.OK) closed();
          else failed(statusEnd(result));
        });
      });
    },
  });
  return promise;
}

/** Connects a session with its transport. `close` is called once when the session has ended. */
export function bind<In, Out>(
  call: Pipe,
  options: BindingOptions<In, Out>,
  close: (end: StreamEnd) => void,
): OpenedSession<In> | undefined {
  let isOver = false;
  const opened = options.open({
    send(frame) {
      if (isOver) return false;
      const bytes = options.encode(frame);
      if ('session' in opened) opened.figures.bytesOut += bytes.length;
      return call.write(bytes);
    },
    end(end) {
      if (isOver) return;
      isOver = true;
      close(end);
    },
  });
  if (!('session' in opened)) {
    isOver = true;
    close(opened);
    return undefined;
  }
  const { session } = opened;
  call.on('data', (bytes: Bytes) => {
    if (isOver) return;
    opened.figures.bytesIn += bytes.length;
    let frame: In;
    try {
      frame = options.decode(bytes);
    } catch (error) {
      session.abort({ code: 'protocol', reason: error instanceof Error ? error.message : '' });
      return;
    }
    session.receive(frame);
  });
  call.on('drain', () => session.drained?.());
  return opened;
}
