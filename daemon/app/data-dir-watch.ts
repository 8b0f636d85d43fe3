// Notices when the data directory was deleted. Open files go on working then, but store nothing. After a restart the
// daemon creates the directory again, and fills it from the registry and the peers.

import { hasDataFile } from '../store/data-dir/files.ts';
import { every, type Clock } from '../support/clock.ts';

const checkEveryMs = 5_000;
/** A file system that is being remounted may be away for a moment. */
const maxMisses = 3;

/** Resolves when the directory was missing several times in a row; never after `stop`. */
export function dataDirGone(
  directory: string,
  clock: Clock,
): { readonly gone: Promise<string>; readonly stop: () => void } {
  const { promise, resolve } = Promise.withResolvers<string>();
  let missing = 0;
  const timer = every(clock, checkEveryMs, () => {
    missing = hasDataFile(directory, 'lock') ? 0 : missing + 1;
    if (missing >= maxMisses) resolve('data-dir-gone');
  });
  return { gone: promise, stop: () => timer.cancel() };
}
