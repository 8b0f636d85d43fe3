// The lock of a data directory, and who holds it.
//
// The lock is the operating system's (SQLite's exclusive lock on `lock`), which releases it however the process ends,
// so locks are never stale. `holder.json` only names the holder.

import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { dataPath } from '../store/data-dir/table.ts';
import { openSqlite, sqliteCode, type Database } from '../support/sqlite/open.ts';

/** Who holds a data directory. */
export interface DataDirHolder {
  readonly directory: string;
  readonly pid: number;
  readonly startedAtMs: number;
}

/** Returns the running daemons with data directories in `stateRoot`. */
export function findHolders(stateRoot: string): readonly DataDirHolder[] {
  let names: readonly string[];
  try {
    names = readdirSync(stateRoot);
  } catch {
    // No daemon of this user has ever run.
    return [];
  }
  return names.flatMap((name) => {
    const directory = path.join(stateRoot, name);
    const holder = readHolder(directory);
    return holder !== undefined && isHeld(directory) ? [holder] : [];
  });
}

/** Whether a daemon is using this directory. */
export function isHeld(directory: string): boolean {
  const file = dataPath(directory, 'lock');
  if (!existsSync(file)) return false;
  try {
    const lock = takeLock(file);
    lock?.close();
    return lock === undefined;
  } catch {
    // Unreadable, so it belongs to another user, and we could not connect to its daemon.
    return false;
  }
}

/** Takes the lock. Returns `undefined` if another process has it. */
export function takeLock(file: string): Database | undefined {
  for (const attempt of ['first', 'after clearing'] as const) {
    const lock = openSqlite(file, { timeoutMs: 0 });
    try {
      lock.exec('PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE');
      return lock;
    } catch (thrown) {
      lock.close();
      const code = sqliteCode(thrown);
      if (code === 'SQLITE_BUSY' || code === 'SQLITE_LOCKED') return undefined;
      // The lock file is always empty, so a file with garbage is not locked.
      if (code !== 'SQLITE_NOTADB' || attempt === 'after clearing') throw thrown;
      rmSync(file);
    }
  }
  return undefined;
}

/** Every command calls this, so it does not load the shared reader and its libraries. */
export function readHolder(directory: string): DataDirHolder | undefined {
  try {
    const text = readFileSync(dataPath(directory, 'holder.json'), 'utf8');
    const { pid, startedAtMs } = JSON.parse(text) as Partial<DataDirHolder>;
    if (!Number.isSafeInteger(pid) || !Number.isSafeInteger(startedAtMs)) return undefined;
    return { directory, pid: pid ?? 0, startedAtMs: startedAtMs ?? 0 };
  } catch {
    // Missing or incomplete. Only the lock matters.
    return undefined;
  }
}
