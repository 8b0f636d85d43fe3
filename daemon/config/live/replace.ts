// Writes the configuration file and the version before it.

import {
  chmodSync,
  chownSync,
  copyFileSync,
  existsSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { renameWithRetry } from '../../../proto/replace-file.ts';

/**
 * Writes the whole file or nothing. Only the owner may read it: it may hold a password. As root, owner and rights
 * are those of `like`: the daemon has a user of its own, and reads the file after `sudo syncer config set`, too. Throws
 * `settings.unwritable`.
 */
export function replaceConfig(file: string, text: string, like: string): void {
  // People keep their settings elsewhere, and link to them.
  const place = existsSync(file) ? realpathSync(file) : file;
  const unfinished = `${place}.new`;
  try {
    writeFileSync(unfinished, text, { mode: 0o600, flush: true });
    if (process.getuid?.() === 0) {
      const isNew = !existsSync(like);
      const { uid, gid, mode } = statSync(isNew ? dirname(like) : like);
      chownSync(unfinished, uid, gid);
      if (!isNew) chmodSync(unfinished, mode & 0o777);
    }
    put(unfinished, place);
  } catch (cause) {
    if (statSync(unfinished, { throwIfNoEntry: false })?.isFile() === true) rmSync(unfinished);
    const reason = errorMessage(cause);
    throw new SyncerError('settings.unwritable', { file: like, reason }, cause);
  }
}

function put(unfinished: string, file: string): void {
  try {
    renameWithRetry(unfinished, file);
  } catch (thrown) {
    // A single file that is mounted into a container, or open in an editor on Windows, can be written, but not replaced.
    if (!['EBUSY', 'EPERM'].includes((thrown as NodeJS.ErrnoException).code ?? '')) throw thrown;
    copyFileSync(unfinished, file);
    rmSync(unfinished);
  }
}
