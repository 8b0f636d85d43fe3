// A registry returns to a backup while its syncer is down. Only what the stored witnesses cover has provably left.

import { expect, it } from 'vitest';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import type { Instance } from '../../daemon/model/service.ts';
import { createSnapshotFeed } from '../../daemon/registry/common/snapshot-feed.ts';
import type { RegistryDriver } from '../../daemon/registry/driver.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.ts';
import { createSyncEngine } from '../../daemon/sync/sync-engine.ts';
import type { SyncRole } from '../../daemon/sync/writer-epoch.ts';
import { MemoryDisk, MemoryStore } from './memory-store.ts';
import { service } from './one-engine.ts';

/** Returns instances whose ids are also the order of their registration. */
const range = (first: number, last: number): Instance[] =>
  Array.from({ length: last - first + 1 }, (_, index) => ({
    ...{ serviceId: 's', instanceId: String(first + index), endpoints: [], hostName: '' },
    ...{ status: 'UP', properties: {}, healthCheck: undefined, dataCenterInfo: undefined },
    version: '',
  }));

/** Starts a process with a clock of its own, so that it is killed when that is no longer advanced. */
async function start(disk: MemoryDisk, role?: SyncRole) {
  const clock = new VirtualClock();
  const logger = silentLogger;
  const feed = createSnapshotFeed({
    ...{ clock, logger, ownersWaitMs: 0, address: () => '', again: () => undefined },
  });
  const driver = { ...feed, stop: async () => feed.stop() } as unknown as RegistryDriver;
  const store = new MemoryStore(disk, clock);
  const engine = createSyncEngine({
    ...{ cluster: 'a', driver, store, clock, logger, random: seededRandom(1) },
    ...{ rules: defaultRules, limits: defaultGuardLimits, ...(role && { role }) },
  });
  await engine.start();
  const read = async (instances: readonly Instance[], thenMs: number): Promise<void> => {
    feed.seen({ services: [service], instances, registered: ({ instanceId }) => instanceId });
    await clock.advanceAsync(thenMs);
  };
  const stop = () => Promise.all([engine.stop(0), clock.advanceAsync(1_000)]);
  const proven = () => engine.exportSource.removed?.().map(({ key }) => key);
  return { engine, read, stop, proven };
}

async function killedAfterNewInstances(): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  const { read } = await start(disk);
  await read(range(1, 10), 6_000);
  await read(range(1, 70), 1_000);
  return disk;
}

it('takes what was exported after the last witnesses for absent, not for seen leaving', async () => {
  const { engine, read, proven } = await start(await killedAfterNewInstances());
  await read(range(2, 10), 1_000);
  expect(engine.exportSource.size).toBe(10);
  expect(proven()).toEqual(['i/s/1']);
});

it('proves nothing after a change of the leader', async () => {
  const role = { role: 'leader', epoch: 2, onChange: () => () => undefined } as const;
  const { engine, read, proven } = await start(await killedAfterNewInstances(), role);
  await read(range(2, 10), 20_000);
  expect([engine.exportSource.size, proven()]).toEqual([10, []]);
});

it('stores the witnesses when it stops, so that an update of the syncer costs no proof', async () => {
  const disk = new MemoryDisk();
  const first = await start(disk);
  await first.read(range(1, 10), 1_000);
  await first.stop();
  const { read, proven } = await start(disk);
  await read(range(3, 10), 1_000);
  expect(proven()).toEqual(['i/s/1', 'i/s/2']);
});
