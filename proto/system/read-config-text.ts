// Reads the files that people write: settings, rules and secrets.

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { decodeText } from '../text/decode-text.ts';

const maxFileBytes = 4 * 1024 * 1024;

/** Reads a text that a person wrote, of at most 4 MiB; throws with a reason that `describeError` translates. */
export function readConfigText(file: string): string {
  const handle = openSync(file, 'r');
  try {
    const facts = fstatSync(handle);
    if (facts.isDirectory()) throw new Error('EISDIR');
    // A pipe or a device has no size, and may never end.
    const bytes = Buffer.allocUnsafe(maxFileBytes + 1);
    for (let length = 0; length <= maxFileBytes;) {
      const count = readSync(handle, bytes, length, bytes.length - length, null);
      if (count === 0) return decodeText(bytes.subarray(0, length), file);
      length += count;
    }
    throw new Error('too-large');
  } finally {
    closeSync(handle);
  }
}
