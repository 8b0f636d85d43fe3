import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openDatabase } from './open-database.ts';

it('waits for the disk at each transaction, and on macOS for the cache of the drive', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'syncer-open-'));
  const file = path.join(folder, 'state.db');
  const { database } = openDatabase({ file, maxAuditEntries: 1, maxPages: undefined, nowMs: 0 });
  onTestFinished(() => {
    database.close();
    rmSync(folder, { recursive: true });
  });
  expect([database.pragma('synchronous'), database.pragma('fullfsync')]).toEqual([2, 1]);
});
