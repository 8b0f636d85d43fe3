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
    return this.buffer().toString();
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
  /** Length of the next message, or `undefined` if it is not known yet. */
  #wanted: number | undefined;

  /** `maxBytes` is the size above which a message is rejected, in bytes. */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Returns the messages that are complete. Throws a `RangeError` for one that is too long. */
  *take(chunk: Buffer): Generator<Buffer> {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
    for (;;) {
      if (this.#wanted === undefined) {
        if (this.#length < 4) return;
        this.#wanted = this.#cut(4).readInt32BE();
        if (this.#wanted < 0 || this.#wanted > this.#maxBytes) {
          throw new RangeError(`an answer of ${this.#wanted} bytes; ${this.#maxBytes} are taken`);
        }
      }
      if (this.#length < this.#wanted) return;
      const message = this.#cut(this.#wanted);
      this.#wanted = undefined;
      yield message;
    }
  }

  #cut(length: number): Buffer {
    const [first] = this.#chunks;
    const all = first !== undefined && first.length >= length ? first : Buffer.concat(this.#chunks);
    if (all !== first) this.#chunks = [all];
    const rest = all.subarray(length);
    if (rest.length > 0) this.#chunks[0] = rest;
    else this.#chunks.shift();
    this.#length -= length;
    return all.subarray(0, length);
  }
}
