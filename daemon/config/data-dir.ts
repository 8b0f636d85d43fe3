// The data directory, which belongs to one user, and to one daemon at a time.

import { accessSync, chmodSync, constants, statSync } from 'node:fs';
import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import { makePrivate } from '../../proto/service/windows-acl.ts';
import { removeDataFile, writeDataFile } from '../store/data-dir/files.ts';
import { dataPath } from '../store/data-dir/table.ts';
import { makeDirectory } from '../../proto/system/make-directory.ts';
import { isLoadFailure, type Database } from '../support/sqlite/open.ts';
import { readHolder, takeLock } from './data-dir-lock.ts';

export interface HeldDataDir {
  readonly directory: string;
  /** Releases the directory for the next daemon. */
  release(): void;
}

/** The locks of this process. Without a reference to the database, SQLite would release its lock. */
const locks = new Set<Database>();

/**
 * Creates the directory, closes it to other users, and holds it until `release` or the end of the process. Throws
 * `data-dir.held` with the holder, or `data-dir.unusable` or `runtime.no-sqlite` with the reason.
 */
export function holdDataDir(directory: string, nowMs: number): HeldDataDir {
  let lock: Database | undefined;
  try {
    makeDirectory(directory);
    if (process.platform === 'win32') makePrivate(directory);
    else closeToOthers(directory);
    lock = takeLock(dataPath(directory, 'lock'));
    if (lock !== undefined) writeHolder(directory, nowMs);
  } catch (thrown) {
    lock?.close();
    const reason = errorMessage(thrown);
    if (isLoadFailure(thrown)) throw new SyncerError('runtime.no-sqlite', { reason }, thrown);
    throw new SyncerError('data-dir.unusable', { directory, reason }, thrown);
  }
  if (lock === undefined) {
    const holder = readHolder(directory);
    throw new SyncerError('data-dir.held', {
      directory,
      pid: holder === undefined ? '?' : String(holder.pid),
      since: holder === undefined ? '?' : new Date(holder.startedAtMs).toISOString(),
    });
  }
  const held = lock;
  locks.add(held);
  return {
    directory,
    release() {
      removeDataFile(directory, 'holder.json');
      held.close();
      locks.delete(held);
    },
  };
}

/** People may have created it readable for everybody, but it contains keys. */
function closeToOthers(directory: string): void {
  try {
    chmodSync(directory, 0o700);
  } catch (thrown) {
    // A volume of Kubernetes belongs to root, who lets our group write there (fsGroup).
    if (statSync(directory).uid !== 0) throw thrown;
    accessSync(directory, constants.R_OK | constants.W_OK | constants.X_OK);
  }
}

function writeHolder(directory: string, nowMs: number): void {
  const startedAtMs = Math.round(nowMs);
  writeDataFile(directory, 'holder.json', JSON.stringify({ pid: process.pid, startedAtMs }));
}
