// The limits for the size of an input, whether it comes from a file, a pipe or a server.

import { SyncerError } from '../../../proto/errors.ts';

/** Half of the longest string that Node can hold. */
const maxMib = 256;
export const maxBytes = maxMib * 1024 * 1024;

export function tooLarge(source: string): SyncerError {
  return new SyncerError('import.too-large', { source, maxMib });
}

/** Returns all bytes of a stream. Stops reading at the limit, and throws `import.too-large`. */
export async function bytesOf(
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

/** Parsing YAML takes time and memory for each value, however short. */
const maxValues = 500_000;

/** Estimates the values of YAML or JSON by what separates them. Throws `import.too-many-values`. */
export function checkValueCount(text: string, source: string): void {
  const separator = /[\n,]\s*/g;
  for (let count = 1; separator.test(text); count += 1) {
    if (count > maxValues)
      throw new SyncerError('import.too-many-values', { source, limit: maxValues });
  }
}
