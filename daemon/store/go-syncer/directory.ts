// What can be told about the etcd directory of a Go syncer without reading its keys.

import { existsSync, statSync } from 'node:fs';
import path from 'node:path';
import { errorCode } from '../../../proto/error-message.ts';
import { openSqlite, sqliteCode } from '../../support/sqlite/open.ts';
import { BoltFile } from './bolt-file.ts';
import { memberIdOf, walFiles } from './wal.ts';

export function boltFileOf(directory: string): string {
  return path.join(directory, 'member', 'snap', 'db');
}

/** etcd closes its directory to other users, so one that we may not enter counts, too. */
export function isEtcdDirectory(directory: string): boolean {
  try {
    return statSync(path.join(directory, 'member')).isDirectory();
  } catch (thrown) {
    return errorCode(thrown) === 'EACCES' && existsSync(directory);
  }
}

/** Returns when etcd wrote last, or `undefined` if its files are missing or of another user. */
export function writtenAtMs(directory: string): number | undefined {
  try {
    const files = [boltFileOf(directory), ...walFiles(directory).slice(-1)];
    return Math.floor(Math.max(...files.map((file) => statSync(file).mtimeMs)));
  } catch {
    return undefined;
  }
}

/**
 * Whether an etcd runs in the directory, which locks the last file of its log. Node cannot test a lock, but SQLite does
 * before it reads a file, also across containers.
 */
export function isInUse(directory: string): boolean {
  try {
    const file = walFiles(directory).at(-1);
    if (file === undefined) return false;
    const probe = openSqlite(file, { readOnly: true, timeoutMs: 0 });
    try {
      probe.exec('PRAGMA schema_version');
    } finally {
      probe.close();
    }
    return false;
  } catch (thrown) {
    return sqliteCode(thrown) === 'SQLITE_BUSY';
  }
}

/** Returns the name of the Go syncer's node, which is also that of its etcd member, if it can be read. */
export function nodeNameOf(directory: string): string | undefined {
  try {
    const bolt = new BoltFile(boltFileOf(directory));
    try {
      const members = [...bolt.entries('members')];
      const log = walFiles(directory).at(-1);
      const id = members.length === 1 || log === undefined ? undefined : memberIdOf(log);
      const own = members.find(([key]) => members.length === 1 || String(key) === id?.toString(16));
      return own && (JSON.parse(String(own[1])) as { name?: string }).name;
    } finally {
      bolt.close();
    }
  } catch {
    // Reading the keys reports the reason.
    return undefined;
  }
}
