import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readInstanceStamp, type InstanceStamp } from '../model/stamp.ts';
import { scriptedDriver } from '../registry/adoption.fixture.ts';
import { copyOf, native } from '../registry/writer/writer.fixture.ts';
import { overrideKeys } from '../store/overrides.ts';
import type { StateStore } from '../store/ports.ts';
import { silentLogger } from '../support/logger.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { copyInstanceId } from '../sync/rules/copy.ts';
import { adoptGoSyncerCopies, endWithdrawalAfterGoSyncer } from './go-syncer-copies.ts';

const mapping = {
  cluster: 'south',
  domainProject: 'default/default',
  originServiceId: 'orders',
  originInstanceId: 'o',
  serviceId: 'orders',
  instanceId: 'i',
};

function setUp() {
  const dataDir = mkdtempSync(path.join(tmpdir(), 'adoption-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const clock = new VirtualClock();
  /** Runs a syncer for two minutes; returns the stamp with which it has reported the instance. */
  const run = async (kind: string, serviceId: string, writtenAtMs: number) => {
    const { driver: inner, report } = scriptedDriver(kind, serviceId);
    const parts = { dataDir, clock, logger: silentLogger };
    const driver = adoptGoSyncerCopies(inner, { mappings: [mapping], writtenAtMs }, parts);
    const stamps: (InstanceStamp | undefined)[] = [];
    driver.start({
      changed: ({ instances }) => stamps.push(readInstanceStamp(instances[0]!.properties)),
      condition: () => undefined,
    });
    report({ instances: [{ ...native, serviceId }] });
    await clock.advanceAsync(120_000);
    await driver.stop();
    return stamps[0];
  };
  return { clock, dataDir, run };
}

it('adopts a copy with our stamp that the mapping lacks, but none that we have written', async () => {
  const { clock, dataDir } = setUp();
  const { driver: inner, registry, report, writes } = scriptedDriver();
  const parts = { dataDir, clock, logger: silentLogger };
  const driver = adoptGoSyncerCopies(inner, { mappings: [mapping], writtenAtMs: 1 }, parts);
  driver.start({ changed: () => undefined, condition: () => undefined });
  const own = copyInstanceId({ cluster: 'south', serviceId: 's', instanceId: 'i' });
  for (const id of ['random', own, `next-${own}`]) registry.set(id, copyOf({ id }));
  report({ instances: [...registry.values()] });
  await clock.advanceAsync(1_000);
  await driver.stop();
  expect(writes).toEqual(['adopt random']);
});

it('believes a mapping once, and again after the Go syncer has run again', async () => {
  const { run } = setUp();
  expect(await run('servicecenter', 'orders', 1)).toMatchObject({ originCluster: 'south' });
  expect(await run('servicecenter', 'orders', 1)).toBeUndefined();
  expect(await run('servicecenter', 'orders', 2)).toMatchObject({ originInstance: 'o' });
});

it.each([
  ['servicecenter', 'stock'],
  ['eureka', 'STOCK'],
  ['nacos', 'orders'],
])('takes the same id for a native at %s in %s', async (kind, serviceId) => {
  const { clock, run } = setUp();
  expect(await run(kind, serviceId, clock.nowMs())).toBeUndefined();
});

it('believes the mapping at a Eureka only while its copies can be alive', async () => {
  const { clock, run } = setUp();
  expect(await run('eureka', 'ORDERS', clock.nowMs() - 360_000)).toBeUndefined();
  const stamp = await run('eureka', 'ORDERS', clock.nowMs() - 60_000);
  expect(stamp).toMatchObject({ originService: 'ORDERS' });
});

it('keeps a withdrawal over restarts, until the Go syncer has run again', async () => {
  const state = new Map<string, string>();
  const store: StateStore = {
    loadState: () => Promise.resolve(state),
    putState: (key, value) => void state.set(key, value),
    deleteState: (key) => void state.delete(key),
  };
  await endWithdrawalAfterGoSyncer(store, { writtenAtMs: 1 });
  state.set(overrideKeys.withdrawn, 'true');
  await endWithdrawalAfterGoSyncer(store, { writtenAtMs: 1 });
  await endWithdrawalAfterGoSyncer(store, undefined);
  expect(state.has(overrideKeys.withdrawn)).toBe(true);
  await endWithdrawalAfterGoSyncer(store, { writtenAtMs: 2 });
  expect(state.has(overrideKeys.withdrawn)).toBe(false);
});
