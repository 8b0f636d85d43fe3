// Reads etcd's write-ahead log. etcd writes its bbolt file only every 100 ms, so after a kill the last changes are
// only in the log.

import { closeSync, existsSync, openSync, readdirSync, readFileSync, readSync } from 'node:fs';
import path from 'node:path';
import { decodeFields, type Fields } from './fields.ts';

const recordTypes = { metadata: 1n, entry: 2n };
const sectorBytes = 512;

interface LogRecord {
  readonly type: bigint;
  readonly data: Buffer;
  /** Computed on demand: few records of a file are needed. */
  isIntact(): boolean;
  /** Whether it was being written when the process or the machine stopped. */
  isTorn(): boolean;
}

/** Returns the files of the log in their order. Their names have a number, and the index of their first entry. */
export function walFiles(directory: string): readonly string[] {
  const folder = path.join(directory, 'member', 'wal');
  if (!existsSync(folder)) return [];
  const names = readdirSync(folder).filter((name) => /^[\da-f]{16}-[\da-f]{16}\.wal$/.test(name));
  return names.sort().map((name) => path.join(folder, name));
}

/** Returns the id of the member that wrote a file of the log. */
export function memberIdOf(file: string): bigint | undefined {
  const start = Buffer.alloc(sectorBytes);
  const handle = openSync(file, 'r');
  try {
    readSync(handle, start);
  } finally {
    closeSync(handle);
  }
  for (const { type, data } of decodeRecords(start)) {
    if (type === recordTypes.metadata) return decodeFields(data).number(1);
  }
  return undefined;
}

/**
 * Returns the requests after the entry `applied`. Those that were not committed yet count, too: the Go syncer stores a
 * mapping after it has changed the registry. Throws if the log is damaged.
 */
export function requestsAfter(files: readonly string[], applied: bigint): readonly Buffer[] {
  const firstIndexOf = (file: string): bigint => BigInt(`0x${path.basename(file).slice(17, 33)}`);
  const from = files.findLastIndex((file) => firstIndexOf(file) <= applied + 1n);
  const entries: { readonly index: bigint; readonly request: Buffer | undefined }[] = [];
  for (const file of files.slice(Math.max(from, 0))) {
    for (const record of decodeRecords(readFileSync(file))) {
      if (record.type !== recordTypes.entry) continue;
      const entry = parsed(record.data);
      const index = entry?.number(3) ?? 0n;
      if (index > 0n && index <= applied) continue;
      if (entry === undefined || !record.isIntact()) {
        if (record.isTorn()) break;
        throw new Error('an entry of the log has a wrong checksum');
      }
      // A new leader replaces the entries that its predecessor did not commit.
      while ((entries.at(-1)?.index ?? -1n) >= index) entries.pop();
      // Entries of another type change the members.
      entries.push({ index, request: entry.number(1) === 0n ? entry.bytes(4) : undefined });
    }
  }
  return entries.flatMap(({ request }) => (request === undefined ? [] : [request]));
}

/** Each record follows 8 bytes with its length and its padding. The unused rest of a file is zero. */
function* decodeRecords(file: Buffer): Generator<LogRecord> {
  let checksum = 0;
  for (let at = 0; at + 8 <= file.length;) {
    const length = file.readUIntLE(at, 6);
    if (length === 0) return;
    const [start, end] = [at + 8, at + 8 + length];
    const isTorn = (): boolean => hasEmptySector(file, start, Math.min(end, file.length));
    const record = end > file.length ? undefined : parsed(file.subarray(start, end));
    if (record === undefined) {
      if (isTorn() || (end > file.length && length < 2 ** 24)) return;
      throw new Error('a record of the log cannot be decoded');
    }
    const [before, data] = [checksum, record.bytes(3)];
    const stored = Number(record.number(2));
    yield { type: record.number(1), data, isTorn, isIntact: () => crc32c(before, data) === stored };
    checksum = stored;
    at = end + (file.readUInt8(at + 7) & 7);
  }
}

function parsed(message: Buffer): Fields | undefined {
  try {
    return decodeFields(message);
  } catch {
    return undefined;
  }
}

/** etcd's own test for an unfinished write: disks write whole sectors. */
function hasEmptySector(file: Buffer, start: number, end: number): boolean {
  for (let at = start; at < end;) {
    const next = Math.min(end, at - (at % sectorBytes) + sectorBytes);
    if (file.subarray(at, next).every((byte) => byte === 0)) return true;
    at = next;
  }
  return false;
}

/** CRC-32C, continued from the record before. Node only has the polynomial of zlib. */
function crc32c(before: number, bytes: Uint8Array): number {
  let sum = ~before;
  for (const byte of bytes) {
    sum ^= byte;
    for (let bit = 0; bit < 8; bit++) sum = (sum >>> 1) ^ (sum & 1 ? 0x82f63b78 : 0);
  }
  return ~sum >>> 0;
}
