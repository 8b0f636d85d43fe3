// Counts the calls that a change costs a Nacos which pushes, from the write until the driver is quiet again.

import { describe, expect, it, onTestFinished } from 'vitest';
import { sleep } from '../../../support/clock.ts';
import { copyOf, never, orders, refOf } from './site.fixture.ts';
import { application, timedCluster } from './timed-cluster.fixture.ts';

/** Starts a driver at servers with `steady` applications and one copy. */
async function setUp(servers: number, steady = 1, isDirect = true) {
  const cluster = timedCluster(servers, isDirect);
  const { clock, driver } = cluster;
  onTestFinished(() => driver.stop());
  const register = (name: string, ip: string): (() => void) => {
    const instance = application(name, ip);
    cluster.write(instance, instance);
    return () => cluster.write(instance);
  };
  /** Writes a copy and reads it back, as the engine does. */
  const put = async (id: number, hostName = 'h'): Promise<void> => {
    const copy = copyOf(id, { hostName });
    expect(await driver.putInstance(orders, copy, never)).toMatchObject({ ok: true });
    expect(await driver.readInstance(refOf(copy), never)).toMatchObject({ value: { hostName } });
  };
  const remove = async (id: number): Promise<void> => {
    expect(await driver.removeInstance(refOf(copyOf(id)), 'sc', never)).toMatchObject({ ok: true });
  };
  for (let id = 1; id <= steady; id += 1) register('billing', `10.1.0.${id}`);
  await cluster.callsIn(7_000, () => sleep(clock, 1_000).then(() => put(1)));
  return { ...cluster, register, put, remove };
}

describe.each([
  // One address may be a load balancer, so a departure is confirmed by seven further reads at once.
  { servers: 1, lists: { put: 2, change: 2, removal: 3, arrival: 2, departure: 3 + 7 } },
  { servers: 2, lists: { put: 6, change: 3, removal: 9, arrival: 6, departure: 12 } },
])('at $servers server(s)', ({ servers, lists }) => {
  it('a single change takes one write at most, and few lists', async () => {
    const { callsIn, register, put, remove } = await setUp(servers);
    const expectCost = async (change: () => unknown, maxLists: number, others: object) => {
      const { polls, lists: listed = 0, ...rest } = await callsIn(7_000, change);
      // Two a second, and one of everything in 30 s.
      expect(polls).toBeLessThanOrEqual(15 * servers);
      expect(listed).toBeLessThanOrEqual(maxLists);
      expect(rest).toEqual(others);
    };
    let leave = (): void => undefined;
    await expectCost(() => undefined, 0, {});
    await expectCost(() => put(2), lists.put, { writes: 1 });
    await expectCost(() => put(2, 'other'), lists.change, { heartbeats: 1, writes: 1 });
    await expectCost(() => remove(2), lists.removal, { heartbeats: 1, writes: 1 });
    await expectCost(() => (leave = register('billing', '10.1.1.1')), lists.arrival, {});
    await expectCost(() => leave(), lists.departure, {});
  });
});

it('restart loops take three calls per change at two servers, and leave nothing behind', async () => {
  const { clock, callsIn, register, put, remove, registered, changes } = await setUp(2, 40);
  const [loops, rounds] = [32, 2];
  const loop = async (place: number): Promise<void> => {
    await sleep(clock, place * 61);
    for (let round = 0; round < rounds; round += 1) {
      const id = 2 + round * loops + place;
      const life = sleep(clock, 2_000 + ((id * 137) % 3_000));
      if (place % 4 === 0) await life.then(register('billing', `10.1.1.${id}`));
      else await Promise.all([put(id), life]).then(() => remove(id));
    }
  };
  const calls = await callsIn(17_000, () =>
    Promise.all(Array.from({ length: loops }, (_, place) => loop(place))),
  );
  const { polls = 0, ...caused } = calls;
  expect(polls).toBeLessThanOrEqual(70);
  const total = Object.values(caused).reduce((sum, count) => sum + count);
  expect(total / (2 * loops * rounds)).toBeLessThanOrEqual(3);
  expect(registered.size).toBe(41);
  const removed = changes.flatMap(({ removedInstances }) => removedInstances);
  expect(removed).toHaveLength(loops * rounds);
});

it.each([
  ['reads a list after a second if that is cheap', 0, 1],
  ['waits longer for the source if lists are slow', 150, 0],
])('without a push, a read-back %s', async (_title, listMs, early) => {
  const { callsIn, put, slowLists, unsubscribe } = await setUp(1);
  unsubscribe();
  slowLists(listMs);
  let isRead = false;
  const { lists = 0 } = await callsIn(
    3_000,
    () => void put(1, 'other').then(() => (isRead = true)),
  );
  // The first list is that of the write.
  expect(lists).toBe(1 + early);
  await callsIn(3_000);
  expect(isRead).toBe(true);
});

it.each([
  ['at once at the servers themselves', true, false, 1],
  ['only after the lag at what may be load balancers', false, false, 0],
  ['only after the lag while a server does not answer', true, true, 0],
])('believes the end of a new application %s', async (_title, isDirect, isOneDown, early) => {
  const { callsIn, register, changes, stopOthers } = await setUp(2, 1, isDirect);
  const removed = () => changes.flatMap(({ removedInstances }) => removedInstances);
  const leave = register('billing', '10.1.1.1');
  await callsIn(2_000);
  if (isOneDown) stopOthers();
  await callsIn(1_500, leave);
  expect(removed()).toHaveLength(early);
  const { lists = 0 } = await callsIn(3_000);
  expect(removed()).toMatchObject([{ instanceId: '10.1.1.1:80', proof: 'tombstone' }]);
  // One lookup at each server, however long it has waited.
  expect(lists).toBeLessThanOrEqual(4);
});

describe('a removal that finds its copy in a list of a moment ago', () => {
  async function listedCopy() {
    const cluster = await setUp(1);
    await cluster.callsIn(1_000, () => cluster.put(2));
    const copy = [...cluster.registered.values()].find(({ ip }) => ip === '10.0.0.1')!;
    return { ...cluster, copy };
  }

  it('reads no list', async () => {
    const { callsIn, remove } = await listedCopy();
    expect(await callsIn(10, () => remove(1))).toEqual({ heartbeats: 1, writes: 1 });
  });

  it('leaves an application alone that has taken the address since', async () => {
    const { callsIn, register, remove, registered } = await listedCopy();
    register('orders', '10.0.0.1');
    await callsIn(20, () => remove(1));
    expect([...registered.values()]).toContainEqual(application('orders', '10.0.0.1'));
  });

  it('succeeds if the copy has gone since', async () => {
    const { callsIn, remove, write, copy, unsubscribe } = await listedCopy();
    unsubscribe();
    // Another instance keeps the count as it was.
    write(copy);
    write({ ...copy, ip: '10.2.0.1' }, application('orders', '10.2.0.1'));
    await callsIn(600);
    expect(await callsIn(20, () => remove(1))).toMatchObject({ lists: 1 });
  });
});
