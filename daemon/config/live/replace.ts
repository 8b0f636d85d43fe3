// Writes the configuration file and its previous version.

import { existsSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { replaceFile, type Ownership } from '../../../proto/system/replace-file.ts';

/** Writes the whole file or nothing. `configFile` is the configuration that it belongs to. Throws `settings.unwritable`. */
export function replaceConfig(file: string, text: string, configFile: string): void {
  try {
    replaceOrOverwrite(file, text, ownershipLike(configFile));
  } catch (cause) {
    throw new SyncerError(
      'settings.unwritable',
      { file: configFile, reason: errorMessage(cause) },
      cause,
    );
  }
}

/** The daemon has a user of its own, and must still be able to read the file after `sudo syncer config set`. */
function ownershipLike(configFile: string): Ownership {
  if (process.getuid?.() !== 0) return {};
  const isNew = !existsSync(configFile);
  const { uid, gid, mode } = statSync(isNew ? dirname(configFile) : configFile);
  return { chown: { uid, gid }, ...(isNew ? {} : { mode: mode & 0o777 }) };
}

function replaceOrOverwrite(file: string, text: string, ownership: Ownership): void {
  try {
    replaceFile(file, text, ownership);
  } catch (thrown) {
    // A single file that is mounted into a container, or open in an editor on Windows, can be written, but not replaced.
    const { syscall, code = '' } = thrown as NodeJS.ErrnoException;
    if (syscall !== 'rename' || !['EBUSY', 'EPERM'].includes(code)) throw thrown;
    writeFileSync(file, text, { flush: true });
  }
}
