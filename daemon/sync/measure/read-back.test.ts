import { expect, it } from 'vitest';
import type { Instance } from '../../model/service.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { copyHash } from '../rules/copy.ts';
import type { PeerState } from '../peers/peer-state.ts';
import { ReadBack } from './read-back.ts';

const found = { instanceId: 'a', endpoints: [], properties: {} } as unknown as Instance;
const peer = {
  cluster: 'beijing',
  clockOffsetMs: 0,
  roundTripMs: 0,
  theirClock: { isPossible: () => true },
} as unknown as PeerState;
const ref = { domain: '', project: '', serviceId: 's', instanceId: 'a' };

const driver = {
  readInstance: async () => ({ ok: true, value: found }) as const,
  normalise: (instance: Instance) => instance,
};

it('measures every change if there are few, and a sample if there are many', async () => {
  const clock = new VirtualClock();
  clock.advance(60_000);
  const readBack = new ReadBack(driver, clock);
  const change = { originTimeMs: clock.nowMs(), spreadMs: 0, receivedAtMs: clock.nowMs() };
  const write = async (times: number): Promise<number> => {
    for (let time = 0; time < times; time += 1)
      readBack.written(peer, change, ref, copyHash(found));
    await new Promise(setImmediate);
    return readBack.meter('beijing').lately(1_000).length;
  };
  expect(await write(10)).toBe(10);
  clock.advance(60_000);
  expect(await write(1_000)).toBe(21);
});

it.each([
  ['a change counts from its origin on', 40, [40_100]],
  ['a copy that a rule brings back is no delay of its change', 0, []],
])('%s', async (_, waitedSeconds, expected) => {
  const clock = new VirtualClock();
  const readBack = new ReadBack(driver, clock);
  const change = { originTimeMs: clock.nowMs() - 100, spreadMs: 0, receivedAtMs: clock.nowMs() };
  clock.advance(40_000);
  const dueMs = clock.monotonicMs() - waitedSeconds * 1_000;
  readBack.written(peer, change, ref, copyHash(found), { dueMs });
  await new Promise(setImmediate);
  expect(readBack.meter('beijing').lately(1_000)).toEqual(expected);
});

it('stops looking for a copy that has been changed or removed since', async () => {
  const clock = new VirtualClock();
  let reads = 0;
  const readInstance = async () => {
    reads += 1;
    return { ok: true, value: undefined } as const;
  };
  const readBack = new ReadBack({ ...driver, readInstance }, clock);
  const change = { originTimeMs: clock.nowMs(), spreadMs: 0, receivedAtMs: clock.nowMs() };
  readBack.written(peer, change, ref, copyHash(found), { isOutdated: () => reads === 2 });
  await clock.advanceAsync(10_000);
  expect(reads).toBe(2);
});

it('finds out whether the last leader has written a copy, while samples are due', async () => {
  const clock = new VirtualClock();
  clock.advance(60_000);
  const readBack = new ReadBack(driver, clock);
  expect(await readBack.isThere('beijing', ref, copyHash(found))).toBe(true);
  expect(await readBack.isThere('beijing', ref, 0)).toBe(false);
  const change = { originTimeMs: clock.nowMs(), spreadMs: 0, receivedAtMs: clock.nowMs() };
  for (let time = 0; time < 100; time += 1) readBack.written(peer, change, ref, copyHash(found));
  expect(await readBack.isThere('beijing', ref, copyHash(found))).toBe(false);
});
