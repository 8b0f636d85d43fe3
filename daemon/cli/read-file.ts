// Reads a file that was named on the command line.

import { existsSync } from 'node:fs';
import { errorCode, errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import { readConfigText } from '../../proto/system/read-config-text.ts';
import { hasLeftRoot, withRightsFor } from '../config/service-user.ts';

const readByRoot = new Map<string, string>();
const ahead = new Map<string, string>();

/** Like `readConfigText`. A file of root's own stays readable for a command that has read it before it gave up root. */
export function readWithRights(file: string): string {
  try {
    return withRightsFor(file, () => {
      const text = readConfigText(file);
      if (process.geteuid?.() === 0) readByRoot.set(file, text);
      return text;
    });
  } catch (error) {
    const known = readByRoot.get(file);
    if (known === undefined || !hasLeftRoot() || errorCode(error) !== 'EACCES') throw error;
    return known;
  }
}

/** Reads a file as root for the next `readGiven`. A pipe can be read only once. */
export function readAhead(file: string): void {
  if (process.getuid?.() === 0 && existsSync(file)) ahead.set(file, readGiven(file));
}

/** Throws `request.file-unreadable` or `file.encoding`. */
export function readGiven(file: string): string {
  const text = ahead.get(file);
  ahead.delete(file);
  try {
    return text ?? readWithRights(file);
  } catch (cause) {
    if (cause instanceof SyncerError) throw cause;
    const reason = errorMessage(cause);
    throw new SyncerError('request.file-unreadable', { file, reason }, cause);
  }
}
