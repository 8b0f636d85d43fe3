// The folder that etcd gets as `--data-dir`.

import { existsSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { errorCode } from '../../../proto/error-message.ts';
import { renameWithRetry } from '../../../proto/system/replace-file.ts';

/** Returns the folder of a managed member. `directory` is `etcd` below the data directory. */
export function memberFolder(directory: string): string {
  return path.join(directory, 'member');
}

/** Whether it has a write-ahead log. Without one, etcd starts as an empty member. */
export function hasData(folder: string): boolean {
  try {
    return readdirSync(path.join(folder, 'member', 'wal')).some((name) => name.endsWith('.wal'));
  } catch (error) {
    // What may not be read just now is not lost.
    return errorCode(error) !== 'ENOENT' && errorCode(error) !== 'ENOTDIR';
  }
}

/** Renames the data of a member that the cluster has removed. Only the latest such data is kept. */
export function setAside(folder: string): void {
  if (!existsSync(folder)) return;
  rmSync(`${folder}.removed`, { recursive: true, force: true });
  renameWithRetry(folder, `${folder}.removed`);
}
