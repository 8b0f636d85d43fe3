// The engine as one of several replicas.

import { expect, it } from 'vitest';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import type { OverrideListener } from '../../daemon/store/overrides.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { createSyncEngine } from '../../daemon/sync/engine.ts';
import { Emitter } from '../../proto/system/emitter.ts';
import { driverOver } from './assembled-driver.ts';
import { MemoryDisk, MemoryStore } from './memory-store.ts';
import { coordinatorOf, setUp } from './one-engine.ts';

it('as a new leader, keeps the decisions about copies that it has not seen yet, and drops those about copies that are gone', async () => {
  const disk = new MemoryDisk();
  const { clock, registry, start, snapshot } = setUp(disk);
  const first = await start();
  snapshot(first, 10);
  await clock.advanceAsync(2_000);
  snapshot(first, 2, 'e2');
  await clock.advanceAsync(5_000);
  const [unseen = '', gone = ''] = first.held().map(({ id }) => id);
  await first.keep({ ids: [unseen, gone] }, undefined);
  void first.stop(0);
  await clock.advanceAsync(1_000);

  const { service, instances } = [...registry.services.values()][0]!;
  const copy = instances.get(unseen)!.instance;
  for (const id of [unseen, gone]) registry.unregister(service.serviceId, id);
  const listeners: (() => void)[] = [];
  const election = {
    isLeader: false,
    epoch: 2,
    onChange(listener: () => void) {
      listeners.push(listener);
      return () => undefined;
    },
  };
  const second = await start(disk, defaultRules, election);
  snapshot(second, 2, 'e2');
  election.isLeader = true;
  for (const listener of listeners) listener();
  await clock.advanceAsync(1_000);
  // Its next reading shows the copy.
  registry.register(service.serviceId, copy);
  await clock.advanceAsync(15_000);

  const kept = second.held().filter(({ decision }) => decision === 'keep');
  expect(kept.map(({ id }) => id)).toEqual([unseen]);
  expect(instances.has(unseen)).toBe(true);
});

it('records that another replica has retired a site, and removes the copies', async () => {
  const { clock, registry, snapshot, copies } = setUp();
  const overridden = new Emitter<Parameters<OverrideListener>>();
  const standalone = coordinatorOf(new MemoryStore(new MemoryDisk(), clock));
  const engine = createSyncEngine({
    cluster: 'a',
    driver: driverOver(registry, clock),
    coordinator: { ...standalone, overrides: { ...standalone.overrides, onChange: overridden.on } },
    rules: defaultRules,
    limits: defaultGuardLimits,
    clock,
    random: seededRandom(1),
    logger: silentLogger,
  });
  await engine.start();
  snapshot(engine, 3);
  await clock.advanceAsync(35_000);
  engine.peer('b').setStreamState('left', '');
  const closures = () => engine.incidents.filter(({ kind }) => kind === 'closed');

  overridden.emit('paused/c', '{}');
  expect([copies(), closures()]).toEqual([3, []]);
  overridden.emit('retired/b', 'true');
  await clock.advanceAsync(1_000);
  expect(copies()).toBe(0);
  expect(closures()).toMatchObject([{ cluster: 'b', counters: { removed: { count: 3 } } }]);
  overridden.emit('retired/b', undefined);
  expect(closures()[0]?.toMs).toBe(clock.nowMs());
});
