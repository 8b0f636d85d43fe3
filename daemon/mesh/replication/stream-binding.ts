// Connects a session with a gRPC call. Converts frames, and passes on the end of either.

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

/** Runs a session on a call that the server has accepted. */
export function serveCall<In, Out>(
  call: ServerDuplexStream<Bytes, Bytes>,
  options: BindingOptions<In, Out>,
): void {
  const bound = bind(call, options, (end) => {
    if (isClean(end)) call.end();
    else call.emit('error', endStatus(end));
  });
  if (bound === undefined) return;
  call.on('end', () => bound.session.lost('the peer closed the stream'));
  call.on('cancelled', () => bound.session.lost('the connection was lost'));
  call.on('error', (error: Error) => bound.session.lost(error.message));
  bound.session.start();
}

/** Runs a session on a call of ours. Resolves with its end. */
export function runCall<In, Out>(
  call: ClientDuplexStream<Bytes, Bytes>,
  options: BindingOptions<In, Out>,
  path?: Path,
): Promise<StreamEnd> {
  return new Promise((resolve) => {
    const bound = bind(call, options, (end) => {
      if (isClean(end)) {
        // Let written frames reach the peer, in particular a goodbye.
        call.end();
        setTimeout(() => call.cancel(), closingMs).unref();
      } else {
        call.cancel();
      }
      resolve(end);
    });
    call.on('error', () => undefined);
    if (bound === undefined) return;
    call.on('status', (result) => {
      // Earlier frames may not have reached the 'data' event yet.
      setImmediate(() => {
        const failure = path?.failure?.();
        if (failure !== undefined) bound.session.lost(failure);
        else if (result.code === status.OK) bound.session.lost('the peer closed the stream');
        else bound.session.abort(statusEnd(result));
      });
    });
    const superseded = path?.superseded;
    superseded?.addEventListener('abort', () => bound.session.lost(String(superseded.reason)));
    bound.session.start();
  });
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
