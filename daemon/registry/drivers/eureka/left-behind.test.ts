import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { stampInstance } from '../../../model/stamp.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { fenced } from '../../writer/background-writes.fixture.ts';
import { createKeyedLock } from '../../../support/keyed-lock.ts';
import { badAnswer } from '../../result.ts';
import { LeftBehind } from './left-behind.ts';
import type { EurekaAddress } from './options.ts';
import type { EurekaInstance } from './wire.ts';

const stamp = { originCluster: 'sc', originService: 's', originInstance: 'i', epoch: 1 };
const copy = { metadata: stampInstance({}, stamp, undefined) } as unknown as EurekaInstance;

/** The instances of the other server, or `undefined` if it does not answer. */
let there: Map<string, EurekaInstance> | undefined;
let asked: string[];
let renewed: string[];
let clock: VirtualClock;
let behind: LeftBehind;
let fence: ReturnType<typeof fenced>;
beforeEach(() => {
  [there, asked, renewed, clock] = [new Map(), [], [], new VirtualClock()];
  fence = fenced();
  behind = new LeftBehind({
    background: fence.background,
    clock,
    lock: createKeyedLock(),
    others: () => [{ shown: 'http://other' } as EurekaAddress],
    api: {
      async instance(_app, id) {
        asked.push(id);
        if (there === undefined) return { ok: false, error: badAnswer('away') };
        return { ok: true, value: there.get(id) };
      },
      async cancel(_app, id) {
        return { ok: true, value: there?.delete(id) === true };
      },
      async renew(_app, id) {
        renewed.push(id);
        return { ok: true, value: true };
      },
    },
  });
  behind.start();
  onTestFinished(() => behind.stop());
});

it('asks a server that was always available for each copy a few times', async () => {
  await clock.advanceAsync(70_000);
  asked = [];
  for (const id of ['a', 'b']) behind.removed('APP', id, 'sc', 1);
  await clock.advanceAsync(120_000);
  expect(asked.filter((id) => id !== 'none')).toEqual(['a', 'b', 'a', 'b', 'a', 'b', 'a', 'b']);
});

it.each([900, 1_500])(
  'removes a copy within seconds that a server got %i ms after its removal',
  async (afterMs) => {
    await clock.advanceAsync(71_000);
    behind.removed('APP', 'a', 'sc', 1);
    await clock.advanceAsync(afterMs);
    there?.set('a', copy);
    await clock.advanceAsync(1_500);
    expect([...(there?.keys() ?? [])]).toEqual([]);
  },
);

it('asks only about the last removal of a copy that restarts in a loop', async () => {
  await clock.advanceAsync(71_000);
  asked = [];
  for (let restart = 0; restart < 5; restart += 1) {
    behind.written('APP', 'a');
    behind.removed('APP', 'a', 'sc', 1);
  }
  await clock.advanceAsync(1_000);
  expect(asked.filter((id) => id === 'a')).toEqual(['a']);
});

it('removes a copy whose registration reached a server only after its removal', async () => {
  await clock.advanceAsync(70_000);
  for (const id of ['a', 'b', 'c']) behind.removed('APP', id, 'sc', 1);
  await clock.advanceAsync(20_000);
  there?.set('b', copy);
  await clock.advanceAsync(20_000);
  expect([...(there?.keys() ?? [])]).toEqual([]);
});

it('renews a copy that was written right after its removal, so that each server gets it', async () => {
  behind.removed('APP', 'a', 'sc', 1);
  behind.written('APP', 'a');
  behind.written('APP', 'b');
  await clock.advanceAsync(1_000);
  expect(renewed).toEqual(['a']);
  await clock.advanceAsync(60_000);
  expect(renewed).toEqual(['a', 'a', 'a']);
});

it('removes what a server received only after it had begun to answer', async () => {
  await clock.advanceAsync(70_000);
  there = undefined;
  await clock.advanceAsync(10_000);
  there = new Map();
  for (const id of ['a', 'b', 'c']) behind.removed('APP', id, 'sc', 1);
  await clock.advanceAsync(20_000);
  // The server reads what its peers had before the removal.
  there.set('b', copy);
  await clock.advanceAsync(10_000);
  expect([...there.keys()]).toEqual([]);
});

it('removes what a server still has after an outage, but only copies of the same site', async () => {
  there = undefined;
  for (const id of ['a', 'b', 'c', 'again']) behind.removed('APP', id, 'sc', 1);
  behind.removed('APP', 'of another', 'north', 1);
  await clock.advanceAsync(60_000);
  behind.written('APP', 'again');
  const ids = ['a', 'b', 'of another', 'again'];
  there = new Map(ids.map((id) => [id, copy]));
  await clock.advanceAsync(20_000);
  expect([...there.keys()]).toEqual(['of another', 'again']);
  asked = [];
  await clock.advanceAsync(60_000);
  expect(asked.slice(-3)).toEqual(['none', 'none', 'none']);
});

it('leaves a copy that a later leader has written again', async () => {
  behind.removed('APP', 'a', 'sc', 1);
  there?.set('a', { ...copy, metadata: stampInstance({}, { ...stamp, epoch: 2 }, undefined) });
  await clock.advanceAsync(120_000);
  expect([...(there?.keys() ?? [])]).toEqual(['a']);
});

it('neither removes nor renews while this replica does not lead', async () => {
  for (const id of ['a', 'b']) behind.removed('APP', id, 'sc', 1);
  behind.written('APP', 'b');
  there?.set('a', copy);
  fence.term.leads = false;
  await clock.advanceAsync(60_000);
  expect([there?.has('a'), renewed]).toEqual([true, []]);
  fence.term.leads = true;
  await clock.advanceAsync(10_000);
  expect(there?.has('a')).toBe(false);
});
