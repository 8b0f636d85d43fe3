// Decodes and validates frames with records, without creating a BigInt.

import { Buffer } from 'node:buffer';
import {
  maxKeyLength,
  type ExportRecord,
  type RecordKind,
  type RemovalProof,
  type RemovalRecord,
} from '../../model/records.ts';
import { FrameError } from './frame-error.ts';
import type { BucketContent, RecordsContent } from './frames.ts';
import { field, low32, wire, type RecordFrame } from './record-wire.ts';

/**
 * Small payloads that arrive together share buffers of this size. A higher value saves allocations, but a record that
 * outlives its neighbours keeps more memory.
 */
const chunkBytes = 4_096;

/**
 * Decodes a frame with records. Returns `undefined` for any other frame, without checking it.
 * Throws `FrameError`. Payloads are copied, so that one record does not keep a whole frame in
 * memory.
 */
export function decodeRecordFrame(bytes: Uint8Array): RecordFrame | undefined {
  const reader = new Reader(bytes);
  let sequence = 0;
  let content: RecordsContent | BucketContent | undefined;
  while (reader.more) {
    const tag = reader.varint();
    switch (tag) {
      case field(1, wire.varint):
        sequence = reader.varint();
        break;
      case field(4, wire.bytes):
        content = reader.nested(readRecords);
        break;
      case field(7, wire.bytes):
        content = reader.nested(readBucket);
        break;
      case field(2, wire.bytes):
      case field(3, wire.bytes):
      case field(5, wire.bytes):
      case field(6, wire.bytes):
      case field(8, wire.bytes):
        return undefined;
      default:
        reader.skip(tag);
    }
  }
  return content === undefined ? undefined : { sequence, ...content };
}

function readRecords(reader: Reader): RecordsContent {
  const records: ExportRecord[] = [];
  const removals: RemovalRecord[] = [];
  let revision = 0;
  while (reader.more) {
    const tag = reader.varint();
    if (tag === field(1, wire.bytes)) records.push(reader.nested(readRecord));
    else if (tag === field(2, wire.bytes)) removals.push(reader.nested(readRemoval));
    else if (tag === field(3, wire.varint)) revision = reader.varint();
    else reader.skip(tag);
  }
  return { type: 'records', records, removals, revision };
}

function readBucket(reader: Reader): BucketContent {
  const records: ExportRecord[] = [];
  let bucket = 0;
  let last = false;
  let revision = 0;
  while (reader.more) {
    const tag = reader.varint();
    if (tag === field(1, wire.varint)) bucket = reader.varint();
    else if (tag === field(2, wire.bytes)) records.push(reader.nested(readRecord));
    else if (tag === field(3, wire.varint)) last = reader.varint() !== 0;
    else if (tag === field(4, wire.varint)) revision = reader.varint();
    else reader.skip(tag);
  }
  return { type: 'bucket-content', bucket, records, last, revision };
}

function readRecord(reader: Reader): ExportRecord {
  let kind = 0;
  let key = '';
  let revision = 0;
  let hash = 0;
  let originTimeMs = 0;
  let payload: Uint8Array = new Uint8Array(0);
  let spreadMs: number | undefined;
  let offeredTo: string[] | undefined;
  while (reader.more) {
    const tag = reader.varint();
    if (tag === field(1, wire.varint)) kind = reader.varint();
    else if (tag === field(2, wire.bytes)) key = reader.text();
    else if (tag === field(3, wire.varint)) revision = reader.varint();
    else if (tag === field(4, wire.fixed64)) hash = reader.fixed64();
    else if (tag === field(5, wire.fixed64)) originTimeMs = reader.double();
    else if (tag === field(6, wire.bytes)) payload = reader.copy();
    else if (tag === field(7, wire.fixed64)) spreadMs = reader.double();
    else if (tag === field(8, wire.bytes)) (offeredTo ??= []).push(reader.text());
    else reader.skip(tag);
  }
  if (payload.length === 0) throw new FrameError(`record '${key}' without a payload`);
  if (hash >= 2 ** 52) throw new FrameError(`record '${key}' with a hash of more than 52 bits`);
  if (spreadMs !== undefined && !(spreadMs >= 0 && spreadMs < Infinity)) {
    throw new FrameError(`record '${key}' with the spread ${spreadMs}`);
  }
  const named = checkHead(kind, key, revision, originTimeMs);
  const record = { kind: named, key, revision, hash, originTimeMs, spreadMs, payload };
  return offeredTo === undefined ? record : { ...record, offeredTo };
}

