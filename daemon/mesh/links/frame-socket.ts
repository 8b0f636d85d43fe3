// Reads and writes the frames of a link on one connection.

import { BinaryWriter } from '@bufbuild/protobuf/wire';
import { Buffer } from 'node:buffer';
import type { Duplex } from 'node:stream';
import { errorMessage } from '../../../proto/error-message.ts';
import { Frame } from '../../../proto/gen/syncer/link/v1/link.ts';
import type { Hello } from '../../../proto/gen/syncer/link/v1/link.ts';
import { maxFrameBytes } from './limits.ts';

export type Content = NonNullable<Frame['content']>;

export interface FrameHandlers {
  frame(frame: Frame, bytes: number): void;
  /** Called for all bytes, also those of an incomplete frame. */
  heard?(): void;
  drained?(): void;
  /** `isClean` if the other side has closed the connection in order. */
  closed(reason: string, isClean: boolean): void;
}

/** How long the last frames have to leave. */
const lingerMs = 2_000;
const cleanClose = 'the connection was closed';

/** Returns a frame with its length before it. */
export function encodeFrame(content: Content, tunnel = 0, received = 0): Uint8Array {
  return Frame.encode({ content, tunnel, received }, new BinaryWriter().fork()).join().finish();
}

export class FrameSocket {
  readonly #socket: Duplex;
  #chunks: Buffer[] = [];
  #buffered = 0;
  /** How many bytes must be buffered before the next frame can be complete. */
  #needed = 1;
  #handlers: FrameHandlers | undefined;
  #closedFor: string | undefined;

  constructor(socket: Duplex) {
    this.#socket = socket;
    socket.pause();
    socket.on('data', (chunk: Buffer) => {
      this.#chunks.push(chunk);
      this.#buffered += chunk.length;
      this.#handlers?.heard?.();
      this.#read();
    });
    socket.on('drain', () => this.#handlers?.drained?.());
    socket.on('error', (error) => this.#close(error.message));
    socket.on('close', () => this.#close(cleanClose));
  }

  get isFull(): boolean {
    return this.#socket.writableNeedDrain;
  }

  /** Passes on what arrives, beginning with what has arrived since the Hello. */
  handle(handlers: FrameHandlers): void {
    this.#handlers = handlers;
    this.#read();
    if (this.#closedFor === undefined) this.#socket.resume();
    else this.#close(this.#closedFor);
  }

  /** Returns the first frame. Rejects if it is no Hello. Later frames wait for `handle`. */
  hello(): Promise<Hello> {
    return new Promise((resolve, reject) => {
      this.handle({
        frame: ({ content }) => {
          this.#handlers = undefined;
          this.#socket.pause();
          if (content?.$case === 'hello') resolve(content.hello);
          else reject(new Error(content?.$case === 'goodbye' ? content.goodbye : 'no Hello'));
        },
        closed: (reason) => reject(new Error(reason)),
      });
    });
  }

  write(frame: Uint8Array): void {
    // The frames of one turn share a TLS record and a packet.
    if (this.#socket.writableCorked === 0) {
      this.#socket.cork();
      process.nextTick(() => this.#socket.uncork());
    }
    this.#socket.write(frame);
  }

  /** Says goodbye, and closes once that has left. No handler is called any more. */
  end(reason: string): void {
    this.#handlers = undefined;
    // Closing with unread bytes would reset the connection, and discard the goodbye.
    this.#socket.removeAllListeners('data').resume();
    this.#socket.end(encodeFrame({ $case: 'goodbye', goodbye: reason }));
    setTimeout(() => this.#socket.destroy(), lingerMs).unref();
  }

  /** No handler is called any more. */
  destroy(): void {
    this.#handlers = undefined;
    this.#socket.destroy();
  }

  #read(): void {
    while (this.#handlers !== undefined && this.#buffered >= this.#needed) {
      const [first] = this.#chunks;
      const bytes = this.#chunks.length === 1 && first ? first : Buffer.concat(this.#chunks);
      this.#chunks = [bytes];
      let frame: Frame;
      try {
        const { start, end } = boundsOf(bytes);
        this.#needed = end;
        if (bytes.length < end) return;
        frame = Frame.decode(bytes.subarray(start, end));
      } catch (error) {
        this.#close(`an invalid frame: ${errorMessage(error)}`);
        return;
      }
      const size = this.#needed;
      this.#chunks = size === bytes.length ? [] : [bytes.subarray(size)];
      this.#buffered -= size;
      this.#needed = 1;
      this.#handlers.frame(frame, size);
    }
  }

  #close(reason: string): void {
    const handlers = this.#handlers;
    this.#closedFor ??= reason;
    this.destroy();
    handlers?.closed(this.#closedFor, this.#closedFor === cleanClose);
  }
}

/** Returns where the first frame lies. While its length is incomplete, it ends one byte further. */
function boundsOf(bytes: Buffer): { readonly start: number; readonly end: number } {
  let length = 0;
  for (const [at, byte] of bytes.entries()) {
    length += (byte & 0x7f) * 128 ** at;
    if (length > maxFrameBytes || at > 4) throw new Error(`more than ${maxFrameBytes} bytes`);
    if (byte < 0x80) return { start: at + 1, end: at + 1 + length };
  }
  return { start: 0, end: bytes.length + 1 };
}
