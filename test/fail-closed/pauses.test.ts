import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { watchStorage } from '../../daemon/api/control/durability-check.ts';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import { writeJson } from '../../daemon/store/data-dir/json.ts';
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

/** Expects that nothing is exchanged, also after a restart, until the confirmation. Returns the run after that. */
async function expectWait(first: Importer, cause: string): Promise<Importer> {
  const a = await first.restart();
  expect(await isPaused(a)).toBe(true);
  expect(a.engine.exportSource.isPausedFor?.('b')).toBe(true);
  expect(a.suspension.view()?.exchange).toBe(cause);
  a.suspension.confirm();
  expect(await isPaused(a)).toBe(false);
  const next = await a.restart();
  expect(next.suspension.view()).toBeUndefined();
  return next;
}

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
    'all sites are paused until the confirmation, and then as in the backup',
    async () => {
      const before = await startImporter();
      await before.offer(1);
      writeJson(before.dataDir, 'tokens.json', { format: 1, tokens: [], withdrawn: [] });
      before.engine.pause('c');
      await before.storage.confirmOverrides();
      const restore = backUp(before.dataDir);
      before.engine.pause('b');
      const a = await expectWait(await before.restart(restore), 'restored');
      expect((await a.store.loadState()).has('paused/c')).toBe(true);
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
  await expectWait(a, 'damaged');
});

it.each([['state.db'], ['state.db', 'orders.json']])(
  'a new key under a name in the rules waits for its own acceptance, although %s is empty (%#)',
  async (...names) => {
    const grantToB = ({ engine }: Importer, keys: { firstKey: string; earlierKey?: string }) => {
      const rule = { match: {}, action: 'include', to: ['b'] } as const;
      engine.setRules({ ...defaultRules, export: [rule] }, defaultGuardLimits);
      engine.setSuccessions(
        new Map(),
        new Map([['b', { ...keys, firstName: 'b', renamedFrom: [] }]]),
      );
    };
    const before = await startImporter();
    grantToB(before, { firstKey: 'expelled' });
    const a = await before.restart(() => {
      for (const name of names) empty(join(before.dataDir, name));
    });
    grantToB(a, { firstKey: 'new', earlierKey: 'expelled' });
    a.suspension.confirm();
    await a.offer(1);
    expect(a.engine.status().newKeys).toEqual(['b']);
  },
);

it('if both files are missing, a site that has run waits for the confirmation', async () => {
  const before = await paused();
  writeJson(before.dataDir, 'place.json', { place: 'here' });
  const a = await before.restart(() => {
    for (const file of [before.stateFile, join(before.dataDir, 'orders.json')]) rmSync(file);
  });
  await expectWait(a, 'damaged');
});

it.each([
  ['pause', ({ engine }: Importer) => engine.pause('b')],
  ['quarantine', ({ engine }: Importer) => engine.quarantine('b', true)],
  ['pinned key', ({ store }: Importer) => store.putState('site-key/b', 'key-of-b')],
])('an older state file without a later %s is noticed', async (_name, decide) => {
  const first = await startImporter();
  await first.offer(1);
  let older = Buffer.alloc(0);
  const before = await first.restart(() => (older = readFileSync(first.stateFile)));
  decide(before);
  const a = await before.restart(() => writeFileSync(before.stateFile, older));
  expect(a.engine.status()).toMatchObject({ unconfirmed: 'damaged', exportPaused: true });
});

it.each([empty, rmSync])(
  'the loss of the second copy alone changes nothing (%#)',
  async (accident) => {
    const before = await paused();
    const a = await before.restart(() => accident(join(before.dataDir, 'orders.json')));
    expect([await isPaused(a), a.suspension.view()]).toEqual([true, undefined]);
  },
);
