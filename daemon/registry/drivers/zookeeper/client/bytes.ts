// The encoding of ZooKeeper's messages ("jute"): big-endian numbers, and strings and lists after
// their length. A length of -1 means that there is no value.

/** Writes one message. */
export class ByteWriter {
  #bytes = Buffer.allocUnsafe(128);
  #length = 0;

  int(value: number): this {
    this.#length = this.#reserve(4).writeInt32BE(value, this.#length);
    return this;
  }

  long(value: bigint): this {
    this.#length = this.#reserve(8).writeBigInt64BE(value, this.#length);
    return this;
  }

  boolean(value: boolean): this {
    this.#length = this.#reserve(1).writeUInt8(value ? 1 : 0, this.#length);
    return this;
  }

  buffer(value: Uint8Array): this {
    this.int(value.length).#reserve(value.length).set(value, this.#length);
    this.#length += value.length;
    return this;
  }

  text(value: string): this {
    const length = Buffer.byteLength(value);
    this.int(length).#reserve(length).write(value, this.#length);
    this.#length += length;
    return this;
  }

  list<T>(items: readonly T[], write: (item: T) => void): this {
    this.int(items.length);
    for (const item of items) write(item);
    return this;
  }

  /** Returns the message to send: its length, the numbers of `head`, and the content. */
  frame(...head: readonly number[]): Buffer {
    const message = Buffer.allocUnsafe(4 + 4 * head.length + this.#length);
    let at = message.writeInt32BE(message.length - 4);
    for (const value of head) at = message.writeInt32BE(value, at);
    this.#bytes.copy(message, at, 0, this.#length);
    return message;
  }

  /** Returns the buffer, with room for `count` more bytes. */
  #reserve(count: number): Buffer {
    const needed = this.#length + count;
    if (needed > this.#bytes.length) this.#bytes = Buffer.concat([this.#bytes], 2 * needed);
    return this.#bytes;
  }
}

/** Reads one message. Throws a `RangeError` if the message is shorter than its own lengths. */
export class ByteReader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get left(): number {
    return this.#bytes.length - this.#at;
  }
  int(): number {
    return this.#bytes.readInt32BE(this.#skip(4));
  }
  long(): bigint {
    return this.#bytes.readBigInt64BE(this.#skip(8));
  }
  boolean(): boolean {
    return this.#bytes[this.#skip(1)] === 1;
  }
  buffer(): Buffer {
    const start = this.#skip(Math.max(0, this.int()));
    return this.#bytes.subarray(start, this.#at);
  }
  text(): string {
    const start = this.#skip(Math.max(0, this.int()));
    return this.#bytes.toString('utf8', start, this.#at);
  }
  list<T>(read: () => T): T[] {
    const count = Math.max(0, this.int());
    // Each item needs at least one byte, so a higher count is invalid.
    if (count > this.left) throw new RangeError(`a list of ${count} in ${this.left} bytes`);
    return Array.from({ length: count }, read);
  }

  /** Returns where the skipped bytes begin. */
  #skip(length: number): number {
    if (length > this.left) throw new RangeError(`${length} bytes wanted, ${this.left} are left`);
    this.#at += length;
    return this.#at - length;
  }
}

/** Splits the data of a socket into messages. */
export class FrameCutter {
  readonly #maxBytes: number;
  #chunks: Buffer[] = [];
  #length = 0;
  /** How many bytes complete the next message, or its length. */
  #wanted = 4;

  /** `maxBytes` is the size above which a message is rejected, in bytes. */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Returns the messages that are complete. Throws a `RangeError` for one that is too long. */
  *take(chunk: Buffer): Generator<Buffer> {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
    if (this.#length < this.#wanted) return;
    const all = this.#length === chunk.length ? chunk : Buffer.concat(this.#chunks);
    let at = 0;
    for (;;) {
      const length = all.length - at < 4 ? 0 : all.readInt32BE(at);
      if (length < 0 || length > this.#maxBytes) {
        throw new RangeError(`an answer of ${length} bytes; ${this.#maxBytes} are taken`);
      }
      this.#wanted = 4 + length;
      if (all.length - at < this.#wanted) break;
      yield all.subarray(at + 4, (at += this.#wanted));
    }
    this.#length = all.length - at;
    this.#chunks = this.#length === 0 ? [] : [all.subarray(at)];
  }
}
