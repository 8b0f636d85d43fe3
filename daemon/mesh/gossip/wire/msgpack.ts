// The msgpack dialect of go-msgpack 0.5, "old spec", with one raw type for strings and bytes
// (serf.md §3). We write its canonical form, and read everything that Go accepts.

import { decodeText, encodeText } from './text.ts';
import { IncompleteError, WireError } from './wire-error.ts';

/** How deep an unknown value may be nested. */
const maxDepth = 16;

/** Appends values to a growing buffer. */
export class MsgpackWriter {
  #buffer: Buffer;
  #length = 0;

  constructor(initialCapacity = 128) {
    this.#buffer = Buffer.allocUnsafe(initialCapacity);
  }

  /** Returns the written bytes without copying them. The writer must not be used afterwards. */
  finish(): Uint8Array {
    return this.#buffer.subarray(0, this.#length);
  }

  /** Writes the message type, a byte outside of msgpack. */
  byte(value: number): void {
    this.#reserve(1);
    this.#buffer[this.#length++] = value;
  }

  nil(): void {
    this.byte(0xc0);
  }

  bool(value: boolean): void {
    this.byte(value ? 0xc3 : 0xc2);
  }

  /** Writes a safe integer in its smallest form. Non-negative ones are unsigned. */
  int(value: number): void {
    if (!Number.isSafeInteger(value)) {
      throw new RangeError(`${value} is not an integer within ±(2^53 - 1)`);
    }
    this.#reserve(9);
    const buffer = this.#buffer;
    const at = this.#length;
    if (value >= 0) {
      if (value < 0x80) this.byte(value);
      else if (value <= 0xff) this.#tagged(0xcc, buffer.writeUInt8(value, at + 1));
      else if (value <= 0xffff) this.#tagged(0xcd, buffer.writeUInt16BE(value, at + 1));
      else if (value <= 0xffff_ffff) this.#tagged(0xce, buffer.writeUInt32BE(value, at + 1));
      else this.#tagged(0xcf, buffer.writeBigUInt64BE(BigInt(value), at + 1));
    } else if (value >= -0x20) this.byte(value & 0xff);
    else if (value >= -0x80) this.#tagged(0xd0, buffer.writeInt8(value, at + 1));
    else if (value >= -0x8000) this.#tagged(0xd1, buffer.writeInt16BE(value, at + 1));
    else if (value >= -0x8000_0000) this.#tagged(0xd2, buffer.writeInt32BE(value, at + 1));
    else this.#tagged(0xd3, buffer.writeBigInt64BE(BigInt(value), at + 1));
  }

  float64(value: number): void {
    this.#reserve(9);
    this.#tagged(0xcb, this.#buffer.writeDoubleBE(value, this.#length + 1));
  }

  text(value: string): void {
    this.bytes(encodeText(value));
  }

  bytes(value: Uint8Array): void {
    this.#header(value.length, 0xa0, 0x20, 0xda, 0xdb);
    this.#reserve(value.length);
    this.#buffer.set(value, this.#length);
    this.#length += value.length;
  }

  arrayHeader(count: number): void {
    this.#header(count, 0x90, 0x10, 0xdc, 0xdd);
  }

  mapHeader(count: number): void {
    this.#header(count, 0x80, 0x10, 0xde, 0xdf);
  }

