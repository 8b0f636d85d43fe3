import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { watchStorage } from '../../daemon/api/control/durability-check.ts';
import { backUp, copyOf, damage, empty, lose } from './disk.ts';
import { startImporter, type Importer } from './importer.ts';
import { row } from './table.ts';

/** Returns a site that has one copy from `b`, and has paused it. */
async function paused(forMs?: number): Promise<Importer> {
  const a = await startImporter();
  expect(await a.offer(1)).toBe(1);
  a.engine.pause('b', forMs === undefined ? undefined : a.clock.nowMs() + forMs);
  await a.storage.confirmOverrides();
  return a;
}

const isPaused = async (a: Importer): Promise<boolean> => (await a.offer(2)) === 1;

const isRestored = (accident: (file: string) => void) => async () => {
  const before = await paused();
  const a = await before.restart(() => accident(before.stateFile));
  expect(await isPaused(a)).toBe(true);
  expect(a.reports()).toEqual([
    expect.stringContaining('restored'),
    expect.stringContaining('restored'),
  ]);
};

async function isKeptInCopy(): Promise<void> {
  const a = await paused();
  expect(await isPaused(await a.restart(undefined, copyOf(a.dataDir)))).toBe(true);
}

row('pauses', {
  'kill -9': ['is kept as soon as the command has succeeded', isKeptInCopy],
  'full disk': [
    'holds at once, is reported as not stored, and is stored when there is space',
    async () => {
      const a = await startImporter();
      await a.offer(1);
      const free = a.fillDisk();
      a.engine.pause('b');
      await expect(a.storage.confirmOverrides()).rejects.toMatchObject({
        code: 'store.not-durable',
      });
      expect(await a.storage.flush()).toContain('full');
      expect(await isPaused(a)).toBe(true);
      free();
      await expect.poll(() => a.storage.flush(), { timeout: 30_000 }).toBeUndefined();
      expect(await isPaused(await a.restart(undefined, copyOf(a.dataDir)))).toBe(true);
    },
  ],
  'empty file': ['is restored from its second copy, and the loss is reported', isRestored(empty)],
  'damaged file': [
    'is restored from its second copy, and the loss is reported',
    isRestored(damage),
  ],
  'lost directory': [
    'is lost: only a closed pool keeps the other site out then',
    async () => {
      const a = await paused();
      expect(await isPaused(await a.restart(() => lose(a.dataDir)))).toBe(false);
    },
  ],
  'restored backup': [
    'is as it was in the backup',
    async () => {
      const a = await paused();
      const restore = backUp(a.dataDir);
      a.engine.resume('b');
      expect(await isPaused(await a.restart(restore))).toBe(true);
    },
  ],
  clone: ['is copied', isKeptInCopy],
  'network split': [
    'holds at this replica, and is reported as not confirmed by etcd',
    async () => {
      const a = await paused();
      const sharedOrders = { flush: () => Promise.reject(new Error('no quorum')) };
      const { store, clock } = a;
      const storage = watchStorage({ store, sharedOrders, files: [], markers: [], clock });
      await expect(storage.confirmOverrides()).rejects.toMatchObject({ code: 'store.not-shared' });
      a.engine.peer('b').setStreamState('silent', '');
      expect(await isPaused(a)).toBe(true);
    },
  ],
  'wrong clock': [
    'setting it forward does not end one early',
    async () => {
      const a = await paused(60_000);
      a.clock.jumpWallClock(3_600_000);
      await a.clock.advanceAsync(10_000);
      expect(await isPaused(a)).toBe(true);
      await a.clock.advanceAsync(60_000);
      expect(await isPaused(a)).toBe(false);
    },
  ],
});

it('a deleted state file is a loss, too', isRestored(rmSync));

it('the second copy also restores quarantines, site keys and decisions on successors', async () => {
  const before = await startImporter();
  const overrides = [
    ['quarantined/b', 'true'],
    ['site-key/b', 'key-of-b'],
    ['successor/b', 'independent'],
  ] as const;
  for (const [key, value] of overrides) before.store.putState(key, value);
  const a = await before.restart(() => damage(before.stateFile));
  expect([...(await a.store.loadState())]).toEqual(expect.arrayContaining([...overrides]));
});

it('without the second copy, status and activity say that the pauses are lost', async () => {
  const before = await paused();
  const a = await before.restart(() => {
    for (const file of [before.stateFile, join(before.dataDir, 'orders.json')]) damage(file);
  });
  const lost = expect.stringMatching(/with it the history, pauses/) as string;
  expect(a.reports()).toEqual([lost, lost]);
});
