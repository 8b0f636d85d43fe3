// Replaces a file atomically: after a crash there is the old content or the new one, never a mix.

import { renameSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import writeFileAtomic, { type Options } from 'write-file-atomic';
import { errorCode } from '../error-message.ts';
import { syncDirectory } from './sync-directory.ts';

/** A second in all, which is enough for a virus scanner, the search indexer or a command that reads the file. */
const retryDelaysMs = [5, 15, 30, 50, 100, 200, 300, 300];

export type Ownership = Pick<Options, 'mode' | 'chown'>;

/** A function gets the path of the new file, which is still empty and has a temporary name. */
type Content = string | ((created: string) => string);

/** Writes a file, by default one that only its owner can read. A symbolic link is followed. Throws the system's error. */
export function replaceFile(file: string, content: Content, ownership: Ownership = {}): void {
  retryOnWindows(() => writeFileAtomic.sync(file, '', { ...optionsFor(content), ...ownership }));
  syncDirectory(dirname(file));
}

/** `replaceFile` for a thread that must not wait for the disk. A power failure soon afterwards may bring back the old content. */
export async function replaceFileAsync(file: string, content: string): Promise<void> {
  for (let failures = 0; ; failures += 1) {
    try {
      await writeFileAtomic(file, '', optionsFor(content));
      return;
    } catch (error) {
      await setTimeout(retryDelayMs(error, failures));
    }
  }
}

function optionsFor(content: Content): Options {
  // The library ignores a short write, so a disk that fills up would replace the file by a part of the content.
  return {
    mode: 0o600,
    tmpfileCreated: (temporary) =>
      writeFileSync(temporary, typeof content === 'string' ? content : content(temporary)),
  };
}

/** `renameSync`, which on Windows waits for other programs to close the files. The caller must have closed both. */
export function renameWithRetry(from: string, to: string): void {
  retryOnWindows(() => renameSync(from, to));
}

function retryOnWindows(attempt: () => void): void {
  for (let failures = 0; ; failures += 1) {
    try {
      attempt();
      return;
    } catch (error) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, retryDelayMs(error, failures));
    }
  }
}

/** Returns how long to wait before the next attempt, or throws the error if there is to be none. */
function retryDelayMs(error: unknown, earlierFailures: number): number {
  // Windows refuses to rename a file that is open, or to rename over one.
  const isInUse = ['EPERM', 'EACCES', 'EBUSY'].includes(errorCode(error) ?? '');
  const delayMs = retryDelaysMs[earlierFailures];
  if (process.platform !== 'win32' || !isInUse || delayMs === undefined) throw error;
  // It refuses to replace a directory with the same codes, and waiting would only block the thread.
  const { dest } = error as { readonly dest?: string };
  if (dest !== undefined && isDirectory(dest)) throw error;
  return delayMs;
}

function isDirectory(file: string): boolean {
  try {
    return statSync(file).isDirectory();
  } catch {
    return false;
  }
}
