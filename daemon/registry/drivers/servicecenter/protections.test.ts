import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import {
  sampleInstance,
  sampleService,
} from '../../../driver-kit/conformance/native-application.ts';
import { stampInstance } from '../../../model/stamp.ts';
import { FakeRegistry, ids } from './fake-registry.fixture.ts';

const { signal } = new AbortController();
const stamp = { originCluster: 'south', originService: 's', originInstance: 'i', epoch: 1 };
const properties = stampInstance({}, stamp, undefined);
const tenant = { domain: 'default', project: 'default' };
const keyOf = (name: string) =>
  sampleService({ ...tenant, name, environment: '', app: 'shop', version: '1' });

async function withQuota(quota: { readonly service: number; readonly instance: number }) {
  const registry = new FakeRegistry();
  registry.version = { version: '1.4.8', config: { plugins: { quota } } };
  registry.register('orders', ids('native', 5));
  await registry.start();
  return registry;
}

it('leaves a quarter of the quota of instances to applications, and uses what they free', async () => {
  const registry = await withQuota({ service: 100, instance: 20 });
  const put = (instanceId: string) => {
    const copy = sampleInstance({ serviceId: 'orders', instanceId, properties });
    return registry.driver.putInstance(keyOf('orders'), copy, signal);
  };
  await Promise.all(ids('early', 6).map(put));
  await Promise.all(ids('late', 30).map(put));
  expect(registry.services.get('orders')?.instances.size).toBe(15);
  expect(await put('more')).toMatchObject({ failure: { code: 'quota', retry: true } });
  registry.deregister('orders', ['native0']);
  await registry.pass(10_000);
  expect(await put('more')).toMatchObject({ ok: true });
});

it('leaves a quarter of the quota of services, also before a list shows ours', async () => {
  const registry = await withQuota({ service: 8, instance: 100 });
  const ensure = (name: string) => registry.driver.ensureService(keyOf(name), 'south', signal);
  for (const name of ids('first', 3)) await ensure(name);
  await registry.pass(10_000);
  for (const name of ids('second', 9)) await ensure(name);
  expect(registry.services.size).toBe(6);
  expect(await ensure('more')).toMatchObject({ failure: { code: 'quota' } });
  expect(await ensure('orders')).toMatchObject({ ok: true });
});

it.each([
  { version: '1.4.4', natives: 5, isTriggered: false, seconds: 3 },
  { version: '1.3.0', natives: 0, isTriggered: false, seconds: 6 },
  { version: '1.4.4', natives: 20, isTriggered: false, seconds: 0 },
  // It has no self-preservation, so nothing waits.
  { version: '1.4.8', natives: 5, isTriggered: true, seconds: 0 },
])('removes 60 copies beside $natives applications at $version', async (given) => {
  const registry = new FakeRegistry();
  registry.version = { version: given.version };
  registry.register('orders', ids('native', given.natives));
  registry.register('orders', ids('copy', 60), { properties });
  await registry.start();
  const { instances } = registry.services.get('orders')!;
  const sizes = Array.from({ length: 20 }, () => instances.size);
  for (const instanceId of ids('copy', 60)) {
    const ref = { ...tenant, serviceId: 'orders', instanceId };
    void registry.driver.removeInstance(ref, 'south', signal);
  }
  await turn();
  for (let tenth = 0; tenth <= 10 * given.seconds; tenth++) {
    await registry.pass(100);
    sizes.push(instances.size);
  }
  expect(instances.size).toBe(given.natives);
  // The server's rule: 80 % of more than five instances go within two seconds.
  const triggers = (size: number, at: number) => size > 5 && (sizes[at + 20] ?? size) <= size / 5;
  expect(sizes.some(triggers)).toBe(given.isTriggered);
});
