// Makes a directory with its parents. Node's own `recursive` never returns if the file system answers "no such file"
// for a directory that it cannot make (`/proc/x`).

import { mkdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { errorCode } from '../error-message.ts';

/** Makes a directory (0700), and missing parents. Throws the system's error. */
export function makeDirectory(directory: string): void {
  const missing: string[] = [];
  let above = path.resolve(directory);
  while (!isThere(above)) {
    missing.push(above);
    above = path.dirname(above);
  }
  if (missing.length > 0 && !statSync(above).isDirectory()) {
    // Windows would say "no such file" instead.
    const message = `ENOTDIR: not a directory, mkdir '${directory}'`;
    throw Object.assign(new Error(message), { code: 'ENOTDIR' });
  }
  for (const one of missing.reverse()) {
    try {
      mkdirSync(one, { mode: 0o700 });
    } catch (thrown) {
      // Another process was faster.
      if (errorCode(thrown) !== 'EEXIST') throw thrown;
    }
  }
}

/** A file in the way counts, too. */
function isThere(place: string): boolean {
  if (path.dirname(place) === place) return true;
  try {
    return statSync(place, { throwIfNoEntry: false }) !== undefined;
  } catch (thrown) {
    // `ENOTDIR`: something above is a file.
    if (errorCode(thrown) === 'ENOTDIR') return false;
    throw thrown;
  }
}
