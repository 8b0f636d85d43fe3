// Tests what the informer reports of a ZooKeeper, on the virtual clock.

import { expect, it, onTestFinished } from 'vitest';
import type { RegistryChange, RegistryCondition, RegistryMemory } from '../../driver.ts';
import { FakeServer } from './fake-server.fixture.ts';
import { consumerNameOf } from './service-id.ts';
import {
  orderApi,
  plain,
  providers,
  restInstance,
  springInstance,
  syncerAt,
  url,
} from './site.fixture.ts';

const application = (name: string, id: string): readonly [string, string] => [
  `/services/${name}/${id}`,
  springInstance.replaceAll('stock', name).replace('6a156682', id),
];

async function start(server: FakeServer, memory?: RegistryMemory) {
  const syncer = syncerAt(server);
  const changes: RegistryChange[] = [];
  const conditions: RegistryCondition[] = [];
  syncer.start(
    { changed: (change) => changes.push(change), condition: (each) => conditions.push(each) },
    memory,
  );
  onTestFinished(() => syncer.stop());
  /** Returns what is reported within half a second. */
  const next = async (): Promise<readonly string[]> => {
    await syncer.clock.advanceAsync(500);
    return changes
      .splice(0)
      .flatMap((change) => [
        ...change.services.map(({ serviceId }) => `+${serviceId}`),
        ...change.instances.map(({ instanceId }) => `+${instanceId}`),
        ...change.removedInstances.map(({ instanceId }) => `-${instanceId}`),
        ...change.removedServices.map(({ serviceId }) => `-${serviceId}`),
      ]);
  };
  return { syncer, conditions, next, first: await next() };
}

it('reports only what has changed, and ends a service with its last application', async () => {
  const server = new FakeServer();
  server.put(...application('stock', '1'));
  server.put(...application('orders', '2'));
  const { first, next } = await start(server);
  expect(first.toSorted()).toEqual(['+1', '+2', '+orders', '+stock']);
  server.put(...application('stock', '3'));
  expect(await next()).toEqual(['+3']);
  server.remove('/services/orders/2');
  expect(await next()).toEqual(['-2', '-orders']);
  server.connected();
  expect(await next()).toEqual([]);
});

it('reports our own copy, and its removal by the sweeper if nobody renews it', async () => {
  const server = new FakeServer();
  const { syncer, next } = await start(server, { known: 0 });
  await syncer.put(plain, restInstance);
  expect(await next()).toEqual(['+stock:1.0.0', '+c1']);
  await syncer.clock.advanceAsync(110_000);
  expect(await next()).toEqual([]);
  await syncer.clock.advanceAsync(20_000);
  expect(await next()).toEqual(['-c1']);
  expect(server.below('/services/stock')).toEqual([]);
});

it('reports missing permissions if the last run exported an instance that is denied now', async () => {
  const server = new FakeServer();
  server.put(...application('stock', '1'));
  server.put(...application('secret', '2'));
  server.denied.add('/services/secret');
  const { syncer, conditions, next } = await start(server, { known: 4, exported: ['secret/2'] });
  expect(conditions.at(-1)).toMatchObject({ reason: 'refused-rights' });
  server.denied.clear();
  await syncer.clock.advanceAsync(31_000);
  expect(await next()).toEqual(['+secret', '+2']);
  expect(conditions.at(-1)).toEqual({ state: 'answering' });
});

it('keeps a provider of nacos-sync apart, under the name that it has at its Nacos', async () => {
  const server = new FakeServer();
  const path = `${providers}/${url(20_880, '&syncSource=NACOS&sourceClusterId=c1')}`;
  server.put(path, '');
  const { syncer, first, next } = await start(server, { known: 0 });
  const place = consumerNameOf({ name: `providers:${orderApi}:1.0.0:` });
  expect(first).toEqual([]);
  expect([...(syncer.builtIn?.toolCopies.at(place) ?? [])]).toMatchObject([{ tool: 'nacos-sync' }]);
  server.remove(path);
  expect(await next()).toEqual([]);
  expect(syncer.builtIn?.toolCopies.isEmpty).toBe(true);
});