  #header(count: number, fix: number, fixLimit: number, wide: number, wider: number): void {
    this.#reserve(5);
    if (count < fixLimit) this.byte(fix | count);
    else if (count <= 0xffff)
      this.#tagged(wide, this.#buffer.writeUInt16BE(count, this.#length + 1));
    else this.#tagged(wider, this.#buffer.writeUInt32BE(count, this.#length + 1));
  }

  /** Writes the tag before a number that was just written and ends at `end`. */
  #tagged(tag: number, end: number): void {
    this.#buffer[this.#length] = tag;
    this.#length = end;
  }

  #reserve(size: number): void {
    const wanted = this.#length + size;
    if (wanted <= this.#buffer.length) return;
    const grown = Buffer.allocUnsafe(Math.max(wanted, this.#buffer.length * 2));
    this.#buffer.copy(grown, 0, 0, this.#length);
    this.#buffer = grown;
  }
}

/**
 * Reads values one after the other. Every method throws `IncompleteError` if the bytes end too
 * early, and `WireError` if they contain something else. After that, `offset` is undefined.
 */
export class MsgpackReader {
  readonly #buffer: Buffer;
  #offset: number;

  constructor(bytes: Uint8Array, offset = 0) {
    this.#buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#offset = offset;
  }

  /** The offset of the next value. */
  get offset(): number {
    return this.#offset;
  }

  /** Skips a nil if it is next. Returns whether it was. */
  takeNil(): boolean {
    if (this.#peek() !== 0xc0) return false;
    this.#offset += 1;
    return true;
  }

  bool(): boolean {
    const tag = this.#byte();
    if (tag !== 0xc2 && tag !== 0xc3) throw unexpected('a bool', tag);
    return tag === 0xc3;
  }

  /** Reads an integer in `min..max`, which must be safe integers. */
  int(min: number, max: number): number {
    const value = this.#integer();
    if (value < min || value > max) throw new WireError(`the integer ${value} is out of range`);
    return Number(value);
  }

  /** Reads a non-negative integer. Larger ones than 2^53 - 1 become 2^53 - 1. */
  saturatedUint(): number {
    const value = this.#integer();
    if (value < 0) throw new WireError(`the integer ${value} is out of range`);
    return value > Number.MAX_SAFE_INTEGER ? Number.MAX_SAFE_INTEGER : Number(value);
  }

  /** Reads a float, or an integer if Go wrote one. */
  float(): number {
    const tag = this.#peek();
    if (tag === 0xca) return this.#buffer.readFloatBE(this.#take(5) + 1);
    if (tag === 0xcb) return this.#buffer.readDoubleBE(this.#take(9) + 1);
    return Number(this.#integer());
  }

  /** Reads raw bytes as text. Like Go, it refuses the "bin" types. */
  text(maxLength: number): string {
    return decodeText(this.#raw(maxLength, false));
  }

  /** Returns raw or "bin" bytes as a view of the input. */
  bytes(maxLength: number): Uint8Array {
    return this.#raw(maxLength, true);
  }

  arrayHeader(maxCount: number): number {
    return this.#count('an array', 0x90, 0xdc, 0xdd, maxCount);
  }

  mapHeader(maxCount: number): number {
    return this.#count('a map', 0x80, 0xde, 0xdf, maxCount);
  }

  /** Skips one value of any kind. */
  skip(depth = 0): void {
    if (depth > maxDepth) throw new WireError(`a value nests deeper than ${maxDepth}`);
    const tag = this.#peek();
    if (tag < 0x80 || tag >= 0xe0 || tag === 0xc0 || tag === 0xc2 || tag === 0xc3) {
      this.#offset += 1;
    } else if (tag < 0x90 || tag === 0xde || tag === 0xdf) {
      const count = this.#count('a map', 0x80, 0xde, 0xdf, this.#buffer.length);
      for (let left = 2 * count; left > 0; left -= 1) this.skip(depth + 1);
    } else if (tag < 0xa0 || tag === 0xdc || tag === 0xdd) {
      const count = this.#count('an array', 0x90, 0xdc, 0xdd, this.#buffer.length);
      for (let left = count; left > 0; left -= 1) this.skip(depth + 1);
    } else if (tag === 0xca || tag === 0xcb) {
      this.float();
    } else if (tag >= 0xcc && tag <= 0xd3) {
      this.#integer();
    } else {
      this.#raw(this.#buffer.length, true);
    }
  }

  #integer(): number | bigint {
    const buffer = this.#buffer;
    const tag = this.#peek();
    if (tag < 0x80) return this.#byte();
    if (tag >= 0xe0) return this.#byte() - 0x100;
    switch (tag) {
      case 0xcc:
        return buffer.readUInt8(this.#take(2) + 1);
      case 0xcd:
        return buffer.readUInt16BE(this.#take(3) + 1);
      case 0xce:
        return buffer.readUInt32BE(this.#take(5) + 1);
      case 0xcf:
        return buffer.readBigUInt64BE(this.#take(9) + 1);
      case 0xd0:
        return buffer.readInt8(this.#take(2) + 1);
      case 0xd1:
        return buffer.readInt16BE(this.#take(3) + 1);
      case 0xd2:
        return buffer.readInt32BE(this.#take(5) + 1);
      case 0xd3:
        return buffer.readBigInt64BE(this.#take(9) + 1);
      default:
        throw unexpected('an integer', tag);
    }
  }

  #raw(maxLength: number, binary: boolean): Uint8Array {
    const tag = this.#peek();
    let length: number;
    if (tag >= 0xa0 && tag <= 0xbf) length = this.#byte() & 0x1f;
    else if (tag === 0xd9 || (binary && tag === 0xc4)) {
      length = this.#buffer.readUInt8(this.#take(2) + 1);
    } else if (tag === 0xda || (binary && tag === 0xc5)) {
      length = this.#buffer.readUInt16BE(this.#take(3) + 1);
    } else if (tag === 0xdb || (binary && tag === 0xc6)) {
      length = this.#buffer.readUInt32BE(this.#take(5) + 1);
    } else throw unexpected(binary ? 'bytes' : 'text', tag);
    if (length > maxLength) {
      throw new WireError(`${length} bytes where at most ${maxLength} are allowed`);
    }
    const start = this.#take(length);
    return this.#buffer.subarray(start, start + length);
  }

  #count(what: string, fix: number, wide: number, wider: number, maxCount: number): number {
    const tag = this.#peek();
    let count: number;
    if (tag >= fix && tag < fix + 0x10) count = this.#byte() & 0x0f;
    else if (tag === wide) count = this.#buffer.readUInt16BE(this.#take(3) + 1);
    else if (tag === wider) count = this.#buffer.readUInt32BE(this.#take(5) + 1);
    else throw unexpected(what, tag);
    if (count > maxCount) {
      throw new WireError(`${what} of ${count} where at most ${maxCount} are allowed`);
    }
    return count;
  }

  #peek(): number {
    const tag = this.#buffer[this.#offset];
    if (tag === undefined) throw new IncompleteError();
    return tag;
  }

  #byte(): number {
    const tag = this.#peek();
    this.#offset += 1;
    return tag;
  }

  /** Skips `size` bytes and returns the offset of the first. */
  #take(size: number): number {
    const start = this.#offset;
    if (start + size > this.#buffer.length) throw new IncompleteError();
    this.#offset += size;
    return start;
  }
}

function unexpected(wanted: string, tag: number): WireError {
  return new WireError(`0x${tag.toString(16).padStart(2, '0')} where ${wanted} is expected`);
}
