// The encoding of ZooKeeper's messages ("jute"): big-endian numbers, and strings and lists after
// their length. A length of -1 means that there is no value.

/** Writes one message. */
export class ByteWriter {
  readonly #parts: Buffer[] = [];
  #length = 0;

  int(value: number): this {
    const part = Buffer.allocUnsafe(4);
    part.writeInt32BE(value);
    return this.#add(part);
  }
  long(value: bigint): this {
    const part = Buffer.allocUnsafe(8);
    part.writeBigInt64BE(value);
    return this.#add(part);
  }
  boolean(value: boolean): this {
    return this.#add(Buffer.from([value ? 1 : 0]));
  }
  buffer(value: Uint8Array): this {
    return this.int(value.length).#add(Buffer.from(value));
  }
  text(value: string): this {
    return this.buffer(Buffer.from(value));
  }
  list<T>(items: readonly T[], write: (item: T) => void): this {
    this.int(items.length);
    for (const item of items) write(item);
    return this;
  }
  /** Returns the message to send: its length, the numbers of `head`, and the content. */
  frame(...head: readonly number[]): Buffer {
    const numbers = Buffer.allocUnsafe(4 + 4 * head.length);
    [4 * head.length + this.#length, ...head].forEach((value, at) => {
      numbers.writeInt32BE(value, 4 * at);
    });
    return Buffer.concat([numbers, ...this.#parts]);
  }

  #add(part: Buffer): this {
    this.#parts.push(part);
    this.#length += part.length;
    return this;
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
    return this.#take(4).readInt32BE();
  }
  long(): bigint {
    return this.#take(8).readBigInt64BE();
  }
  boolean(): boolean {
    return this.#take(1)[0] === 1;
  }
  buffer(): Buffer {
    return this.#take(Math.max(0, this.int()));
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

  #take(length: number): Buffer {
    if (length > this.left) throw new RangeError(`${length} bytes wanted, ${this.left} are left`);
    const part = this.#bytes.subarray(this.#at, this.#at + length);
    this.#at += length;
    return part;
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
