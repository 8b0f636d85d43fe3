// Reads and writes the files that a person names for an upgrade.

import type { WriteFileOptions } from 'node:fs';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { errorMessage } from '../error-message.ts';
import { SyncerError } from '../errors.ts';

/** Rejects with `request.file-unreadable`, also for a file above the limit. */
export async function readSmallFile(file: string, limitBytes: number): Promise<Buffer> {
  try {
    if ((await stat(file)).size > limitBytes) throw new Error(`over ${limitBytes / 1024} KiB`);
    return await readFile(file);
  } catch (cause) {
    throw new SyncerError('request.file-unreadable', { file, reason: errorMessage(cause) }, cause);
  }
}

/** Rejects with `request.file-unwritable`. */
export async function writeText(
  file: string,
  text: string,
  how: WriteFileOptions = {},
): Promise<void> {
  try {
    await writeFile(file, text, how);
  } catch (cause) {
    throw new SyncerError('request.file-unwritable', { file, reason: errorMessage(cause) }, cause);
  }
}

/** Returns `undefined` for a text that is no JSON. An editor on Windows may have added a byte order mark. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text.trim());
  } catch {
    return undefined;
  }
}
