// Opens the state file. A broken one is set aside, and a new one started.

import { readdirSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { renameWithRetry } from '../../../proto/system/replace-file.ts';
import { openSqlite, sqliteCode, syncFully, type Database } from '../../support/sqlite/open.ts';
import { migrate } from './migrations.ts';
import type { Store } from '../ports.ts';
import { verifyRows } from './rows.ts';

export interface DatabaseSettings {
  readonly file: string;
  /** How many entries of the audit log are kept. Each takes about 300 bytes. */
  readonly maxAuditEntries: number;
  /** Largest size of the file in pages of 4 KiB. Beyond it, writes fail as on a full disk. */
  readonly maxPages: number | undefined;
  readonly nowMs: number;
}

export interface OpenedDatabase {
  readonly database: Database;
  readonly origin: Store['origin'];
}

/**
 * SQLite's page cache in KiB, allocated as needed. With the default of 2 MB, a large import reads back its own pages.
 */
const cacheKb = 16_000;
/**
 * How many pages the journal holds before they are written to the file. A higher value writes pages less often during
 * an import, but makes the journal larger (4 KiB per page), and a start after a crash slower.
 */
const journalPages = 4_000;

/** How many broken files are kept for investigation. */
const brokenFilesKept = 3;

/**
 * Opens the file and checks its pages, its tables, and the sum of every row. A file that is damaged, empty or no
 * database is renamed to `<file>.broken-<time>`. Throws for any other problem: missing rights, a full disk, a newer
 * version.
 */
export function openDatabase(settings: DatabaseSettings): OpenedDatabase {
  const size = statSync(settings.file, { throwIfNoEntry: false })?.size;
  if (size === undefined) {
    // A journal without its file would be applied to the new one.
    removeJournals(settings.file);
    return {
      database: open(settings, 'new'),
      origin: { kind: 'fresh', detail: 'there was no file' },
    };
  }
  let damage: string;
  if (size === 0) damage = 'the file was empty';
  else {
    try {
      return {
        database: open(settings, 'existing'),
        origin: { kind: 'opened', detail: 'the file is whole' },
      };
    } catch (thrown) {
      if (!isDamage(thrown)) throw thrown;
      damage = thrown.message;
    }
  }
  const aside = setAside(settings.file, settings.nowMs);
  const detail = `${damage}; set aside as ${path.basename(aside)}`;
  return { database: open(settings, 'new'), origin: { kind: 'rebuilt', detail } };
}

function open(settings: DatabaseSettings, file: 'new' | 'existing'): Database {
  const database = openSqlite(settings.file, { timeoutMs: 2000 });
  try {
    database.pragma('journal_mode = WAL');
    // Transactions are rare enough that each can wait for the disk. So a power cut loses no more than a crash.
    syncFully(database);
    // Its size then tells what a transaction has written.
    database.pragma('journal_size_limit = 0');
    // Otherwise a statement that deletes many rows first copies their pages to a temporary file.
    database.pragma('temp_store = MEMORY');
    database.pragma(`cache_size = -${cacheKb}`);
    database.pragma(`wal_autocheckpoint = ${journalPages}`);
    if (settings.maxPages !== undefined) {
      database.pragma(`max_page_count = ${settings.maxPages}`);
    }
    const check = database.pragma('quick_check(1)');
    if (check !== 'ok') throw new Damage(String(check));
    // SQLite takes a file that is shorter than a page for an empty database.
    if (file === 'existing' && !hasState(database)) throw new Damage('the file holds no state');
    migrate(database, settings.file, settings.nowMs);
    if (!isDeepStrictEqual(schemaOf(database), expectedSchema())) {
      throw new Damage('its tables are not those of this format');
    }
    const broken = verifyRows(database);
    if (broken !== undefined) throw new Damage(broken);
    return database;
  } catch (thrown) {
    database.close();
    throw thrown;
  }
}

/** Returns the schema that the migrations create. A flipped bit in a table's definition would break no page. */
function expectedSchema(): readonly unknown[] {
  const database = openSqlite(':memory:', { timeoutMs: 0 });
  try {
    migrate(database, ':memory:', 0);
    return schemaOf(database);
  } finally {
    database.close();
  }
}

function schemaOf(database: Database): readonly unknown[] {
  const sql = 'SELECT type, name, tbl_name, sql FROM sqlite_schema ORDER BY type, name';
  return database.prepare(sql).all();
}

function hasState(database: Database): boolean {
  const sql = `SELECT 1 FROM sqlite_schema WHERE name = 'migration'`;
  return database.prepare(sql).get() !== undefined;
}

class Damage extends Error {}

/** SQLite's codes for wrong content, as opposed to problems with access. */
const damageCode = /^SQLITE_(CORRUPT|NOTADB|ERROR|CONSTRAINT|MISMATCH|FORMAT)/;

function isDamage(thrown: unknown): thrown is Error {
  return thrown instanceof Damage || damageCode.test(sqliteCode(thrown) ?? '');
}

function setAside(file: string, nowMs: number): string {
  const stamp = new Date(nowMs).toISOString().replaceAll(/[:.]/g, '-');
  const aside = `${file}.broken-${stamp}`;
  renameWithRetry(file, aside);
  for (const journal of ['-wal', '-shm']) {
    if (statSync(file + journal, { throwIfNoEntry: false }) !== undefined) {
      renameWithRetry(file + journal, aside + journal);
    }
  }
  const directory = path.dirname(file);
  const prefix = `${path.basename(file)}.broken-`;
  const all = readdirSync(directory).filter((name) => name.startsWith(prefix));
  const stamps = [...new Set(all.map((name) => name.replace(/-(wal|shm)$/, '')))].sort();
  const old = new Set(stamps.slice(0, -brokenFilesKept));
  for (const name of all) {
    if (old.has(name.replace(/-(wal|shm)$/, ''))) rmSync(path.join(directory, name));
  }
  return aside;
}

function removeJournals(file: string): void {
  for (const journal of ['-wal', '-shm']) rmSync(file + journal, { force: true });
}
