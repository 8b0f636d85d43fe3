import { expect } from 'vitest';
import { backUp, copyOf, damage, empty, lose } from './disk.ts';
import { startImporter, type Importer } from './importer.ts';
import { row } from './table.ts';

const [before, after] = [10, 2];

/** Returns a site that holds the removal of eight copies. */
async function holding(): Promise<Importer> {
  const a = await startImporter();
  await a.offer(before);
  expect(await a.offer(after)).toBe(before);
  return a;
}

async function keeping(untilMs?: number): Promise<Importer> {
  const a = await holding();
  const endMs = untilMs === undefined ? undefined : a.clock.nowMs() + untilMs;
  expect(await a.engine.keep({ all: true }, endMs)).toBe(before - after);
  return a;
}

/** Expects that nothing was removed, and that all eight have this decision. */
async function expectHeld(a: Importer, decision: string): Promise<void> {
  expect(await a.offer(after)).toBe(before);
  expect(a.engine.held().map((held) => held.decision)).toEqual(
    Array(before - after).fill(decision),
  );
}

const isAskedAgain = (accident: (a: Importer) => void) => async () => {
  const a = await keeping();
  await expectHeld(await a.restart(() => accident(a)), 'waiting');
};

async function isKeptInCopy(): Promise<void> {
  const a = await keeping();
  await expectHeld(await a.restart(undefined, copyOf(a.dataDir)), 'keep');
}

const askedAgain = 'the copies stay, and a mass removal waits for a person again';

row('held decisions', {
  'kill -9': ['is kept as soon as the command has succeeded', isKeptInCopy],
  'full disk': [
    'is refused, and the copies stay',
    async () => {
      const a = await holding();
      a.fillDisk();
      await expect(a.engine.approve({ all: true })).rejects.toMatchObject({
        code: 'store.unwritable',
      });
      await expectHeld(a, 'waiting');
    },
  ],
  'empty file': [askedAgain, isAskedAgain((a) => empty(a.stateFile))],
  'damaged file': [askedAgain, isAskedAgain((a) => damage(a.stateFile))],
  'lost directory': [askedAgain, isAskedAgain((a) => lose(a.dataDir))],
  'restored backup': [
    askedAgain,
    async () => {
      const a = await holding();
      const restore = backUp(a.dataDir);
      await a.engine.keep({ all: true }, undefined);
      await expectHeld(await a.restart(restore), 'waiting');
    },
  ],
  clone: ['is copied', isKeptInCopy],
  'network split': [
    'is kept while the other site is silent',
    async () => {
      const a = await keeping();
      a.engine.peer('b').setStreamState('silent', '');
      await a.clock.advanceAsync(120_000);
      await expectHeld(a, 'keep');
    },
  ],
  'wrong clock': [
    'a timed `keep` lasts for its time, and then waits for a person again',
    async () => {
      const a = await keeping(600_000);
      a.clock.jumpWallClock(3_600_000);
      await expectHeld(a, 'keep');
      await a.clock.advanceAsync(600_000);
      await expectHeld(a, 'waiting');
    },
  ],
});
