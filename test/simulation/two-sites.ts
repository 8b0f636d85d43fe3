// Two sites with real engines. Applications run at one, and the other has their copies.

import { expect, onTestFinished } from 'vitest';
import { createSingleCoordinator } from '../../daemon/ha/coordinator-single.ts';
import { defaultGuardLimits, defaultRules, type Rules } from '../../daemon/model/rules.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { ModelProcess } from '../../daemon/support/model-process.fixture.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { createSyncEngine, type ReplicaEngine } from '../../daemon/sync/engine.ts';
import type { SyncEngineOptions } from '../../daemon/sync/parts.ts';
import { Application } from './application.ts';
import { driverOver } from './assembled-driver.ts';
import { MemoryDisk, MemoryStore } from './memory-store.ts';
import { MemoryStream } from './memory-stream.ts';
import { ModelRegistry } from './model-registry.ts';
import { service } from './one-engine.ts';
import { SiteClock } from './site-clock.ts';

export async function startSite(
  siteName: string,
  clock: VirtualClock,
  more?: Partial<SyncEngineOptions>,
) {
  const [registry, disk] = [new ModelRegistry(clock), new MemoryDisk()];
  const machine = new SiteClock(clock);
  const start = async () => {
    const process = new ModelProcess(machine);
    const coordinator = createSingleCoordinator(new MemoryStore(disk, process));
    const engine = createSyncEngine({
      cluster: siteName,
      clock: process,
      coordinator,
      rules: defaultRules,
      limits: defaultGuardLimits,
      driver: driverOver(registry, process),
      random: seededRandom(1),
      logger: silentLogger,
      ...more,
    });
    await engine.start();
    return { engine, coordinator, process };
  };
  const site = {
    registry,
    disk,
    machine,
    ...(await start()),
    setRules: (rules: Partial<Rules>) =>
      site.engine.setRules({ ...defaultRules, ...rules }, defaultGuardLimits),
    async restart(meanwhile?: () => void): Promise<void> {
      await Promise.all([site.engine.stop(0), clock.advanceAsync(1_000)]);
      meanwhile?.();
      Object.assign(site, await start());
    },
    async crash(meanwhile?: () => unknown): Promise<void> {
      site.process.kill();
      await meanwhile?.();
      Object.assign(site, await start());
    },
  };
  return site;
}

export const namesAt = (engine: ReplicaEngine) =>
  engine
    .outages()
    ?.map(({ key }) => key.name)
    .join();

/** `orders` and `stock` run at `home`, and `other` has their copies. */
export async function startPool() {
  const clock = new VirtualClock();
  const [home, other] = [await startSite('home', clock), await startSite('other', clock)];
  const link = new MemoryStream({
    clock,
    random: seededRandom(2),
    clockOffsetMs: () => home.process.nowMs() - other.process.nowMs(),
    toWallMs: () => other.process.nowMs(),
    source: () => home.engine.exportSource.offerFor?.('other'),
    sink: () => other.engine.peer('home'),
  });
  onTestFinished(() => link.stop());
  let count = 0;
  const run = (name: string, version = '1.0.0'): Application => {
    count += 1;
    const application = new Application({
      clock,
      registry: home.registry,
      site: 0,
      service: { ...service, name, version },
      instanceId: `i-${count}`,
      endpoint: `rest://10.0.0.${count}:80`,
    });
    application.start();
    return application;
  };
  const after = async (seconds: number) => {
    await clock.advanceAsync(seconds * 1_000);
    return [namesAt(home.engine), namesAt(other.engine)];
  };
  const orders = run('orders');
  run('stock');
  await after(40);
  expect(other.engine.status().foreignInstances).toBe(2);
  return { clock, home, other, link, orders, run, after };
}
