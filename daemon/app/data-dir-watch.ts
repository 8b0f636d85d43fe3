// Notices when the data directory was deleted. Open files go on working then, but store nothing. After a restart the
// daemon creates the directory again, and fills it from the registry and the peers.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from '../support/clock.ts';

const lookEveryMs = 5_000;
/** A file system that is being remounted may be away for a moment. */
const looks = 3;

/** Resolves when the directory was missing several times in a row; never after `stop`. */
export function dataDirGone(
  directory: string,
  clock: Clock,
): { readonly gone: Promise<string>; readonly stop: () => void } {
  const { promise, resolve } = Promise.withResolvers<string>();
  let missing = 0;
  const look = (): void => {
    missing = existsSync(join(directory, 'lock')) ? 0 : missing + 1;
    if (missing >= looks) resolve('data-dir-gone');
    else timer = clock.after(lookEveryMs, look);
  };
  let timer = clock.after(lookEveryMs, look);
  return { gone: promise, stop: () => timer.cancel() };
}
