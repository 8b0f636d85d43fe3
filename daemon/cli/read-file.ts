// Reads a file that was named on the command line.

import { SyncerError } from '../../proto/errors.ts';
import { readConfigText } from '../config/machine.ts';

/** Throws `request.file-unreadable` or `file.encoding`. */
export function readGiven(file: string): string {
  try {
    return readConfigText(file);
  } catch (cause) {
    if (cause instanceof SyncerError) throw cause;
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new SyncerError('request.file-unreadable', { file, reason }, cause);
  }
}
