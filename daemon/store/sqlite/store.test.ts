import fc from 'fast-check';
import {
  copyFileSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../support/clock.ts';
import { silentLogger } from '../../support/logger.ts';
import { seededRandom } from '../../support/random.ts';
import { openDatabase } from './open-database.ts';
import type { OpenedDatabase } from './open-database.ts';
import type { Mapping, Store } from '../ports.ts';
import { operationWriter, readMappings } from './rows.ts';
import { openSqliteStore } from './store.ts';
import type { SqliteStoreSettings } from './store.ts';
import { describeStoreContract, sampleAudit, sampleMapping } from '../store-contract.fixture.ts';
import { WriteQueue } from './write-queue.ts';

const context = { clock: systemClock, random: seededRandom(1), logger: silentLogger };

const open = (settings: SqliteStoreSettings): Promise<Store> => openSqliteStore(settings, context);

describeStoreContract('SQLite', (directory) => open({ directory }));

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(path.join(os.tmpdir(), 'syncer-sqlite-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

const fileOf = (where: string): string => path.join(where, 'state.db');

describe('a damaged file', () => {
  /** A directory with 300 mappings and all other kinds of rows, closed properly. */
  let pattern: string;
  const wanted = Array.from({ length: 300 }, (_, number) => sampleMapping(number));
  const sorted = (mappings: readonly Mapping[]): Mapping[] =>
    [...mappings].sort((left, right) => left.hash - right.hash);

  beforeAll(async () => {
    pattern = mkdtempSync(path.join(os.tmpdir(), 'syncer-pattern-'));
    const store = await open({ directory: pattern });
    store.startEpoch('e1');
    for (const mapping of wanted) store.putMapping(mapping);
    store.putExported({ kind: 'service', key: 'k', revision: 3, hash: 9, originTimeMs: 1 });
    store.putState('paused', 'west');
    await store.close();
  });
  afterAll(() => rmSync(pattern, { recursive: true }));

  /** Opens the file without a worker, because these tests do so some hundred times. */
  const openInPlace = (where: string, nowMs = 1): OpenedDatabase =>
    openDatabase({ file: fileOf(where), maxAuditEntries: 10, maxPages: undefined, nowMs });

  /** Opens the file. Expects either exactly the old state, or a new one and the old file set aside. */
  function expectWholeOrRebuilt(where: string): Store['origin']['kind'] {
    const { database, origin } = openInPlace(where);
    try {
      const mappings = [...readMappings(database)];
      const asideFiles = readdirSync(where).filter((name) => name.includes('.broken-'));
      if (origin.kind === 'rebuilt') {
        expect(mappings).toEqual([]);
        expect(asideFiles.length).toBeGreaterThan(0);
        expect(origin.detail).toContain('set aside as state.db.broken-');
      } else {
        expect(origin.kind).toBe('opened');
        expect(sorted(mappings)).toEqual(wanted);
        expect(asideFiles).toEqual([]);
      }
      operationWriter(database).apply({ type: 'put-mapping', mapping: sampleMapping(1000) });
      return origin.kind;
    } finally {
      database.close();
    }
  }

  const copy = (): string => {
    const where = mkdtempSync(path.join(directory, 'copy-'));
    copyFileSync(fileOf(pattern), fileOf(where));
    return where;
  };

  it('that is empty is set aside', () => {
    const where = copy();
    truncateSync(fileOf(where), 0);
    expect(expectWholeOrRebuilt(where)).toBe('rebuilt');
  });

  it('that is not a database is set aside', () => {
    const where = copy();
    writeFileSync(fileOf(where), 'not a database '.repeat(500));
    expect(expectWholeOrRebuilt(where)).toBe('rebuilt');
  });

  it('cut anywhere is set aside', () => {
    const size = readFileSync(fileOf(pattern)).length;
    for (const length of [1, 50, 100, 4096, 8192, size >> 1, size - 4096, size - 1]) {
      const where = copy();
      truncateSync(fileOf(where), length);
      expect([length, expectWholeOrRebuilt(where)]).toEqual([length, 'rebuilt']);
    }
  });

  it('with changed bytes is either intact or set aside, never wrong', () => {
    const whole = readFileSync(fileOf(pattern));
    let rebuilt = 0;
    const change = fc.tuple(
      fc.nat(whole.length - 1),
      fc.uint8Array({ minLength: 1, maxLength: 64 }),
    );
    fc.assert(
      fc.property(fc.array(change, { minLength: 1, maxLength: 3 }), (changes) => {
        const where = copy();
        const bytes = Buffer.from(whole);
        for (const [offset, noise] of changes)
          bytes.set(noise.slice(0, whole.length - offset), offset);
        writeFileSync(fileOf(where), bytes);
        if (expectWholeOrRebuilt(where) === 'rebuilt') rebuilt += 1;
      }),
      { numRuns: 100 },
    );
    expect(rebuilt).toBeGreaterThan(0);
  });

  it.each(['time_ms', 'held_since_ms', 'export_epoch', "proof <> ''"])(
    'with one changed letter in the definition of %s is set aside',
    (word) => {
      const where = copy();
      const bytes = readFileSync(fileOf(where));
      const offset = bytes.indexOf(word);
      expect(offset).toBeGreaterThan(0);
      bytes[offset + 1] = 'A'.charCodeAt(0);
      writeFileSync(fileOf(where), bytes);
      expect(expectWholeOrRebuilt(where)).toBe('rebuilt');
    },
  );

  it('with one flipped bit inside a value is set aside, although its pages are valid', async () => {
    const where = copy();
    const bytes = readFileSync(fileOf(where));
    const offset = bytes.indexOf('origin-instance-77');
    expect(offset).toBeGreaterThan(0);
    bytes[offset + 16] = (bytes[offset + 16] ?? 0) ^ 1;
    writeFileSync(fileOf(where), bytes);
    const store = await open({ directory: where });
    expect(store.origin).toMatchObject({ kind: 'rebuilt' });
    expect(store.origin.detail).toContain('a row of mapping is damaged');
    await store.close();
  });

  it('with an integer that no number can hold is set aside', () => {
    const where = copy();
    const database = new DatabaseSync(fileOf(where));
    database.exec('UPDATE export_key SET hash = 1 << 60');
    database.close();
    expect(expectWholeOrRebuilt(where)).toBe('rebuilt');
  });

  it('is kept, but only the last three', () => {
    const where = copy();
    for (let round = 0; round < 5; round += 1) {
      truncateSync(fileOf(where), 10);
      openInPlace(where, round).database.close();
    }
    const aside = readdirSync(where).filter((name) => /broken-[\dTZ-]+$/.test(name));
    expect(aside).toHaveLength(3);
  });

  it('with a missing or damaged journal opens in an earlier state', async () => {
    const source = mkdtempSync(path.join(directory, 'live-'));
    const live = await open({ directory: source });
    live.putState('before', '1');
    await live.flush();
    for (const treat of ['gone', 'garbled'] as const) {
      const where = mkdtempSync(path.join(directory, 'wal-'));
      copyFileSync(fileOf(source), fileOf(where));
      const journal = `${fileOf(source)}-wal`;
      expect(existsSync(journal)).toBe(true);
      if (treat === 'garbled') {
        const bytes = readFileSync(journal);
        for (let offset = 24; offset < bytes.length; offset += 97) bytes[offset] = 0xa5;
        writeFileSync(`${fileOf(where)}-wal`, bytes);
      }
      const store = await open({ directory: where });
      const state = await store.loadState();
      expect([undefined, '1']).toContain(state.get('before'));
      store.putState('after', '2');
      await store.flush();
      await store.close();
    }
    await live.close();
  });

  it('of a newer version is refused and left as it is', async () => {
    const where = copy();
    const database = new DatabaseSync(fileOf(where));
    database.exec(`INSERT INTO migration VALUES (99, 'from the future', 0)`);
    database.close();
    await expect(open({ directory: where })).rejects.toMatchObject({
      code: 'store.newer-version',
      parameters: { found: 99, known: 1 },
    });
    expect(readdirSync(where).some((name) => name.includes('.broken-'))).toBe(false);
  });
});

describe('a disk that refuses', () => {
  it('is reported in words, and nothing is lost once there is space again', async () => {
    const small = await open({ directory, maxPages: 40 });
    for (let number = 0; number < 5000; number += 1) small.putMapping(sampleMapping(number));
    await expect(small.flush()).rejects.toMatchObject({ code: 'store.unwritable' });
    // Exactly the words of SQLite, which readers get in their language.
    expect(small.writeError).toBe('database or disk is full (SQLITE_FULL)');
    // Most of the pending writes are deleted again, so that there is enough space.
    for (let number = 100; number < 5000; number += 1) small.deleteMapping(sampleMapping(number));
    await until(() => small.writeError === undefined);
    await small.flush();
    expect(await small.loadMappings()).toHaveLength(100);
    await small.close();
  });

  it('needs no more memory for further changes of a pending write', () => {
    const queue = new WriteQueue();
    for (let leaseSeconds = 0; leaseSeconds < 3; leaseSeconds += 1) {
      queue.add({ type: 'put-mapping', mapping: { ...sampleMapping(1), leaseSeconds } });
    }
    expect(queue.size).toBe(1);
  });

  it('shows pending audit entries', async () => {
    const small = await open({ directory, maxPages: 40 });
    for (let number = 0; number < 5000; number += 1) small.putMapping(sampleMapping(number));
    small.audit.append(sampleAudit(1));
    await expect(small.flush()).rejects.toMatchObject({ code: 'store.unwritable' });
    expect(await small.audit.read({ limit: 3 })).toEqual([sampleAudit(1)]);
    await small.close();
  });
});

describe('the file', () => {
  it('keeps only the newest entries of the audit log', async () => {
    const store = await open({ directory, maxAuditEntries: 50 });
    const removed = (number: number) => ({ ...sampleAudit(number), action: 'removed' });
    for (let number = 0; number < 2500; number += 1) store.audit.append(removed(number));
    const entries = await store.audit.read({ limit: 1000 });
    expect(entries).toHaveLength(50);
    expect(entries.at(-1)).toEqual(removed(2450));
    await store.close();
  });

  it('keeps the actions of people, however much an import writes later', async () => {
    const store = await open({ directory, maxAuditEntries: 50 });
    const paused = { ...sampleAudit(0), action: 'paused' };
    store.audit.append(paused);
    for (let number = 1; number < 2500; number += 1) {
      store.audit.append({ ...sampleAudit(number), action: 'created' });
    }
    const entries = await store.audit.read({ limit: 1000 });
    expect(entries).toHaveLength(51);
    expect(entries.at(-1)).toEqual(paused);
    await store.close();
  });

  it('accepts the other writes of a batch if one is impossible', async () => {
    const store = await open({ directory });
    store.putState('one', '1');
    store.putMapping({ ...sampleMapping(1), leaseSeconds: Number.NaN });
    store.putState('two', '2');
    await store.flush();
    expect([...(await store.loadState()).keys()].sort()).toEqual(['one', 'two']);
    expect(await store.loadMappings()).toEqual([]);
    await store.close();
  });

  it('rejects with the reason if it cannot be created', async () => {
    await expect(open({ directory: path.join(directory, 'missing') })).rejects.toMatchObject({
      code: 'store.unwritable',
    });
  });
});

async function until(condition: () => boolean): Promise<void> {
  const deadline = Date.now() + 20_000;
  while (!condition()) {
    if (Date.now() > deadline) throw new Error('the condition never came true');
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}
