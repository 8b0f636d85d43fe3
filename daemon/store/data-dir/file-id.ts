// Tells a file that the syncer wrote from a copy of it. The file names its own identity in the file system, which no
// copy has, not even one that overwrites a later version in place. Renaming it or changing its owner keeps the identity.

import { statSync } from 'node:fs';
import path from 'node:path';

/** File systems round the times of a file differently. */
const timeToleranceMs = 2_000;

export function fileIdOf(file: string): string {
  const { ino, birthtimeNs } = statSync(file, { bigint: true });
  // Linux reuses inode numbers at once. Windows gives a file the creation time of the one that it replaces.
  const isByTime = process.platform === 'linux' && birthtimeNs > 0n && hasBirthTimes(file);
  return isByTime ? `created:${birthtimeNs}` : `inode:${ino}`;
}

/** Returns when a file was created, if that is after its last change, as with `tar`, `cp -a` and `rsync -a`. */
export function copiedAtMs(file: string): number | undefined {
  const { birthtimeMs, mtimeMs } = statSync(file);
  return birthtimeMs > mtimeMs + timeToleranceMs && hasBirthTimes(file) ? birthtimeMs : undefined;
}

/** Without `statx`, Node reports the ctime of every file as its creation time, and `chown` changes that. */
function hasBirthTimes(file: string): boolean {
  return [path.dirname(file), path.sep].some((directory) => {
    const { birthtimeMs, ctimeMs } = statSync(directory);
    return birthtimeMs !== ctimeMs;
  });
}
