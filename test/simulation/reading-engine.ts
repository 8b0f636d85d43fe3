// An engine without peers, whose registry is read by the real feed of the drivers. A test supplies each reading.

import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import type { Instance } from '../../daemon/model/service.ts';
import type {
  RegistryDriver,
  RegistryMemory,
  RegistryObserver,
} from '../../daemon/registry/driver.ts';
import { createSnapshotFeed } from '../../daemon/registry/informer/snapshot-feed.ts';
import type { OverrideStore } from '../../daemon/store/overrides.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { createSyncEngine } from '../../daemon/sync/engine.ts';
import type { Election } from '../../daemon/sync/role-elected.ts';
import { MemoryStore, type MemoryDisk } from './memory-store.ts';
import { coordinatorOf, service } from './one-engine.ts';

/** Returns instances whose ids are also the order of their registration. */
export const range = (first: number, last: number): Instance[] =>
  Array.from({ length: last - first + 1 }, (_, index) => ({
    serviceId: 's',
    instanceId: String(first + index),
    endpoints: [],
    hostName: '',
    status: 'UP',
    properties: {},
    healthCheck: undefined,
    dataCenterInfo: undefined,
    version: '',
  }));

/** How long the engine waits for what an earlier process exported. */
export const ownersWaitMs = 30_000;

/** Starts a process with a clock of its own, so that it is killed when that is no longer advanced. */
export async function startReading(
  disk: MemoryDisk,
  shared: {
    readonly election?: Election;
    readonly overrides?: OverrideStore;
    readonly isRestored?: boolean;
    /** The registry's history shows that no backup was restored. */
    readonly isUnbroken?: boolean;
  } = {},
) {
  const clock = new VirtualClock();
  const logger = silentLogger;
  const feed = createSnapshotFeed({
    clock,
    logger,
    ownersWaitMs: 0,
    address: () => '',
    again: () => undefined,
  });
  const driver = {
    ...feed,
    start: (observer: RegistryObserver, memory: RegistryMemory) =>
      feed.start(
        {
          condition: (condition) => observer.condition(condition),
          changed: (change) =>
            observer.changed(
              change.kept && shared.isUnbroken
                ? { ...change, doubted: [], unbroken: true }
                : change,
            ),
        },
        memory,
      ),
    kind: 'scripted',
    ownersWaitMs,
    wake: () => undefined,
    facts: () => ({}),
    stop: async () => feed.stop(),
  } as unknown as RegistryDriver;
  const store = new MemoryStore(disk, clock);
  const coordinator = coordinatorOf(store, shared.election);
  const engine = createSyncEngine({
    cluster: 'a',
    driver,
    coordinator: { ...coordinator, overrides: shared.overrides ?? coordinator.overrides },
    clock,
    logger,
    random: seededRandom(1),
    rules: defaultRules,
    limits: defaultGuardLimits,
  });
  await engine.start(shared.isRestored);
  const read = async (instances: readonly Instance[], thenMs: number): Promise<void> => {
    feed.seen({ services: [service], instances, registered: ({ instanceId }) => instanceId });
    await clock.advanceAsync(thenMs);
  };
  const stop = () => Promise.all([engine.stop(0), clock.advanceAsync(1_000)]);
  const proven = () => engine.exportSource.removed?.().map(({ key }) => key);
  return { engine, feed, clock, read, stop, proven };
}
