import { describe, expect, it } from 'vitest';
import { sampleInstance } from '../../../driver-kit/conformance/native-application.ts';
import { stampInstance } from '../../../model/stamp.ts';
import { FakeRegistry, ids } from './fake-registry.fixture.ts';

const named = ({ driver }: FakeRegistry): string | undefined =>
  driver.facts().findings['unreadable-services'];

describe.each(['team/x', '.', '..'])('a service with the id %s', (id) => {
  it.each(['odd', 'orders'])(
    'and the name %s is named, and the rest goes on',
    async (serviceName) => {
      const registry = new FakeRegistry();
      registry.register('orders', ['a', 'b']);
      registry.addService(id, { serviceName, version: '2' });
      registry.register(id, ['x']);
      await registry.start();
      registry.register('orders', ['c']);
      registry.deregister('orders', ['a']);
      await registry.pass(2_000);
      expect(registry.reported('orders')).toEqual(['a', 'b', 'c']);
      expect(registry.removed('orders')).toEqual(['tombstone']);
      expect(registry.states).toEqual(['starting', 'answering']);
      expect(named(registry)).toBe(`${serviceName} 2 (the id '${id}' cannot be used in a URL)`);
      registry.services.delete(id);
      await registry.pass(10_000);
      expect(named(registry)).toBeUndefined();
    },
  );
});

it('does not wait for ever after a large loss because the totals include an unreadable service', async () => {
  const registry = new FakeRegistry();
  registry.register('orders', ids('i', 10), {
    healthCheck: { mode: 'push', interval: 2, times: 2 },
  });
  registry.register('team/x', ids('i', 10));
  await registry.start();
  registry.deregister('orders', ids('i', 8));
  await registry.pass(20_000);
  expect(registry.removed('orders')).toHaveLength(8);
});

describe('a service for which the registry answers with errors', () => {
  const failing = (path: string) => (path.includes('/microservices/stock') ? 500 : undefined);
  function withStock(): FakeRegistry {
    const registry = new FakeRegistry();
    registry.register('orders', ['a']);
    registry.register('stock', ['s', 't']);
    return registry;
  }

  it('keeps its instances, and is read again later', async () => {
    const registry = withStock();
    await registry.start();
    registry.refuses = failing;
    await registry.pass(10_000);
    registry.deregister('stock', ['s']);
    await registry.pass(5_000);
    expect([named(registry), registry.removed('stock')]).toEqual(['stock 1 (HTTP 500)', []]);
    expect(registry.states).toEqual(['starting', 'answering']);
    registry.refuses = () => undefined;
    await registry.pass(15_000);
    expect([named(registry), registry.removed('stock')]).toEqual([undefined, ['tombstone']]);
  });

  it('does not hide removals in another version after we have written a copy to it', async () => {
    const registry = withStock();
    await registry.start();
    registry.addService('orders-2', { serviceName: 'orders', version: '2' });
    const stamp = { originCluster: 'beijing', originService: 's', originInstance: 'i', epoch: 1 };
    const properties = stampInstance({}, stamp, undefined);
    const copy = sampleInstance({ serviceId: 'orders-2', instanceId: 'copy', properties });
    const tenant = { domain: 'default', project: 'default' };
    const key = { ...tenant, environment: '', app: 'shop', name: 'orders', version: '2' };
    const { signal } = new AbortController();
    expect(await registry.driver.putInstance(key, copy, signal)).toMatchObject({ ok: true });
    registry.refuses = (path) => (path.includes('/microservices/orders-2') ? 500 : undefined);
    await registry.pass(10_000);
    registry.deregister('orders', ['a']);
    await registry.pass(5_000);
    expect([named(registry), registry.removed('orders')]).toEqual([
      'orders 2 (HTTP 500)',
      ['tombstone'],
    ]);
  });

  it.each([
    [['stock/s'], ['s', 't']],
    [[], []],
  ])(
    'is in the first report only if other sites have it already (%j)',
    async (exported, reported) => {
      const registry = withStock();
      registry.refuses = failing;
      await registry.start({ known: 2, exported });
      await registry.pass(20_000);
      expect([registry.condition, registry.reported('stock')]).toEqual([
        { state: 'answering' },
        reported,
      ]);
      registry.refuses = () => undefined;
      await registry.pass(15_000);
      expect(registry.reported('stock')).toEqual(['s', 't']);
    },
  );
});
