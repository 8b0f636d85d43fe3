// When a single syncer writes its mapping to etcd, and which side wins, against a model of etcd on a virtual clock.

import { expect, it, vi } from 'vitest';
import type { CoordinatorContext } from '../../daemon/ha/coordinator.ts';
import { clusterKey, leaderKey, replicaPrefix } from '../../daemon/ha/keys.ts';
import { createSingleWithEtcd } from '../../daemon/ha/single-syncer-etcd.ts';
import {
  factsKey,
  factsPrefix,
  originalKey,
  originalPrefix,
} from '../../daemon/store/etcd/mapping.ts';
import { sampleMapping } from '../../daemon/store/store-contract.fixture.ts';
import { ModelEtcd } from '../../daemon/support/etcd/model.fixture.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import type { RoleDependencies } from '../../daemon/sync/role.ts';
import { MemoryDisk, MemoryStore } from '../simulation/memory-store.ts';

const keysOf = (...numbers: number[]) => numbers.map((one) => factsKey(sampleMapping(one))).sort();

function setUp() {
  const clock = new VirtualClock();
  const etcd = new ModelEtcd(clock);
  const warn = vi.fn();
  const start = ({
    site = 'beijing',
    node = 'a',
    registry = 'r',
    formerNames = [] as string[],
    isLost = false,
  }) => {
    const disk = new MemoryDisk();
    const sqlite = new MemoryStore(disk, clock);
    if (isLost) Object.assign(sqlite, { origin: { kind: 'rebuilt', detail: '' } });
    const single = createSingleWithEtcd(sqlite, {
      site,
      node,
      formerNames,
      registry,
      clock,
      random: seededRandom(1),
      logger: { ...silentLogger, warn },
      connect: async () => ({ ...etcd.directClient(), close: () => undefined }),
    });
    single.start({ queries: { answer: () => undefined } } as unknown as CoordinatorContext);
    const { store } = single;
    return {
      single,
      put: (...numbers: number[]) => numbers.forEach((one) => store.putMapping(sampleMapping(one))),
      cached: async () => (await store.loadMappings()).map(factsKey).sort(),
      /** The registry has no copies. */
      readRegistry() {
        const view = { newestEpoch: 0, services: () => [] };
        single
          .createRole({ store, state: { view } } as unknown as RoleDependencies)
          .leadChanged(true);
      },
    };
  };
  const stored = () => etcd.entries(factsPrefix).map(({ key }) => key);
  return {
    etcd,
    warn,
    start,
    stored: () => stored().sort(),
    pass: (ms = 8_000) => clock.advanceAsync(ms),
  };
}

/** Leaves the mappings 1 and 2 of `beijing` in etcd. */
async function afterFirstRun() {
  const world = setUp();
  const first = world.start({});
  first.readRegistry();
  first.put(1, 2);
  await world.pass();
  await Promise.all([first.single.stop(), world.pass()]);
  expect(world.stored()).toEqual(keysOf(1, 2));
  return world;
}

it('catches up with what changed while etcd was away', async () => {
  const { etcd, start, stored, pass } = setUp();
  const { single, put, cached, readRegistry } = start({});
  readRegistry();
  put(1, 2);
  await pass();
  etcd.hasQuorum = false;
  await pass();
  put(3);
  single.store.deleteMapping(sampleMapping(1));
  expect(await cached()).toEqual(keysOf(2, 3));
  expect(single.mappingLocation?.()).toMatchObject({
    isInEtcd: false,
    problem: { reason: 'error' },
  });
  etcd.hasQuorum = true;
  await pass();
  expect(stored()).toEqual(keysOf(2, 3));
  expect(single.mappingLocation?.()).toEqual({ isInEtcd: true, problem: undefined });
});

