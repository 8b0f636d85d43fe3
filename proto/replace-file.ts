// Replaces a file atomically: after a crash there is the old content or the new one, never a mix.

import { closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** The errors with which Windows refuses to rename a file that is open, or to rename over one. */
const sharingViolations = new Set(['EPERM', 'EACCES', 'EBUSY']);
/** A second in all, which is enough for a virus scanner, the search indexer or a command that reads the file. */
const retryDelaysMs = [5, 15, 30, 50, 100, 200, 300, 300];

/** Writes a file that only its owner can read. Throws the system's error. */
export function replaceFile(file: string, content: string): void {
  const draft = `${file}.new`;
  // A leftover would keep its mode.
  rmSync(draft, { force: true });
  try {
    writeFileSync(draft, content, { mode: 0o600, flush: true });
    renameWithRetry(draft, file);
  } catch (error) {
    rmSync(draft, { force: true });
    throw error;
  }
  syncDirectory(dirname(file));
}

/** Without this, a power failure can undo the rename. */
function syncDirectory(directory: string): void {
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

/** `renameSync`, which on Windows waits for other programs to close the files. The caller must have closed both. */
export function renameWithRetry(from: string, to: string): void {
  for (const delayMs of process.platform === 'win32' ? retryDelaysMs : []) {
    try {
      renameSync(from, to);
      return;
    } catch (error) {
      if (!sharingViolations.has((error as NodeJS.ErrnoException).code ?? '')) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs);
    }
  }
  renameSync(from, to);
}
