// Streams with other sites inside the stream with the site that mirrors them. Their sessions work as with a connection
// of their own.

import type { Buffer } from 'node:buffer';
import { EventEmitter } from 'node:events';
import type { MirroredPart, StreamEnd } from './frames.ts';
import { bind } from './stream-binding.ts';
import type { BindingOptions, OpenedSession, Pipe, Port } from './stream-binding.ts';

export interface MirroredStreamsOptions<In, Out> {
  readonly encode: (frame: Out) => Buffer;
  readonly decode: (bytes: Uint8Array) => In;
  /** Sends a part of a stream to the other side. Returns false if the transport is full. */
  readonly send: (part: MirroredPart) => boolean;
  /** Opens the session of a stream that the other side has begun with this frame, or returns why not. */
  readonly accept?: (first: In, port: Port<Out>) => OpenedSession<In> | StreamEnd;
}

/** The transport of one stream. */
class Part extends EventEmitter implements Pipe {
  readonly write: (bytes: Buffer) => boolean;
  /** Set once there is a session. */
  opened: OpenedSession<unknown> | undefined;

  constructor(write: (bytes: Buffer) => boolean) {
    super();
    this.write = write;
  }
}

export class MirroredStreams<In, Out> {
  readonly #options: MirroredStreamsOptions<In, Out>;
  readonly #parts = new Map<number, Part>();
  /** Number of the newest stream. Late frames of an ended one must not begin it again. */
  #newest = 0;

  constructor(options: MirroredStreamsOptions<In, Out>) {
    this.#options = options;
  }

  /** Begins a stream. Resolves with its end. */
  run(open: BindingOptions<In, Out>['open']): Promise<StreamEnd> {
    return new Promise((resolve) => this.#begin(this.#newest + 1, open, resolve));
  }

  receive({ stream, content }: MirroredPart): void {
    const { accept, decode } = this.#options;
    if ('code' in content) {
      this.#parts.get(stream)?.opened?.session.abort(content);
      return;
    }
    if (accept !== undefined && stream > this.#newest) {
      this.#begin(
        stream,
        (port) => accept(decode(content), port),
        () => undefined,
      );
    }
    this.#parts.get(stream)?.emit('data', content);
  }

  /** The transport accepts frames again. */
  drained(): void {
    for (const part of [...this.#parts.values()]) part.emit('drain');
  }

  /** The site at the other end was heard, and hears the others. */
  renew(): void {
    for (const { opened } of [...this.#parts.values()]) opened?.session.renew?.();
  }

  /** The stream that contains these has ended. */
  close(reason: string): void {
    for (const { opened } of [...this.#parts.values()]) opened?.session.lost(reason);
  }

  #begin(
    stream: number,
    open: BindingOptions<In, Out>['open'],
    ended: (end: StreamEnd) => void,
  ): void {
    const { encode, decode, send } = this.#options;
    const part = new Part((bytes) => send({ type: 'mirrored', stream, content: bytes }));
    this.#newest = stream;
    this.#parts.set(stream, part);
    part.opened = bind(part, { open, encode, decode }, (end) => {
      this.#parts.delete(stream);
      send({ type: 'mirrored', stream, content: end });
      ended(end);
    });
    part.opened?.session.start();
  }
}
