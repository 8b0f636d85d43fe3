// A driver that cannot change a copy writes a second one while it replaces the first. If that one was read, it is
// removed as a leftover.

import { expect, it } from 'vitest';
import { setUp } from './one-engine.ts';

it('is no removal in any incident', async () => {
  const { clock, registry, start, snapshot, copies } = setUp();
  const engine = await start();
  snapshot(engine, 1);
  await clock.advanceAsync(3_000);
  const [service] = registry.services.values();
  const [copy] = service!.instances.values();
  const { instance } = copy!;
  registry.register(instance.serviceId, { ...instance, instanceId: `next-${instance.instanceId}` });
  expect(copies()).toBe(2);
  await clock.advanceAsync(10_000);
  expect(copies()).toBe(1);
  const counters = engine.incidents.map((incident) => incident.counters);
  expect(counters).toEqual([{ added: expect.objectContaining({ count: 1 }) }]);
  void engine.stop(0);
  await clock.advanceAsync(1000);
});
