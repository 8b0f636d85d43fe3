// A sync engine with its real state file, beside a simulated registry. It imports from a simulated site `b`.

import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { Tokens } from '../../daemon/api/auth/tokens.ts';
import { watchStorage } from '../../daemon/api/control/durability-check.ts';
import type { Storage } from '../../daemon/api/control/ports.ts';
import { Suspension } from '../../daemon/app/suspension.ts';
import { createSingleCoordinator } from '../../daemon/ha/coordinator-single.ts';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import { storageConditions } from '../../daemon/monitor/health/storage-conditions.ts';
import { handleRestore } from '../../daemon/store/data-dir/restore.ts';
import type { Store } from '../../daemon/store/ports.ts';
import { openSqliteStore } from '../../daemon/store/sqlite/store.ts';
import { silentLogger as logger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import type { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { createSyncEngine } from '../../daemon/sync/engine.ts';
import { incidentText } from '../../daemon/sync/history/incident-text.ts';
import type { SyncEngine } from '../../daemon/sync/types.ts';
import { renderSentence, renderText } from '../../proto/status/health.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { driverOver } from '../simulation/assembled-driver.ts';
import { setUp } from '../simulation/one-engine.ts';
import { newDataDir } from './disk.ts';

const english = createTranslator('en');
/** 400 KiB. */
const maxPages = 100;

export interface Importer {
  readonly dataDir: string;
  readonly stateFile: string;
  readonly clock: VirtualClock;
  readonly engine: SyncEngine;
  readonly storage: Storage;
  readonly store: Store;
  readonly suspension: Suspension;
  /** Stops it, lets `accident` happen, and starts the next run in `directory`. */
  restart(accident?: () => void, directory?: string): Promise<Importer>;
  /** `b` lists this many instances, without proof for missing ones. Returns the number of copies afterwards. */
  offer(count: number): Promise<number>;
  /** Returns a function that frees the space. */
  fillDisk(): () => void;
  /** What the status and the list of incidents say about lost state. */
  reports(): readonly string[];
}

export async function startImporter(dataDir = newDataDir(), world = setUp()): Promise<Importer> {
  const { clock, registry, copies } = world;
  const parts = { clock, random: seededRandom(1), logger };
  const store = await openSqliteStore({ directory: dataDir, maxPages }, parts);
  handleRestore(dataDir, clock.nowMs());
  const suspension = new Suspension(dataDir, new Tokens(dataDir, clock, logger), () => []);
  suspension.mark(store);
  const storage = watchStorage({ store, sharedOrders: undefined, files: [], markers: [], clock });
  const driver = driverOver(registry, clock);
  const engine = createSyncEngine({
    cluster: 'a',
    driver,
    coordinator: createSingleCoordinator(store),
    rules: defaultRules,
    limits: defaultGuardLimits,
    ...parts,
  });
  await engine.start();
  suspension.follow(engine);
  await clock.advanceAsync(35_000);
  let stopping: Promise<void> | undefined;
  const stop = async (): Promise<void> => {
    storage.stop();
    const stopped = engine.stop(0).catch(() => undefined);
    await clock.advanceAsync(1_000);
    await stopped;
    await store.close();
  };
  onTestFinished(() => (stopping ??= stop()));

  return {
    dataDir,
    clock,
    engine,
    storage,
    store,
    suspension,
    stateFile: join(dataDir, 'state.db'),
    async restart(accident, directory = dataDir) {
      await (stopping ??= stop());
      accident?.();
      return startImporter(directory, world);
    },
    async offer(count) {
      world.snapshot(engine, count, String(clock.monotonicMs()));
      await clock.advanceAsync(5_000);
      await store.flush().catch(() => undefined);
      return copies();
    },
    fillDisk() {
      store.putState('filler', 'x'.repeat(maxPages * 4_096));
      return () => store.deleteState('filler');
    },
    reports() {
      const nowMs = clock.nowMs();
      const conditions = storageConditions(storage.state(), store.writeError, nowMs);
      return [
        ...conditions.map(({ text }) => renderText(text, english, nowMs)),
        ...engine.incidents.map((one) => renderSentence(incidentText(one), english, nowMs)),
      ].filter((text) => text.includes('state was lost'));
    },
  };
}