it.each([
  ['our keys', [factsPrefix]],
  ['the keys of the Go syncer', [originalPrefix]],
  ['both', [factsPrefix, originalPrefix]],
  ['one key', [factsKey(sampleMapping(2))]],
  ['everything, with its lock', ['']],
])('writes again what somebody has deleted: %s', async (_, prefixes) => {
  const { etcd, start, pass } = setUp();
  const { single, put, readRegistry } = start({});
  readRegistry();
  put(1, 2);
  await pass();
  const keys = () =>
    etcd
      .entries('')
      .map(({ key }) => key)
      .sort();
  const before = keys();
  const doomed = before.filter((key) => prefixes.some((prefix) => key.startsWith(prefix)));
  const writes = doomed.map((key) => ({ type: 'delete', key }) as const);
  await Promise.all([etcd.directClient().commit([], writes), pass(100)]);
  expect(single.mappingLocation?.().isInEtcd).toBe(false);
  await pass();
  expect([keys(), single.mappingLocation?.().isInEtcd]).toEqual([before, true]);
});

it('does not take its own deletions for damage', async () => {
  const { start, warn, stored, pass } = await afterFirstRun();
  const { single, put, readRegistry } = start({});
  readRegistry();
  put(2, 3);
  await pass();
  single.store.deleteMapping(sampleMapping(3));
  await pass(120_000);
  expect([stored(), warn.mock.calls]).toEqual([keysOf(2), []]);
});

it('fills a lost cache, and drops from both what the registry does not have', async () => {
  const { start, stored, pass } = await afterFirstRun();
  const { cached, readRegistry } = start({ isLost: true });
  await pass();
  expect([await cached(), stored()]).toEqual([keysOf(1, 2), keysOf(1, 2)]);
  readRegistry();
  await pass();
  expect([await cached(), stored()]).toEqual([[], []]);
});

it.each([
  ['its own name', {}],
  ['a new address of its registry', { registry: 'other' }],
  ['a new name', { site: 'peking', formerNames: ['beijing'] }],
])('lets an intact cache win over a stale etcd, under %s', async (_, options) => {
  const { start, stored, pass } = await afterFirstRun();
  const { put, cached, readRegistry } = start(options);
  put(2, 3);
  await pass();
  expect(await cached()).toEqual(keysOf(2, 3));
  readRegistry();
  await pass();
  expect(stored()).toEqual(keysOf(2, 3));
});

it.each([
  ['site', { [clusterKey]: 'shanghai' }],
  ['replicas', { [clusterKey]: 'beijing', [`${replicaPrefix}b`]: '{}' }],
  ['go', { [originalKey(sampleMapping(9))]: 'x' }],
  ['error', { [clusterKey]: 'beijing', [leaderKey]: '{}' }],
])('writes nothing where the keys are in use: %s', async (reason, keys) => {
  const { etcd, start, pass } = setUp();
  for (const [key, value] of Object.entries(keys)) etcd.put(key, value);
  const before = etcd.entries('');
  const { single, put, readRegistry } = start({ isLost: true });
  readRegistry();
  put(1);
  await pass();
  expect(etcd.entries('')).toEqual(before);
  expect(single.mappingLocation?.()).toMatchObject({ isInEtcd: false, problem: { reason } });
});

it('leaves the mapping of a stopped site to it, although it has the same name', async () => {
  const { etcd, start, pass } = await afterFirstRun();
  const before = etcd.entries('');
  const { single, cached, readRegistry } = start({ node: 'b', registry: 'other', isLost: true });
  await pass();
  expect(await cached()).toEqual([]);
  readRegistry();
  await pass();
  expect(etcd.entries('')).toEqual(before);
  expect(single.mappingLocation?.().problem).toMatchObject({
    reason: 'namesake',
    detail: 'a at r',
  });
});

it('stops writing at once when a replica leads', async () => {
  const { etcd, start, stored, pass } = setUp();
  const { put, readRegistry } = start({});
  readRegistry();
  put(1);
  await pass();
  etcd.put(leaderKey, '{}');
  put(2);
  await pass();
  expect(stored()).toEqual(keysOf(1));
});

it('waits for another syncer with the same site name to stop', async () => {
  const { start, stored, pass } = setUp();
  const first = start({});
  await pass();
  const second = start({ node: 'b' });
  for (const one of [first, second]) one.readRegistry();
  first.put(1);
  second.put(2);
  await pass(60_000);
  expect([stored(), second.single.mappingLocation?.().problem?.reason]).toEqual([
    keysOf(1),
    'syncer',
  ]);
  await Promise.all([first.single.stop(), pass()]);
  expect(stored()).toEqual(keysOf(2));
});
