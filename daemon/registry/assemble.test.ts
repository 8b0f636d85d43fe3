import { expect, it, onTestFinished } from 'vitest';
import type { Instance } from '../model/service.ts';
import { silentLogger } from '../support/logger.ts';
import { systemRandom } from '../support/random.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { assembleDriver, type DriverContext, type Sink, type Source } from './assemble.ts';
import { BackgroundWrites } from './background-writes.ts';
import { copyOf, key, native, ok, refOf, signal } from './writer/writer.fixture.ts';

/** A registry without leases that has one native. */
function assemble(
  more: { background?: BackgroundWrites; registry?: { maxReadShare: number } },
  readMs = 0,
) {
  const clock = new VirtualClock();
  const instances = new Map([['native', { ...native, instanceId: 'native' }]]);
  const source: Source = {
    async list(_read, output) {
      if (readMs > 0) await new Promise<void>((resolve) => clock.after(readMs, resolve));
      const entries = [...instances.values()].map((instance) => ({ instance, serviceKey: key }));
      output.emit({ entries, complete: true });
      return { ok: true, coverage: 'all' };
    },
    status: () => ({ address: 'memory' }),
    facts: () => ({ version: '1', findings: {} }),
  };
  const sink: Sink<Instance> = {
    get: ({ instanceId }) => ok([instances.get(instanceId) ?? []].flat()),
    decode: (instance) => instance,
    put: ({ copy }) => ok(instances.set(copy.instanceId, copy)),
    delete: ({ instanceId }) => ok(instances.delete(instanceId)),
    renew: () => ok([]),
    services: { kind: 'implied', idOf: () => 'orders', keyOf: () => key, list: () => ok([]) },
    leases: { isOwner: () => ok(true) },
  };
  const contexts: DriverContext<Instance>[] = [];
  const environment = { clock, random: systemRandom, logger: silentLogger, ...more };
  const settings = { kind: 'memory', pollMinMs: 200, ownersWaitMs: 1_000 };
  const driver = assembleDriver<Instance>(environment, settings, (context) => {
    contexts.push(context);
    return { source, sink };
  });
  onTestFinished(async () => {
    await Promise.all([driver.stop(), clock.advanceAsync(readMs)]);
  });
  return {
    driver,
    clock,
    instances,
    lacks: (id: string) => contexts[0]?.lacks(refOf(id)),
    start: () =>
      driver.start({ changed: () => undefined, condition: () => undefined }, { known: 0 }),
  };
}

it('rejects a sink with background writes if there is no fence for them', () => {
  expect(() => assemble({})).toThrow('built-in drivers only');
});

it('knows that an instance is absent only from a complete read after our last write', async () => {
  const { driver, clock, lacks, start } = assemble({ background: new BackgroundWrites() });
  start();
  expect(lacks('i')).toBe(false);
  await clock.advanceAsync(1_000);
  expect([lacks('i'), lacks('native')]).toEqual([true, false]);
  await driver.putInstance(key, copyOf(), signal);
  expect(lacks('i')).toBe(false);
});

it('ends the leases of the cached copies, and of no native', async () => {
  const { driver, clock, instances, start } = assemble({ background: new BackgroundWrites() });
  instances.set('found', copyOf({ id: 'found' }));
  start();
  await clock.advanceAsync(1_000);
  await driver.putInstance(key, copyOf(), signal);
  await clock.advanceAsync(19_000);
  expect(instances.size).toBe(3);
  await clock.advanceAsync(10_000);
  expect([...instances.keys()]).toEqual(['native']);
});

it('keeps reading within the limit of the shared settings, and reports the load', async () => {
  const registry = { maxReadShare: 0.01 };
  const { driver, clock, start } = assemble({ background: new BackgroundWrites(), registry }, 20);
  start();
  expect(driver.facts().readLoad).toBeUndefined();
  await clock.advanceAsync(60_000);
  const { readLoad, maxReadShare } = driver.facts();
  expect([maxReadShare, readLoad?.capped]).toEqual([0.01, true]);
  expect(readLoad?.share).toBeCloseTo(0.01, 3);
  expect(readLoad?.delayMs).toBeGreaterThan(1_900);
});
