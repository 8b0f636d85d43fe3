// The limits for the size of an input, whether it comes from a file, a pipe or a server.

import { getHeapStatistics } from 'node:v8';
import { CST, Lexer } from 'yaml';
import { SyncerError } from '../../../proto/errors.ts';

/** Half of the longest string that Node can hold. */
const maxMib = 256;
export const maxBytes = maxMib * 1024 * 1024;

export function tooLarge(source: string): SyncerError {
  return new SyncerError('import.too-large', { source, maxMib });
}

/** Returns all bytes of a stream. Stops reading at the limit, and throws `import.too-large`. */
export async function readLimited(
  stream: AsyncIterable<Uint8Array>,
  source: string,
): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of stream) {
    length += chunk.length;
    if (length > maxBytes) throw tooLarge(source);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/**
 * More would take the parser many seconds. The limit must not refuse what 0.2.0 imported, which needed hours for so
 * many lines, except in the output of `helm get`. Long lines did not slow it down.
 */
const maxLines = 500_000;

/** Counts neither comments nor empty lines. Throws `import.too-many-values`. */
export function checkLineCount(text: string, source: string): void {
  const line = /^[ \t]*[^\s#/]/gm;
  for (let count = 1; line.test(text); count += 1) {
    if (count > maxLines) throw tooMany(source, maxLines);
  }
}

/** The parser needs at least this much memory for a key or a value. */
const bytesPerValue = 300;

/** Throws `import.too-many-values` if parsing is sure to run out of memory, which would crash the process. */
export function checkValueCount(
  yaml: string,
  source: string,
  heapBytes = getHeapStatistics().heap_size_limit,
): void {
  const limit = Math.floor(heapBytes / bytesPerValue);
  // A value and its separator take two characters.
  if (yaml.length < 2 * limit) return;
  let count = 0;
  for (const token of new Lexer().lex(yaml)) {
    if (CST.tokenType(token)?.endsWith('scalar') === true) count += 1;
    if (count > limit) throw tooMany(source, limit);
  }
}

function tooMany(source: string, limit: number): SyncerError {
  return new SyncerError('import.too-many-values', { source, limit });
}
