// An application registers under the id of a copy.

import { expect, it, onTestFinished, vi } from 'vitest';
import { readInstanceStamp } from '../../daemon/model/stamp.ts';
import { setUp } from './one-engine.ts';

async function taken() {
  const world = setUp();
  const { clock, registry } = world;
  const engine = await world.start();
  onTestFinished(async () => {
    void engine.stop(0);
    await clock.advanceAsync(1_000);
  });
  world.snapshot(engine, 2);
  await clock.advanceAsync(1_000);
  const [serviceId = ''] = registry.services.keys();
  const { instance } = registry.instancesOf(serviceId, 'database')[0]!;
  const native = { ...instance, endpoints: ['rest://10.9.9.9:80'], properties: {} };
  registry.register(serviceId, native);
  await clock.advanceAsync(1_000);
  expect(registry.find(native)?.instance).toEqual(native);
  return { ...world, copy: instance, native };
}

it('writes the copy again as soon as the application has left', async () => {
  const { clock, registry, native } = await taken();
  registry.unregister(native.serviceId, native.instanceId);
  await clock.advanceAsync(1_000);
  const stamp = readInstanceStamp(registry.find(native)?.instance.properties ?? {});
  expect(stamp?.originCluster).toBe('b');
});

it('updates a copy that takes the place of the application', async () => {
  const { clock, registry, copy } = await taken();
  registry.register(copy.serviceId, { ...copy, status: 'DOWN' });
  await clock.advanceAsync(1_000);
  expect(registry.find(copy)?.instance.status).toBe('UP');
});

it('no longer renews that id, which would keep a dead application registered', async () => {
  const { clock, registry, driver, native } = await taken();
  const renew = vi.spyOn(driver(), 'renew');
  // After an outage, all leases are renewed.
  registry.manner = 'down';
  await clock.advanceAsync(1_000);
  registry.restart(true);
  await clock.advanceAsync(30_000);
  const renewed = new Set(
    renew.mock.calls.flatMap(([refs]) => refs.map(({ instanceId }) => instanceId)),
  );
  expect(renewed.size).toBe(1);
  expect(renewed).not.toContain(native.instanceId);
});
