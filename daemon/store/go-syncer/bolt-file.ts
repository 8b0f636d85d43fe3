// Reads a bbolt file, in which etcd keeps its keys: a B+ tree of pages, with a tree of its own for each bucket. Pages
// are read one at a time, because the file holds every revision of the last hour and can have gigabytes.

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

const magic = 0xed0cdaed;
const headerBytes = 16;
const elementBytes = 16;
const metaBytes = 64;
const [branchPage, leafPage] = [1, 2];
/** Far more than a real tree has. It ends the walk through pages that point at each other. */
const maxDepth = 32;

export type BoltEntry = readonly [key: Buffer, value: Buffer];

interface Meta {
  readonly pageBytes: number;
  readonly root: number;
  readonly transaction: bigint;
}

/** All methods throw if the file is damaged. */
export class BoltFile {
  readonly #handle: number;
  readonly #size: number;
  readonly #meta: Meta;

  constructor(file: string) {
    this.#handle = openSync(file, 'r');
    try {
      this.#size = fstatSync(this.#handle).size;
      this.#meta = this.#newestMeta();
    } catch (thrown) {
      closeSync(this.#handle);
      throw thrown;
    }
  }

  /** Yields the entries of a bucket in the order of their keys. */
  *entries(bucket: string): Generator<BoltEntry> {
    const found = [...this.#walk(this.#page(this.#meta.root), 0)].find(
      ([key]) => String(key) === bucket,
    );
    if (found === undefined) throw new Error(`the bucket "${bucket}" is missing`);
    const [, header] = found;
    const root = Number(header.readBigUInt64LE(0));
    // A small bucket is stored behind its header.
    yield* this.#walk(root === 0 ? header.subarray(headerBytes) : this.#page(root), 0);
  }

  close(): void {
    closeSync(this.#handle);
  }

  /** The first two pages are written in turn, so one of them is whole even after a power failure. */
  #newestMeta(): Meta {
    const first = this.#metaAt(0);
    const second = (first === undefined ? [4096, 16_384, 65_536] : [first.pageBytes])
      .map((offset) => this.#metaAt(offset))
      .find((meta) => meta !== undefined);
    const newest = (second?.transaction ?? -1n) > (first?.transaction ?? -1n) ? second : first;
    if (newest === undefined) throw new Error('it has no valid header');
    return newest;
  }

  #metaAt(offset: number): Meta | undefined {
    if (offset + headerBytes + metaBytes > this.#size) return undefined;
    const meta = this.#read(offset + headerBytes, metaBytes);
    if (meta.readUInt32LE(0) !== magic) return undefined;
    if (fnv64(meta.subarray(0, 56)) !== meta.readBigUInt64LE(56)) return undefined;
    return {
      pageBytes: meta.readUInt32LE(8),
      root: Number(meta.readBigUInt64LE(16)),
      transaction: meta.readBigUInt64LE(48),
    };
  }

  *#walk(page: Buffer, depth: number): Generator<BoltEntry> {
    const [kind, count] = [page.readUInt16LE(8), page.readUInt16LE(10)];
    if (depth > maxDepth || (kind !== branchPage && kind !== leafPage)) {
      throw new Error(`page ${page.readBigUInt64LE(0)} does not belong to the tree`);
    }
    for (let index = 0; index < count; index++) {
      const at = headerBytes + index * elementBytes;
      if (kind === branchPage) {
        yield* this.#walk(this.#page(Number(page.readBigUInt64LE(at + 8))), depth + 1);
        continue;
      }
      const keyAt = at + page.readUInt32LE(at + 4);
      const valueAt = keyAt + page.readUInt32LE(at + 8);
      const end = valueAt + page.readUInt32LE(at + 12);
      if (end > page.length) throw new Error('an entry is longer than its page');
      yield [page.subarray(keyAt, valueAt), page.subarray(valueAt, end)];
    }
  }

  #page(id: number): Buffer {
    const { pageBytes } = this.#meta;
    const page = this.#read(id * pageBytes, pageBytes);
    if (page.readBigUInt64LE(0) !== BigInt(id)) throw new Error(`page ${id} was overwritten`);
    const overflow = page.readUInt32LE(12);
    return overflow === 0 ? page : this.#read(id * pageBytes, (overflow + 1) * pageBytes);
  }

  #read(offset: number, length: number): Buffer {
    if (offset + length > this.#size) throw new Error('its end is missing');
    const bytes = Buffer.allocUnsafe(length);
    if (readSync(this.#handle, bytes, 0, length, offset) < length) {
      throw new Error('its end is missing');
    }
    return bytes;
  }
}

/** FNV-1a. */
function fnv64(bytes: Uint8Array): bigint {
  return bytes.reduce(
    (sum, byte) => BigInt.asUintN(64, (sum ^ BigInt(byte)) * 0x100000001b3n),
    0xcbf29ce484222325n,
  );
}