function readRemoval(reader: Reader): RemovalRecord {
  let kind = 0;
  let key = '';
  let revision = 0;
  let proof = 0;
  let deregistered = false;
  let originTimeMs = 0;
  while (reader.more) {
    const tag = reader.varint();
    if (tag === field(1, wire.varint)) kind = reader.varint();
    else if (tag === field(2, wire.bytes)) key = reader.text();
    else if (tag === field(3, wire.varint)) revision = reader.varint();
    else if (tag === field(4, wire.varint)) proof = reader.varint();
    else if (tag === field(6, wire.varint)) deregistered = reader.varint() !== 0;
    else if (tag === field(5, wire.fixed64)) originTimeMs = reader.double();
    else reader.skip(tag);
  }
  const named = checkHead(kind, key, revision, originTimeMs);
  // Anything that is not clearly a tombstone counts as an absence.
  const proven: RemovalProof | undefined =
    proof === 1 ? 'tombstone' : proof === 2 ? 'absence' : undefined;
  if (proven === undefined) throw new FrameError(`removal of '${key}' with proof ${proof}`);
  return {
    kind: named,
    key,
    revision,
    proof: proven,
    deregistered: deregistered || undefined,
    originTimeMs,
  };
}

/** Checks the common fields of records and removals. Returns the kind. */
function checkHead(kind: number, key: string, revision: number, originTimeMs: number): RecordKind {
  const name = kind === 1 ? 'service' : kind === 2 ? 'instance' : undefined;
  if (name === undefined) throw new FrameError(`record '${key}' of kind ${kind}`);
  if (key.length > maxKeyLength) throw new FrameError(`key of ${key.length} characters`);
  if (!key.startsWith(name === 'service' ? 's/' : 'i/')) {
    throw new FrameError(`${name} record with the key '${key}'`);
  }
  if (revision === 0) throw new FrameError(`record '${key}' without a revision`);
  if (!Number.isFinite(originTimeMs)) {
    throw new FrameError(`record '${key}' with the origin time ${originTimeMs}`);
  }
  return name;
}

class Reader {
  readonly #bytes: Buffer;
  #at = 0;
  #end: number;
  #chunk = new Uint8Array(0);
  #room = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.isBuffer(bytes)
      ? bytes
      : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#end = bytes.length;
  }

  get more(): boolean {
    return this.#at < this.#end;
  }

  varint(): number {
    let value = 0;
    let scale = 1;
    for (let length = 0; length < 10; length++) {
      if (this.#at >= this.#end) throw new FrameError('frame that ends within a number');
      const byte = this.#bytes[this.#at++] ?? 0;
      value += (byte & 127) * scale;
      if (byte < 128) {
        if (value > Number.MAX_SAFE_INTEGER) throw new FrameError(`number beyond 2^53: ${value}`);
        return value;
      }
      scale *= 128;
    }
    throw new FrameError('number of more than ten bytes');
  }

  /** Reads a nested message with `read`, which cannot read beyond its end. */
  nested<T>(read: (reader: Reader) => T): T {
    const size = this.varint();
    this.#need(size);
    const outerEnd = this.#end;
    this.#end = this.#at + size;
    const content = read(this);
    this.#end = outerEnd;
    return content;
  }

  text(): string {
    const size = this.#take();
    return this.#bytes.toString('utf8', this.#at - size, this.#at);
  }

  /**
   * Copies a payload out of the frame. Small ones share a buffer with their neighbours, because 150,000 separate
   * buffers would cost more time in the garbage collector than everything else.
   */
  copy(): Uint8Array {
    const size = this.#take();
    const start = this.#at - size;
    if (this.#room + size > this.#chunk.length) {
      // Allocate no more than the rest of the frame can need, so that a single record wastes
      // nothing.
      const left = this.#bytes.length - start;
      this.#chunk = new Uint8Array(Math.max(size, Math.min(chunkBytes, left)));
      this.#room = 0;
    }
    const copy = this.#chunk.subarray(this.#room, this.#room + size);
    copy.set(this.#bytes.subarray(start, this.#at));
    this.#room += size;
    return copy;
  }

  fixed64(): number {
    this.#need(8);
    const at = this.#at;
    this.#at += 8;
    return this.#bytes.readUInt32LE(at + 4) * low32 + this.#bytes.readUInt32LE(at);
  }

  double(): number {
    this.#need(8);
    this.#at += 8;
    return this.#bytes.readDoubleLE(this.#at - 8);
  }

  /** Skips an unknown field, which a newer version may have added. */
  skip(tag: number): void {
    if (tag < 8) throw new FrameError(`tag ${tag}`);
    switch (tag & 7) {
      case wire.varint:
        this.varint();
        return;
      case wire.fixed64:
        this.#need(8);
        this.#at += 8;
        return;
      case wire.bytes:
        this.#take();
        return;
      case wire.fixed32:
        this.#need(4);
        this.#at += 4;
        return;
      default:
        throw new FrameError(`wire type ${tag & 7}`);
    }
  }

  /** Reads a length and skips as many bytes. Returns the length. */
  #take(): number {
    const size = this.varint();
    this.#need(size);
    this.#at += size;
    return size;
  }

  #need(size: number): void {
    if (size > this.#end - this.#at) {
      throw new FrameError(`frame that ends ${size - (this.#end - this.#at)} bytes too early`);
    }
  }
}
