// Messages on a byte stream: one byte for the kind, four for the length, and the content.

import { Buffer } from 'node:buffer';
import { EventEmitter } from 'node:events';
import type { Duplex } from 'node:stream';
import type { StreamEnd } from '../frames.ts';
import { endCode } from '../grpc-service.ts';

const headerBytes = 5;
const kinds = { frame: 0, end: 1 } as const;
const maxEndBytes = 1_024;

interface Events {
  data: [frame: Buffer];
  drain: [];
  /** The other side has ended its session. */
  end: [end: StreamEnd];
  /** The connection has ended. */
  lost: [];
  invalid: [reason: string];
}

export class MessagePipe extends EventEmitter<Events> {
  readonly #socket: Duplex;
  readonly #maxBytes: number;
  #chunks: Buffer[] = [];
  #buffered = 0;
  /** How many bytes must be buffered before the next message can be complete. */
  #needed = headerBytes;

  constructor(socket: Duplex, maxBytes: number) {
    super();
    this.#socket = socket;
    this.#maxBytes = maxBytes;
    socket.on('data', (chunk: Buffer) => this.#read(chunk)).on('drain', () => this.emit('drain'));
    socket.on('end', () => this.emit('lost')).on('close', () => this.emit('lost'));
  }

  write(content: Buffer, kind: number = kinds.frame): boolean {
    const header = Buffer.alloc(headerBytes, kind);
    header.writeUInt32BE(content.length, 1);
    return this.#socket.writable && this.#socket.write(Buffer.concat([header, content]));
  }

  writeEnd({ code, reason }: StreamEnd): void {
    this.write(Buffer.from(`${code} ${reason}`), kinds.end);
  }

  #read(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#buffered += chunk.length;
    if (this.#buffered < this.#needed) return;
    let rest = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    while (rest.length >= headerBytes) {
      const [kind, length] = [rest.readUInt8(), rest.readUInt32BE(1)];
      if (kind > kinds.end || length > this.#maxBytes) {
        this.emit('invalid', `a message of kind ${kind} with ${length} bytes`);
        this.#socket.destroy();
        return;
      }
      this.#needed = headerBytes + length;
      if (rest.length < this.#needed) break;
      const content = rest.subarray(headerBytes, this.#needed);
      rest = rest.subarray(this.#needed);
      this.#needed = headerBytes;
      if (kind === kinds.frame) this.emit('data', content);
      else this.emit('end', readEnd(content));
    }
    this.#chunks = rest.length === 0 ? [] : [rest];
    this.#buffered = rest.length;
  }
}

function readEnd(content: Buffer): StreamEnd {
  const [code, ...words] = content.toString('utf8', 0, maxEndBytes).split(' ');
  return { code: endCode(code) ?? 'lost', reason: words.join(' ') };
}
