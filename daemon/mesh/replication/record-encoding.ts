// Encodes frames with records. It copies each payload directly from the export log, and never creates a BigInt.

import { Buffer } from 'node:buffer';
import type { ExportRecord, RemovalRecord } from '../../model/records.ts';
import { field, low32, wire, type RecordFrame } from './record-wire.ts';

/** Returns the bytes that a record takes in a frame, including its tag and length. */
export function recordBytes(record: ExportRecord): number {
  return nestedSize(recordSize(record));
}

/** Returns the bytes that a removal takes in a frame. */
export function removalBytes(removal: RemovalRecord): number {
  return nestedSize(removalSize(removal));
}

/** Returns the `ExporterFrame` message of a frame with records. */
export function encodeRecordFrame(frame: RecordFrame): Buffer {
  const recordSizes = frame.records.map(recordSize);
  const removalSizes = frame.type === 'records' ? frame.removals.map(removalSize) : [];
  let contentSize = varintField(frame.revision);
  for (const size of recordSizes) contentSize += nestedSize(size);
  for (const size of removalSizes) contentSize += nestedSize(size);
  if (frame.type === 'bucket-content') {
    contentSize += varintField(frame.bucket) + (frame.last ? 2 : 0);
  }
  const writer = new Writer(varintField(frame.sequence) + nestedSize(contentSize));
  writer.varintField(1, frame.sequence);
  if (frame.type === 'records') {
    writer.tag(4, wire.bytes);
    writer.varint(contentSize);
    frame.records.forEach((record, index) => writer.record(1, record, recordSizes[index] ?? 0));
    frame.removals.forEach((removal, index) =>
      writer.removal(2, removal, removalSizes[index] ?? 0),
    );
    writer.varintField(3, frame.revision);
  } else {
    writer.tag(7, wire.bytes);
    writer.varint(contentSize);
    writer.varintField(1, frame.bucket);
    frame.records.forEach((record, index) => writer.record(2, record, recordSizes[index] ?? 0));
    writer.varintField(3, frame.last ? 1 : 0);
    writer.varintField(4, frame.revision);
  }
  return writer.buffer;
}

function recordSize(record: ExportRecord): number {
  const keySize = Buffer.byteLength(record.key);
  return (
    2 +
    nestedSize(keySize) +
    varintField(record.revision) +
    (record.hash === 0 ? 0 : 9) +
    (record.originTimeMs === 0 ? 0 : 9) +
    (record.spreadMs === undefined ? 0 : 9) +
    (record.payload.length === 0 ? 0 : nestedSize(record.payload.length)) +
    (record.offeredTo ?? []).reduce((sum, text) => sum + nestedSize(Buffer.byteLength(text)), 0)
  );
}

function removalSize(removal: RemovalRecord): number {
  return (
    2 +
    nestedSize(Buffer.byteLength(removal.key)) +
    varintField(removal.revision) +
    2 +
    (removal.originTimeMs === 0 ? 0 : 9) +
    (removal.deregistered === true ? 2 : 0)
  );
}

/**
 * Returns the size of tag, length and content. All our field numbers are below 16, so a tag takes
 * one byte.
 */
function nestedSize(contentSize: number): number {
  return 1 + varintSize(contentSize) + contentSize;
}

/** Returns the size of a varint field. proto3 omits zeros. */
function varintField(value: number): number {
  return value === 0 ? 0 : 1 + varintSize(value);
}

function varintSize(value: number): number {
  let size = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) size++;
  return size;
}

class Writer {
  readonly buffer: Buffer;
  #at = 0;

  constructor(size: number) {
    this.buffer = Buffer.allocUnsafe(size);
  }

  tag(number: number, wireType: number): void {
    this.buffer[this.#at++] = field(number, wireType);
  }

  varint(value: number): void {
    let rest = value;
    while (rest >= low32) {
      this.buffer[this.#at++] = (rest % 128) + 128;
      rest = Math.floor(rest / 128);
    }
    while (rest >= 128) {
      this.buffer[this.#at++] = (rest & 127) | 128;
      rest >>>= 7;
    }
    this.buffer[this.#at++] = rest;
  }

  varintField(number: number, value: number): void {
    if (value === 0) return;
    this.tag(number, wire.varint);
    this.varint(value);
  }

  record(number: number, record: ExportRecord, size: number): void {
    this.tag(number, wire.bytes);
    this.varint(size);
    this.varintField(1, record.kind === 'service' ? 1 : 2);
    this.#text(2, record.key);
    this.varintField(3, record.revision);
    if (record.hash !== 0) {
      this.tag(4, wire.fixed64);
      this.buffer.writeUInt32LE(record.hash % low32, this.#at);
      this.buffer.writeUInt32LE(Math.floor(record.hash / low32), this.#at + 4);
      this.#at += 8;
    }
    this.#double(5, record.originTimeMs);
    if (record.payload.length > 0) {
      this.tag(6, wire.bytes);
      this.varint(record.payload.length);
      this.buffer.set(record.payload, this.#at);
      this.#at += record.payload.length;
    }
    if (record.spreadMs !== undefined) {
      this.tag(7, wire.fixed64);
      this.#at = this.buffer.writeDoubleLE(record.spreadMs, this.#at);
    }
    for (const pattern of record.offeredTo ?? []) this.#text(8, pattern);
  }

  removal(number: number, removal: RemovalRecord, size: number): void {
    this.tag(number, wire.bytes);
    this.varint(size);
    this.varintField(1, removal.kind === 'service' ? 1 : 2);
    this.#text(2, removal.key);
    this.varintField(3, removal.revision);
    this.varintField(4, removal.proof === 'tombstone' ? 1 : 2);
    this.#double(5, removal.originTimeMs);
    if (removal.deregistered === true) this.varintField(6, 1);
  }

  #text(number: number, text: string): void {
    const size = Buffer.byteLength(text);
    this.tag(number, wire.bytes);
    this.varint(size);
    // Nearly all keys are plain ASCII, which is written faster as latin1.
    this.#at += this.buffer.write(text, this.#at, size === text.length ? 'latin1' : 'utf8');
  }

  #double(number: number, value: number): void {
    if (value === 0) return;
    this.tag(number, wire.fixed64);
    this.#at = this.buffer.writeDoubleLE(value, this.#at);
  }
}
