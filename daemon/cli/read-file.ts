// Reads a file that was named on the command line.

import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import { readConfigText } from '../config/machine.ts';

/** Throws `request.file-unreadable` or `file.encoding`. */
export function readGiven(file: string): string {
  try {
    return readConfigText(file);
  } catch (cause) {
    if (cause instanceof SyncerError) throw cause;
    const reason = errorMessage(cause);
    throw new SyncerError('request.file-unreadable', { file, reason }, cause);
  }
}
