// Removals at a cluster whose servers are slow, silent for a moment, or frozen.

import { describe, expect, it } from 'vitest';
import { sleep } from '../../../support/clock.ts';
import { seededRandom } from '../../../support/random.ts';
import { application, timedCluster } from './timed-cluster.fixture.ts';

async function setUp({ servers = 2, isDirect = true, leaseMs = 20_000 } = {}) {
  const cluster = timedCluster(servers, isDirect);
  const { clock, changes, write } = cluster;
  let last = 0;
  const start = (only?: number) => {
    last += 1;
    const instance = { ...application('orders', `10.0.0.${last}`), intervalMs: 2_000, leaseMs };
    const register = (at = only): void => write(instance, instance, at);
    register();
    const removedMs = (): number =>
      changes.find(({ removedInstances }) =>
        removedInstances.some(({ instanceId }) => instanceId === `${instance.ip}:80`),
      )?.seenAtMs ?? Infinity;
    return { register, removedMs, drop: () => write(instance, undefined, only) };
  };
  const steady = Array.from({ length: 12 }, () => start());
  const [shared, atFirst, atSecond] = [start(), start(0), start(1)];
  await clock.advanceAsync(7_000);
  const removed = () => changes.flatMap(({ removedInstances }) => removedInstances);
  return { ...cluster, start, steady, shared, atFirst, atSecond, removed };
}

it.each([0, 1])('does not wait for owners after server %i has stalled', async (server) => {
  const { clock, freeze, shared, atFirst, atSecond, removed, conditions } = await setUp();
  for (const each of [shared, atFirst, atSecond]) each.drop();
  freeze(server, 3_000);
  await clock.advanceAsync(5_000);
  expect(removed()).toHaveLength(3);
  expect(conditions.at(-1)).toEqual({ state: 'answering' });
});

describe('while the servers stall in turns', () => {
  async function stalling(lastMs: number) {
    const cluster = await setUp();
    const { clock, freeze, steady } = cluster;
    for (const [turn, forMs] of [2_000, 2_000, 2_000, lastMs].entries()) {
      steady[turn]?.drop();
      freeze(turn % 2, forMs);
      await clock.advanceAsync(forMs);
    }
    await clock.advanceAsync(3_000);
    return cluster;
  }

  it('waits for nobody', async () => {
    const { removed, conditions } = await stalling(2_000);
    expect([removed().length, conditions.at(-1)]).toEqual([4, { state: 'answering' }]);
  });

  it('waits for owners if one of them had time to restart', async () => {
    const { steady, conditions } = await stalling(6_000);
    expect(steady[3]?.removedMs()).toBe(Infinity);
    expect(conditions.at(-1)).toMatchObject({ reason: 'waiting-for-owners' });
  });
});

describe('waits for owners', () => {
  it.each([
    ['if the server had time to restart', { frozenMs: 5_000 }],
    ['if a lease may have ended', { leaseMs: 8_000 }],
    ['at what may be load balancers', { isDirect: false }],
    ['if connections were cut before the failover', { cutMs: 1_000 }],
    ['if connections were cut after the failover', { cutMs: 2_800 }],
  ])('%s', async (_title, given) => {
    const options = { frozenMs: 3_000, cutMs: 60_000, isDirect: true, ...given };
    const { clock, freeze, cutConnections, shared, atFirst, removed } = await setUp(options);
    clock.after(options.cutMs, cutConnections);
    for (const each of [shared, atFirst]) each.drop();
    freeze(0, options.frozenMs);
    await clock.advanceAsync(9_000);
    expect(removed()).toEqual([]);
  });

  it('if most applications leave during a stall', async () => {
    const { clock, freeze, steady, removed } = await setUp();
    for (const each of steady) each.drop();
    freeze(0, 3_000);
    await clock.advanceAsync(15_000);
    expect(removed()).toEqual([]);
  });

  it.each([0, 1])('of an earlier outage, although server %i stalls meanwhile', async (server) => {
    const { clock, freeze, atSecond, removed } = await setUp();
    atSecond.drop();
    freeze(1, 8_000);
    clock.after(10_000, () => freeze(server, 3_000));
    await clock.advanceAsync(19_000);
    expect(removed()).toEqual([]);
  });
});

it('reads a replaced application with the next poll while lists are slow', async () => {
  const { clock, slowLists, start, write, steady } = await setUp({ servers: 1 });
  const others = Array.from({ length: 25 }, (_, at) => application(`other-${at}`, '10.1.0.1'));
  for (const each of others) write(each, each);
  await clock.advanceAsync(2_000);
  slowLists(450);
  for (const one of steady.slice(0, 5)) {
    for (const each of others) write(each, each);
    one.drop();
    start();
    await clock.advanceAsync(2_200);
    expect(one.removedMs()).toBeLessThan(Infinity);
  }
});

it.each(Array.from({ length: 6 }, (_, seed) => seed))(
  'removes all that ends under churn and a freeze, and nothing that runs (seed %i)',
  async (seed) => {
    const random = seededRandom(seed);
    const between = (from: number, to: number) => Math.floor(from + random.next() * (to - from));
    const servers = between(2, 4);
    const { clock, freeze, start, steady, atFirst, atSecond } = await setUp({ servers });
    const [server, isStall] = [between(0, 2), seed % 2 === 0];
    const frozenMs = isStall ? between(500, 3_500) : between(5_000, 25_000);
    clock.after(between(2_000, 6_000), () => {
      freeze(server, frozenMs);
      if (isStall) return;
      // What only that server knows registers at another one within its lease.
      const moving = server === 0 ? atFirst : atSecond;
      clock.after(between(1_000, 15_000), () => moving.register(1 - server));
    });
    const delays: (() => number)[] = [];
    const loop = async (): Promise<void> => {
      for (let round = 0; round < 3; round += 1) {
        const one = start();
        await sleep(clock, between(4_500, 7_000));
        one.drop();
        const endedMs = clock.nowMs();
        delays.push(() => one.removedMs() - endedMs);
      }
    };
    await Promise.all([loop(), loop(), loop(), clock.advanceAsync(isStall ? 27_000 : 45_000)]);
    for (const each of [...steady, atFirst, atSecond]) expect(each.removedMs()).toBe(Infinity);
    const delaysMs = delays.map((each) => each());
    expect(Math.min(...delaysMs)).toBeGreaterThan(0);
    // The servers themselves take up to 1.5 s.
    expect(Math.max(...delaysMs)).toBeLessThan(isStall ? 6_500 : 26_500);
  },
);
