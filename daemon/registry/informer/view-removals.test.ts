import { expect, it } from 'vitest';
import type { ListedEntry } from './listed-view.ts';
import { Removals, type Looked } from './view-removals.ts';

const entry: ListedEntry = {
  key: 'a',
  serviceId: 'orders',
  instanceId: 'a',
  hash: 1,
  leaseMs: 30_000,
  from: undefined,
  content: undefined,
  weight: 0,
  listed: false,
};

it('stops waiting for the owner of an instance that a server has again after its silence', async () => {
  let where: keyof Looked<ListedEntry> = 'absent';
  const removals = new Removals({ listed: 9, missing: () => [entry] }, (entries) =>
    Promise.resolve({ absent: [], [where]: entries }),
  );
  const gaps = [{ endMs: 1_000, lengthMs: 2_000, interrupted: true }];
  const decide = async (nowMs: number) => {
    const continuity = { lastAnswerMs: nowMs, interrupted: false, gaps };
    const times = { nowMs, lastWholeMs: nowMs - 100, lastFullMs: nowMs, lastEmptyMs: undefined };
    return (await removals.decide({ ...times, continuity, nodesDiffer: false })).gone;
  };

  expect(await decide(1_100)).toEqual([]);
  expect(removals.held()?.reason).toBe('waiting-for-owners');
  where = 'elsewhere';
  expect(await decide(40_000)).toEqual([]);
  expect(removals.held()?.reason).toBe('differing-nodes');
  where = 'absent';
  expect(await decide(50_000)).toEqual([{ entry, proof: 'tombstone' }]);
});
