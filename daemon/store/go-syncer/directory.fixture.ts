// The files of a real Go syncer 1.4.8, node `north-1`, after a kill. It had copies of `orders-2` to `orders-31` from the
// ServiceCenter of `south` and of one instance from the Eureka of `west`. The earlier bbolt file is from before
// `orders-31` replaced `orders-1`. The unused end of the log is cut off.

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { onTestFinished } from 'vitest';
import { openSqlite } from '../../support/sqlite/open.ts';

export function temporaryDirectory(): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'go-syncer-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Writes the etcd directory, and returns the paths of its files. */
export function writeGoSyncerData(directory: string, bolt: 'db' | 'earlier-db' = 'db') {
  const db = path.join(directory, 'member', 'snap', 'db');
  const wal = path.join(directory, 'member', 'wal', `${'0'.repeat(16)}-${'0'.repeat(16)}.wal`);
  for (const [name, file] of Object.entries({ [bolt]: db, wal })) {
    const packed = readFileSync(new URL(`fixtures/1.4-${name}.gz`, import.meta.url));
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, gunzipSync(packed));
  }
  return { db, wal };
}

/** Locks a further file of the log until the test ends, as a running etcd does. */
export function pretendRunning(directory: string): void {
  const name = `${'1'.padStart(16, '0')}-${'ff'.padStart(16, '0')}.wal`;
  const lock = openSqlite(path.join(directory, 'member', 'wal', name), { timeoutMs: 0 });
  lock.exec('BEGIN EXCLUSIVE');
  onTestFinished(() => lock.close());
}
