import { readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { readGoSyncerData, type GoSyncerData } from './data.ts';
import { pretendRunning, temporaryDirectory, writeGoSyncerData } from './directory.fixture.ts';
import { nodeNameOf } from './directory.ts';
import { openGoSyncerData } from './saved-data.ts';

function written(bolt?: 'earlier-db') {
  const directory = temporaryDirectory();
  return { directory, ...writeGoSyncerData(directory, bolt) };
}

function change(file: string, edit: (bytes: Buffer) => Buffer): void {
  writeFileSync(file, edit(readFileSync(file)));
}

function originsOf(data: GoSyncerData | undefined): readonly string[] {
  return data?.mappings.map(({ originInstanceId }) => originInstanceId).sort() ?? [];
}

const orders = Array.from({ length: 30 }, (_, index) => `orders-${index + 2}`);
const live = [...orders, 'pay-1:payments:8080'].sort();
const failure = (code: string): unknown => expect.objectContaining({ code });

it('reads the mappings in force and the export, and changes nothing', () => {
  const { directory, db, wal } = written();
  const contents = () => [
    readdirSync(directory, { recursive: true }),
    readFileSync(db, 'hex'),
    readFileSync(wal, 'hex'),
  ];
  const before = contents();
  const data = readGoSyncerData(directory);
  expect(originsOf(data)).toEqual(live);
  expect(data?.mappings.find(({ cluster }) => cluster === 'west')).toEqual({
    cluster: 'west',
    domainProject: 'default/default',
    originServiceId: 'payments',
    originInstanceId: 'pay-1:payments:8080',
    serviceId: '92950ee8864409170835aba90e3fdefe3c71f329',
    instanceId: '671dd96d040c11f2ae36461f56c018ee',
  });
  expect(data?.clusters).toEqual(['south', 'west']);
  expect([...(data?.exported.instances.keys() ?? [])].sort()).toEqual(['rates-1', 'stock-1']);
  // One has a schema that is longer than a page.
  expect([...(data?.exported.services.values() ?? [])].some(({ length }) => length > 6000)).toBe(
    true,
  );
  expect(nodeNameOf(directory)).toBe('north-1');
  expect(contents()).toEqual(before);
});

it('finds nothing in another directory, and refuses one that is in use', () => {
  expect(readGoSyncerData(temporaryDirectory())).toBeUndefined();
  const { directory } = written();
  pretendRunning(directory);
  expect(() => readGoSyncerData(directory)).toThrow(failure('go-syncer.running'));
});

describe('after a kill', () => {
  it('takes from the log what the bbolt file lacks', () => {
    const { directory, wal } = written('earlier-db');
    const whole = readGoSyncerData(written().directory);
    expect(readGoSyncerData(directory)).toMatchObject({ revision: whole?.revision });
    expect(originsOf(readGoSyncerData(directory))).toEqual(live);
    rmSync(wal);
    expect(originsOf(readGoSyncerData(directory))).toContain('orders-1');
    expect(originsOf(readGoSyncerData(directory))).not.toContain('orders-31');
  });

  it('ends at an entry that was not written completely', () => {
    const { directory, wal } = written('earlier-db');
    change(wal, (bytes) => bytes.subarray(0, bytes.lastIndexOf('orders-31')));
    expect(originsOf(readGoSyncerData(directory))).toEqual(expect.arrayContaining(['orders-2']));
    expect(originsOf(readGoSyncerData(directory))).not.toContain('orders-31');
  });

  it.each([0, 4096])('needs only one of the two headers, without that at %i', (offset) => {
    const { directory, db } = written();
    change(db, (bytes) => bytes.fill(0, offset + 40, offset + 60));
    expect(originsOf(readGoSyncerData(directory))).toEqual(live);
  });
});

it.each([
  ['an empty file', 'db', (bytes: Buffer) => bytes.subarray(0, 0)],
  ['a file without its end', 'db', (bytes: Buffer) => bytes.subarray(0, 12_000)],
  ['overwritten headers', 'db', (bytes: Buffer) => bytes.fill('x', 0, 8192)],
  ['pages of zeros', 'db', (bytes: Buffer) => bytes.fill(0, 8192)],
  [
    'a changed entry of the log',
    'wal',
    (bytes: Buffer) =>
      bytes.fill('X', bytes.lastIndexOf('orders-31'), bytes.lastIndexOf('orders-31') + 1),
  ],
] as const)('refuses %s', (_name, file, edit) => {
  const files = written('earlier-db');
  change(files[file], edit);
  expect(() => readGoSyncerData(files.directory)).toThrow(failure('go-syncer.unreadable'));
});

it('reads the directory again only after the Go syncer has written there', () => {
  const { directory, db, wal } = written();
  const dataDir = temporaryDirectory();
  const touch = (seconds: number): void => {
    for (const file of [db, wal]) utimesSync(file, seconds, seconds);
  };
  touch(1_000);
  const first = openGoSyncerData(directory, dataDir);
  expect(first?.writtenAtMs).toBe(1_000_000);
  writeFileSync(db, 'damaged');
  touch(1_000);
  expect(openGoSyncerData(directory, dataDir)).toEqual(first);
  touch(2_000);
  expect(() => openGoSyncerData(directory, dataDir)).toThrow(failure('go-syncer.unreadable'));
  rmSync(path.join(directory, 'member'), { recursive: true });
  expect(openGoSyncerData(directory, dataDir)).toEqual(first);
});
