// Opens SQLite files with better-sqlite3, or with Node's own SQLite where its binary does not load. On Linux that binary
// needs glibc 2.34, and Node only 2.28. Both write the same format, and respect each other's locks.

import { createRequire } from 'node:module';
import type BetterSqlite from 'better-sqlite3';
import { hasNodeSqlite, nodeSqliteCode, openNodeSqlite } from './node-sqlite.ts';
import type { Database, OpenSettings } from './database.ts';

export type { Database };

/** Loaded on first use, because many commands open no file. */
let Sqlite: typeof BetterSqlite | undefined;
let library: 'better-sqlite3' | 'node:sqlite' | undefined;

/** Returns the library that opens files on this system. */
export function sqliteLibrary(): NonNullable<typeof library> {
  if (library !== undefined) return library;
  try {
    Sqlite = createRequire(import.meta.url)('better-sqlite3') as typeof BetterSqlite;
    new Sqlite(':memory:').close();
    library = 'better-sqlite3';
  } catch (thrown) {
    if (!isLoadFailure(thrown)) throw thrown;
    // A Node can be built or started without its SQLite.
    if (!hasNodeSqlite()) throw thrown;
    library = 'node:sqlite';
  }
  return library;
}

export function openSqlite(file: string, settings: OpenSettings): Database {
  if (sqliteLibrary() === 'node:sqlite' || Sqlite === undefined)
    return openNodeSqlite(file, settings);
  const { readOnly = false, timeoutMs } = settings;
  const database = new Sqlite(file, { readonly: readOnly, timeout: timeoutMs });
  return {
    exec: (sql) => void database.exec(sql),
    prepare: (sql) => database.prepare(sql),
    pragma: (text) => database.pragma(text, { simple: true }),
    rows: <Row>(table: string, columns: string) =>
      database.prepare<[], Row>(`SELECT ${columns} FROM ${table}`).raw().iterate(),
    transaction: (work) => database.transaction(work)(),
    close: () => void database.close(),
  };
}

/** Makes each transaction survive a power cut. */
export function syncFully(database: Database): void {
  database.pragma('synchronous = FULL');
  // On macOS, a plain fsync leaves the data in the drive's cache. Other systems ignore this.
  database.pragma('fullfsync = ON');
}

/** Returns the primary result code (`SQLITE_IOERR` for `SQLITE_IOERR_WRITE`), or `undefined` for other errors. */
export function sqliteCode(thrown: unknown): string | undefined {
  return Sqlite !== undefined && thrown instanceof Sqlite.SqliteError
    ? /^SQLITE_[A-Z]+/.exec(thrown.code)?.[0]
    : nodeSqliteCode(thrown);
}

/** Whether `openSqlite` threw because neither library can be loaded. */
export function isLoadFailure(thrown: unknown): boolean {
  const { code } = thrown as { readonly code?: unknown };
  return ['ERR_DLOPEN_FAILED', 'ERR_DLOPEN_DISABLED', 'MODULE_NOT_FOUND'].includes(String(code));
}
