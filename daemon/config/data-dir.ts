// The data directory, which belongs to one user, and to one daemon at a time.
//
// It is locked by the operating system (SQLite's exclusive lock on `lock`), which releases the lock
// however the process ends, so locks are never stale. `holder.json`
// only names the holder.

import { accessSync, chmodSync, constants, existsSync, readdirSync, readFileSync } from 'node:fs';
import { rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import { replaceFile } from '../../proto/replace-file.ts';
import { makePrivate } from '../../proto/service/windows-acl.ts';
import { makeDirectory } from '../support/make-directory.ts';
import { isLoadFailure, openSqlite, sqliteCode, type Database } from '../support/sqlite.ts';

/** Who holds a data directory. */
export interface DataDirHolder {
  readonly directory: string;
  readonly pid: number;
  readonly startedAtMs: number;
}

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
    lock = takeLock(path.join(directory, 'lock'));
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
      rmSync(path.join(directory, 'holder.json'), { force: true });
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
  const file = path.join(directory, 'lock');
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
function takeLock(file: string): Database | undefined {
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

function writeHolder(directory: string, nowMs: number): void {
  const file = path.join(directory, 'holder.json');
  const startedAtMs = Math.round(nowMs);
  replaceFile(file, JSON.stringify({ pid: process.pid, startedAtMs }));
}

function readHolder(directory: string): DataDirHolder | undefined {
  try {
    const text = readFileSync(path.join(directory, 'holder.json'), 'utf8');
    const { pid, startedAtMs } = JSON.parse(text) as Partial<DataDirHolder>;
    if (!Number.isSafeInteger(pid) || !Number.isSafeInteger(startedAtMs)) return undefined;
    return { directory, pid: pid ?? 0, startedAtMs: startedAtMs ?? 0 };
  } catch {
    // Missing or incomplete. Only the lock matters.
    return undefined;
  }
}
