// Writes the entries of a directory to its disk. Without that, a power failure can undo a rename.

import { closeSync, fsyncSync, openSync } from 'node:fs';

export function syncDirectory(directory: string): void {
  let handle: number | undefined;
  try {
    handle = openSync(directory, 'r');
    fsyncSync(handle);
  } catch {
    // Windows and some network file systems cannot do it. The file is replaced all the same.
  } finally {
    if (handle !== undefined) closeSync(handle);
  }
}
