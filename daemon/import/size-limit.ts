// The limits for the size of an input, whether it comes from a file, a pipe or a server.

import { getHeapStatistics } from 'node:v8';
import { getStreamAsBuffer, MaxBufferError } from 'get-stream';
import { SyncerError } from '../../proto/errors.ts';
import { findExcess, hasMoreCommas, type Excess } from '../../proto/text/yaml-limits.ts';
import { excessProblem } from '../config/input-limits.ts';

/** Half of the longest string that Node can hold. */
const maxMib = 256;
export const maxBytes = maxMib * 1024 * 1024;

/** For all formats but dumps, which also hold the tables of others. */
export const maxTextLength = 64_000_000;

export function tooLarge(source: string): SyncerError {
  return new SyncerError('import.too-large', { source, maxMib });
}

/** Returns all bytes of a stream. Stops reading at the limit, and throws `import.too-large`. */
export async function readLimited(
  stream: AsyncIterable<Uint8Array>,
  source: string,
): Promise<Uint8Array> {
  return getStreamAsBuffer(stream, { maxBuffer: maxBytes }).catch((thrown: unknown) => {
    throw thrown instanceof MaxBufferError ? tooLarge(source) : thrown;
  });
}

/** More would take the parser many seconds. Counting lines is much faster than counting values. */
const maxLines = 500_000;
const maxValues = 2 * maxLines;
const maxEntries = 100_000;

/** The parser needs at least this much memory for a key or a value. */
const bytesPerValue = 300;

/** A quick count of commas, and of the lines that begin a key or an item. Throws `import.too-many-values`. */
export function checkRoughSize(text: string, source: string): void {
  const line = /^[ \t]*(?:[-"{[]|[\w./-]+:)/gm;
  for (let count = 1; line.test(text); count += 1) {
    if (count > maxLines) throw tooMany(source, maxLines);
  }
  if (hasMoreCommas(text, maxValues)) throw tooMany(source, maxValues);
}

/** Throws `config.too-complex`, or `import.too-many-values`, also if parsing is sure to run out of memory. */
export function checkValueCount(
  yaml: string,
  source: string,
  heapBytes = getHeapStatistics().heap_size_limit,
): void {
  const values = Math.min(maxValues, Math.floor(heapBytes / bytesPerValue));
  const excess = findExcess(yaml, { entries: maxEntries, values });
  if (excess === undefined) return;
  throw excess.kind === 'values' ? tooMany(source, values) : tooComplex(excess, source);
}

export function tooComplex(excess: Excess, source: string): SyncerError {
  const { code, parameters } = excessProblem(excess, `${source}:${excess.line}`);
  return new SyncerError(code, parameters);
}

function tooMany(source: string, limit: number): SyncerError {
  return new SyncerError('import.too-many-values', { source, limit });
}
