// A registry loses its data, or returns to a backup, while the syncer runs.

import { describe, expect, it } from 'vitest';
import { canaryKey } from '../../../model/canary.ts';
import { stampInstance, stampKeys, stampService } from '../../../model/stamp.ts';
import { FakeRegistry, ids } from './fake-registry.fixture.ts';

const stamp = { originCluster: 'b', originService: 's', originInstance: 'i', epoch: 1 };
const day = { mode: 'push', interval: 21_600, times: 3 };

function addCanary(registry: FakeRegistry): void {
  const { app: appId, name: serviceName, version } = canaryKey;
  registry.addService('canary', { appId, serviceName, version, properties: stampService({}, 'b') });
  const properties = stampInstance({ [stampKeys.canary]: '1' }, stamp, undefined);
  registry.register('canary', ['c'], { properties, healthCheck: day });
}

async function wiped(add: (registry: FakeRegistry) => void = () => undefined) {
  const registry = new FakeRegistry();
  registry.register('orders', ids('i', 3));
  add(registry);
  await registry.start();
  registry.services.clear();
  registry.interrupt();
  await registry.pass(5_000);
  return registry;
}

describe('a registry that has lost its data', () => {
  it('does not count the canary as missing, and answers as soon as its applications are back', async () => {
    const registry = await wiped(addCanary);
    expect(registry.condition).toMatchObject({ missing: { instances: 3, services: 1 } });
    registry.register('orders', ids('i', 3));
    await registry.pass(5_000);
    expect(registry.condition).toEqual({ state: 'answering' });
    expect(registry.removed('orders')).toEqual([]);
  });

  it('does not wait for the lease of a copy that is no longer wanted', async () => {
    const copy = { properties: stampInstance({}, stamp, undefined), healthCheck: day };
    const registry = await wiped((each) => each.register('orders', ['copy'], copy));
    registry.register('orders', ids('i', 3));
    await registry.pass(40_000);
    expect(registry.condition).toEqual({ state: 'answering' });
  });

  it('reports what is missing as absent when a person ends the wait', async () => {
    const registry = await wiped();
    await registry.pass(150_000);
    expect(registry.condition).toMatchObject({ reason: 'suspicious-loss' });
    registry.driver.stopWaiting?.();
    await registry.pass(5_000);
    expect(registry.removed('orders')).toEqual(['absence', 'absence', 'absence']);
    expect(registry.condition).toEqual({ state: 'answering' });
  });

  it('is waited for again after the next loss', async () => {
    const registry = await wiped();
    registry.driver.stopWaiting?.();
    await registry.pass(5_000);
    registry.register('stock', ids('i', 3));
    await registry.pass(5_000);
    registry.services.clear();
    registry.interrupt();
    await registry.pass(150_000);
    expect(registry.removed('stock')).toEqual([]);
  });
});

it('takes a registry that only has a canary for empty, until a person ends the wait', async () => {
  const registry = new FakeRegistry();
  addCanary(registry);
  await registry.start({ known: 3 });
  expect(registry.driver.witnesses?.()).toEqual([]);
  expect(registry.condition).toMatchObject({ reason: 'suspicious-loss' });
  registry.driver.stopWaiting?.();
  await registry.pass(5_000);
  expect(registry.condition).toEqual({ state: 'answering' });
});

describe('a registry that returns to a backup', () => {
  async function backedUp() {
    const registry = new FakeRegistry();
    registry.register('orders', ids('old', 10));
    await registry.start();
    registry.register('orders', ids('new', 3));
    await registry.pass(5_000);
    return registry;
  }

  it.each([
    ['restarts', async (registry: FakeRegistry) => registry.interrupt()],
    [
      'answers with errors meanwhile',
      async (registry: FakeRegistry) => {
        registry.refuses = () => 500;
        await registry.pass(4_000);
        registry.refuses = () => undefined;
      },
    ],
  ])('proves no removal if it %s', async (_, outage) => {
    const registry = await backedUp();
    await outage(registry);
    registry.deregister('orders', ids('new', 3));
    await registry.pass(60_000);
    expect(registry.removed('orders')).toEqual([]);
    await registry.pass(120_000);
    expect(registry.removed('orders')).toEqual(['absence', 'absence', 'absence']);
  });

  it('is not suspected of that while it has its newest registrations', async () => {
    const registry = await backedUp();
    registry.interrupt();
    registry.deregister('orders', ['old0']);
    await registry.pass(5_000);
    expect(registry.removed('orders')).toHaveLength(1);
  });
});
