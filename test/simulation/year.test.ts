// A year in which every service has a new name ends with the memory and the state of its first month. Engines, informers,
// writers, SQLite, conditions, metrics and the notifier are real. Each day runs for a minute, and its rest is skipped.

import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, it, onTestFinished } from 'vitest';
import { createSingleCoordinator } from '../../daemon/ha/coordinator-single.ts';
import { titleOf } from '../../daemon/model/outage.ts';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import { assess } from '../../daemon/monitor/health/assess.ts';
import { input } from '../../daemon/monitor/health/input.fixture.ts';
import { startNotifier } from '../../daemon/monitor/notify/notifier.ts';
import { createMetrics } from '../../daemon/monitor/observability/metrics.ts';
import { openSqliteStore } from '../../daemon/store/sqlite/store.ts';
import type { Clock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { createSyncEngine } from '../../daemon/sync/engine.ts';
import { Application } from './application.ts';
import { driverOver } from './assembled-driver.ts';
import { MemoryStream } from './memory-stream.ts';
import { ModelRegistry } from './model-registry.ts';
import { service } from './one-engine.ts';

const days = 365;
const namesPerDay = 20;
const dayMs = 86_400_000;

async function startSite(cluster: string, world: Clock, clock: Clock) {
  const directory = mkdtempSync(join(tmpdir(), 'syncer-year-'));
  const context = { cluster, clock, random: seededRandom(1), logger: silentLogger };
  const store = await openSqliteStore({ directory }, context);
  onTestFinished(() => store.close().then(() => rmSync(directory, { recursive: true })));
  const registry = new ModelRegistry(world);
  const engine = createSyncEngine({
    ...context,
    coordinator: createSingleCoordinator(store),
    rules: defaultRules,
    limits: defaultGuardLimits,
    // The informer would take each skip for an outage of the registry.
    driver: driverOver(registry, { ...clock, monotonicMs: () => world.monotonicMs() }),
  });
  await engine.start();
  const status = () => engine.status();
  const conditions = () =>
    assess(input(status(), { nowMs: clock.nowMs(), outages: engine.outages() }));
  const metrics = createMetrics({ version: '', status, conditions, members: () => [] });
  const messages: string[] = [];
  startNotifier(
    { urls: ['http://127.0.0.1/hook'], form: 'auto', language: 'en', afterSeconds: 5 },
    {
      ...context,
      node: cluster,
      version: '',
      dataDir: directory,
      conditions,
      outages: () => engine.outages()?.map(({ key }) => titleOf(key)),
      incident: () => [],
      speaks: () => true,
      async deliver(_receiver, message) {
        messages.push(JSON.stringify(message));
        return { ok: true };
      },
    },
  );
  const sizes = async () => {
    using database = new DatabaseSync(join(directory, 'state.db'), { readOnly: true });
    const files = readdirSync(directory).filter((name) => !name.startsWith('state.db'));
    return {
      [`${cluster}: pages`]: Number(database.prepare('PRAGMA page_count').get()?.page_count),
      [`${cluster}: other files`]: files.reduce(
        (sum, name) => sum + statSync(join(directory, name)).size,
        0,
      ),
      [`${cluster}: metrics`]: (await metrics.metrics()).split('\n').length,
    };
  };
  return { registry, engine, store, messages, sizes };
}

/** Collects the garbage, and counts the entries of all maps and sets. That shows a leak long before the heap does. */
async function countEntries(): Promise<number> {
  const session = new Session();
  session.connect();
  let entries = 0;
  for (const type of ['Map', 'Set']) {
    const prototype = await session.post('Runtime.evaluate', { expression: `${type}.prototype` });
    const { objects } = await session.post('Runtime.queryObjects', {
      prototypeObjectId: prototype.result.objectId ?? '',
    });
    const { result } = await session.post('Runtime.callFunctionOn', {
      objectId: objects.objectId,
      // The prototypes of subclasses have no size.
      functionDeclaration: `function () {
        return this.reduce((sum, one) => sum + (Object.hasOwn(one, 'constructor') ? 0 : one.size), 0);
      }`,
    });
    entries += Number(result.value);
  }
  session.disconnect();
  return entries;
}

it(`announces each outage of ${days} days, and needs no more than after a month`, async ({
  skip,
}) => {
  skip(process.env.TEST_NIGHTLY !== '1', 'takes minutes (TEST_NIGHTLY=1)');
  const world = new VirtualClock();
  let skippedMs = 0;
  const clock: Clock = {
    nowMs: () => world.nowMs() + skippedMs,
    monotonicMs: () => world.monotonicMs() + skippedMs,
    after: (delayMs, run) => world.after(delayMs, run),
  };
  const [home, other] = [
    await startSite('home', world, clock),
    await startSite('other', world, clock),
  ];
  const link = new MemoryStream({
    clock: world,
    random: seededRandom(2),
    clockOffsetMs: () => 0,
    toWallMs: () => clock.nowMs(),
    source: () => home.engine.exportSource.offerFor?.('other'),
    sink: () => other.engine.peer('home'),
  });
  onTestFinished(() => link.stop());
  let count = 10_000;
  const run = (): Application => {
    const name = `job-${(count += 1)}`;
    const own = {
      service: { ...service, name },
      instanceId: name,
      endpoint: `rest://10.0.0.1:${count}`,
    };
    const application = new Application({
      clock: world,
      registry: home.registry,
      site: 0,
      ...own,
    });
    application.start();
    return application;
  };
  const live = async (forDays: number): Promise<void> => {
    for (let day = 0; day < forDays; day += 1) {
      const jobs = Array.from({ length: namesPerDay }, run);
      await world.advanceAsync(10_000);
      for (const job of jobs) job.stop();
      await world.advanceAsync(5_000);
      for (const { serviceId } of jobs) home.registry.forget(serviceId);
      await world.advanceAsync(30_000);
      skippedMs += dayMs - 60_000;
      await world.advanceAsync(15_000);
      expect(other.registry.services.size).toBe(home.registry.services.size);
      for (const { serviceId } of jobs) other.registry.forget(serviceId);
      for (const { store, messages } of [home, other]) {
        const told = messages.splice(0).join();
        expect(jobs.map((job) => job.service.name).filter((name) => !told.includes(name))).toEqual(
          [],
        );
        await store.flush();
      }
    }
  };
  const entriesBefore = await countEntries();
  const measure = async (): Promise<Record<string, number>> => ({
    ...(await home.sizes()),
    ...(await other.sizes()),
    entries: (await countEntries()) - entriesBefore,
    heap: process.memoryUsage().heapUsed,
  });

  // These stay, so that the end of the jobs is no loss of the whole registry.
  Array.from({ length: 2 * namesPerDay }, run);
  await live(31);
  const month = await measure();
  await live(days - 31);
  const end = await measure();
  for (const [name, size] of Object.entries(month))
    expect.soft(end[name], name).toBeLessThan(size * 1.1);
});
