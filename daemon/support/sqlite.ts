// Opens SQLite files with better-sqlite3, whose npm package has a prebuilt binary for every supported system.

import Sqlite from 'better-sqlite3';

export type Database = Sqlite.Database;

export interface OpenSettings {
  /** Throws if there is no file. */
  readonly readOnly?: boolean;
  /** How long a call waits while another process has locked the file. */
  readonly timeoutMs: number;
}

export function openSqlite(file: string, { readOnly = false, timeoutMs }: OpenSettings): Database {
  return new Sqlite(file, { readonly: readOnly, timeout: timeoutMs });
}

/** Sets or reads a pragma. Returns the first cell of the answer, if any. */
export function pragma(database: Database, text: string): unknown {
  return database.pragma(text, { simple: true });
}

/** Returns the rows of a query as arrays, read as they are taken. */
export function rowsOf<Row extends readonly unknown[]>(
  database: Database,
  sql: string,
): IterableIterator<Row> {
  return database.prepare<[], Row>(sql).raw().iterate();
}

/** Returns the primary result code (`SQLITE_IOERR` for `SQLITE_IOERR_WRITE`), or `undefined` for other errors. */
export function sqliteCode(thrown: unknown): string | undefined {
  return thrown instanceof Sqlite.SqliteError ? /^SQLITE_[A-Z]+/.exec(thrown.code)?.[0] : undefined;
}

/** Whether `openSqlite` threw because this system has no binary of the library, or cannot load it. */
export function isLoadFailure(thrown: unknown): boolean {
  const { code } = thrown as { readonly code?: unknown };
  return code === 'ERR_DLOPEN_FAILED' || code === 'MODULE_NOT_FOUND';
}
