// What can be told about the etcd directory of a Go syncer without reading its keys.

import { existsSync, statSync } from 'node:fs';
import path from 'node:path';
import { openSqlite, sqliteCode } from '../../support/sqlite.ts';
import { BoltFile } from './bolt-file.ts';
import { memberIdOf, walFiles } from './wal.ts';

export function boltFileOf(directory: string): string {
  return path.join(directory, 'member', 'snap', 'db');
}

export function isEtcdDirectory(directory: string): boolean {
  return existsSync(path.join(directory, 'member'));
}

/** Returns when etcd wrote last. Throws if the files cannot be read. */
export function writtenAtMs(directory: string): number {
  const files = [boltFileOf(directory), ...walFiles(directory).slice(-1)];
  return Math.floor(Math.max(...files.map((file) => statSync(file).mtimeMs)));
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
