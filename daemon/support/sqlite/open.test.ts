// The project `node-sqlite` runs this file and the tests of the store again, on a Node that loads no native library.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openSqlite, sqliteCode, sqliteLibrary, type Database } from './open.ts';

function open(file: string, timeoutMs = 0): Database {
  const database = openSqlite(file, { timeoutMs });
  onTestFinished(() => database.close());
  return database;
}

function codeOf(action: () => unknown): string | undefined {
  try {
    action();
  } catch (thrown) {
    return sqliteCode(thrown);
  }
  return 'no error';
}

it('uses better-sqlite3 wherever it loads', () => {
  expect(sqliteLibrary()).toBe(process.env.TEST_SQLITE ?? 'better-sqlite3');
});

it('returns cells as they were written', () => {
  const database = open(':memory:');
  database.exec('CREATE TABLE t (key TEXT, whole INTEGER, part REAL) STRICT');
  const rows = [
    ['a\0日本', 2 ** 52 + 1, 0.1 + 0.2],
    ['', 0, -1e300],
  ];
  for (const row of rows) database.prepare('INSERT INTO t VALUES (?, ?, ?)').run(...row);
  expect([...database.rows('t', 'key, whole, part')]).toEqual(rows);
});

it('undoes a part of a transaction, or all of it', () => {
  const database = open(':memory:');
  database.exec('CREATE TABLE t (x INTEGER PRIMARY KEY)');
  const put = (...values: number[]): void =>
    database.transaction(() => {
      for (const x of values) database.prepare('INSERT INTO t VALUES (?)').run(x);
    });
  expect(codeOf(() => put(1, 1))).toBe('SQLITE_CONSTRAINT');
  database.transaction(() => {
    put(2);
    expect(codeOf(() => put(3, 2))).toBe('SQLITE_CONSTRAINT');
    put(4);
  });
  expect([...database.rows('t', 'x')]).toEqual([[2], [4]]);
});

it('waits for a locked file as long as it was told, and creates none that it should only read', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'syncer-sqlite-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'file');
  expect(codeOf(() => openSqlite(file, { readOnly: true, timeoutMs: 0 }))).toBe('SQLITE_CANTOPEN');
  open(file).exec('BEGIN EXCLUSIVE');
  const second = open(file, 7);
  expect(second.pragma('busy_timeout')).toBe(7);
  expect(codeOf(() => second.exec('BEGIN EXCLUSIVE'))).toBe('SQLITE_BUSY');
});
