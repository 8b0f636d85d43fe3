// Tests what the driver writes.

import { domainToASCII } from 'node:url';
import { expect, it, vi } from 'vitest';
import { sampleService, value } from '../../../driver-kit/conformance/native-application.ts';
import { sleep, systemClock } from '../../../support/clock.ts';
import {
  copyOf,
  fence,
  never,
  put,
  putPods,
  putService,
  server,
  speedUp,
  start as startIsolated,
  useApiServer,
  world,
} from './index.fixture.ts';

useApiServer();

/** Copies share the namespace of applications here, which is where they could do harm. */
const start = (options = {}) => startIsolated({ isolate: false, ...options });

const inShop = { domain: 'default', project: 'default', environment: '', app: 'shop' };

it('lists no slices for a service that does not exist', async () => {
  await start().untilCondition('answering');
  await put(sampleService());
  expect(server.asked.filter((call) => call.includes('labelSelector'))).toEqual([]);
});

it('creates a Service for foreign instances, so that pods find them', async () => {
  const seen = start();
  await seen.untilCondition('answering');
  const service = sampleService({ name: 'Order.Service' });
  const first = await put(service, { endpoints: ['rest://10.0.0.5:9090'] });
  await put({ ...service, version: '2.0.0' }, { endpoints: ['rest://10.0.0.6:7070'] });
  const made = server.get('services', 'apps/order-service');
  expect(made?.spec).toMatchObject({ ports: [{ name: 'http', port: 80 }] });
  const slices = server.all('endpointslices');
  expect(slices.map(({ endpoints }) => endpoints)).toMatchObject([
    [{ addresses: ['10.0.0.5'], conditions: { ready: true } }],
    [{ addresses: ['10.0.0.6'], conditions: { ready: true } }],
  ]);
  // Spring Cloud Kubernetes reads these.
  const subsets = await seen.until(() => {
    const there = server.get('endpoints', 'apps/order-service')?.subsets as object[] | undefined;
    return there?.length === 2 ? there : undefined;
  });
  expect(subsets).toMatchObject([
    { addresses: [{ ip: '10.0.0.6' }], ports: [{ name: 'http', port: 7070 }] },
    { addresses: [{ ip: '10.0.0.5' }], ports: [{ name: 'http', port: 9090 }] },
  ]);
  value(await seen.driver.removeInstance({ domain: '', project: '', ...first }, 'south', never));
  expect(server.all('endpointslices')).toHaveLength(1);
});

it('finds its copies in the namespaces of their applications, whatever namespaces it exports', async () => {
  const seen = start({ namespace: '{app}', namespaces: ['apps'] });
  await seen.untilCondition('answering');
  const service = sampleService({ app: '2nd-warehouse', name: 'stock' });
  const copy = await put(service, { endpoints: ['rest://10.0.0.5:9090'] });
  expect(server.get('services', '2nd-warehouse/stock')).toBeDefined();
  // Unless it reads that namespace, the driver reports the copy as missing.
  await sleep(systemClock, 200, never);
  const ref = { domain: '', project: '', serviceId: copy.serviceId, instanceId: copy.instanceId };
  expect(value(await seen.driver.renew([ref], never))).toEqual({ missing: [] });
});

it('distinguishes sites and applications with Chinese names', async () => {
  const seen = start({ namespace: '{app}' });
  await seen.untilCondition('answering');
  const origins = ['上海', '北京'];
  for (const origin of origins) {
    const service = sampleService({ app: origin, name: 'orders' });
    const { serviceId } = value(await seen.driver.ensureService(service, origin, never));
    value(await seen.driver.putInstance(service, copyOf(serviceId, {}, origin), never));
  }
  const places = server
    .all('endpointslices')
    .map(({ metadata: { namespace, labels } }) => [
      namespace,
      labels?.['multicluster.kubernetes.io/source-cluster'],
    ]);
  expect(places).toEqual(origins.map(domainToASCII).map((name) => [name, name]));
});

it('uses copies as a reserve for the same application, and ignores another one with that name', async () => {
  putService('orders');
  putPods('orders', { 'orders-1': {} });
  const before = structuredClone(server.get('services', 'shop/orders'));
  server.put('services', {
    metadata: { name: 'stock', namespace: 'apps' },
    spec: { ports: [{ port: 1 }] },
  });
  const seen = start();
  await seen.untilCondition('answering');
  await put(sampleService({ ...inShop, name: 'orders', version: '1.0.0' }));
  const [slice] = server.all('endpointslices').filter(({ metadata }) => metadata.annotations);
  expect(slice?.metadata.namespace).toBe('shop');
  expect(slice?.endpoints).toMatchObject([
    { conditions: { ready: false, serving: true, terminating: true } },
  ]);
  expect(slice?.ports).toEqual([{ name: 'http', port: 8080, protocol: 'TCP' }]);
  expect(server.get('services', 'shop/orders')).toEqual(before);

  await put(sampleService({ ...inShop, name: 'stock' }));
  expect(server.get('services', 'apps/stock')?.spec).toEqual({ ports: [{ port: 1 }] });
  expect(server.get('services', 'apps/stock-shop')).toBeDefined();
});

it('reports a quota that allows no more Services', async () => {
  const seen = start();
  await seen.untilCondition('answering');
  server.full.add('services');
  const service = sampleService({ name: 'orders' });
  const { serviceId } = value(await seen.driver.ensureService(service, 'south', never));
  const result = await seen.driver.putInstance(service, copyOf(serviceId), never);
  expect(result).toMatchObject({ failure: { code: 'quota', retry: true } });
});

it('leaves the name of a Service free for an application that deletes and creates it', async () => {
  putService('orders');
  const seen = start();
  await seen.untilCondition('answering');
  await put(sampleService({ ...inShop, name: 'orders', version: '1.0.0' }));
  server.remove('services', 'shop/orders');
  // `kubectl replace --force` looks once a second whether the name is free.
  await sleep(systemClock, 1_000);
  expect(server.get('services', 'shop/orders')).toBeUndefined();
});

it('lets pods call the copies when the application that these stood by for is uninstalled', async () => {
  speedUp(20);
  putService('orders', { ports: [{ name: 'web', port: 8080 }] });
  putPods('orders', { 'orders-1': {} });
  const seen = start({ everyMs: 1_000 });
  await seen.untilCondition('answering');
  const endpoints = ['rest://10.0.0.5:9090'];
  await put(sampleService({ ...inShop, name: 'orders', version: '1.0.0' }), { endpoints });
  const copy = () => server.all('endpointslices').find(({ metadata }) => metadata.annotations);
  expect(copy()?.ports).toMatchObject([{ name: 'web' }]);
  server.remove('endpointslices', 'shop/orders-x7k2p');
  server.remove('services', 'shop/orders');
  const made = await seen.until(() => server.get('services', 'shop/orders'));
  expect(made.spec).toMatchObject({ ports: [{ name: 'http', port: 80 }] });
  // A port of a Service leads to those of its slices with the same name.
  await expect
    .poll(copy)
    .toMatchObject({ ports: [{ name: 'http' }], endpoints: [{ conditions: { ready: true } }] });
});

it('follows a host to its new address with all of its copies', async () => {
  speedUp(200);
  const seen = start({ everyMs: 10_000 });
  await seen.untilCondition('answering');
  const endpoints = ['rest://gate.example.com:80'];
  await put(sampleService({ name: 'orders' }), { endpoints });
  await put(sampleService({ name: 'stock' }), { endpoints });
  world.address = '10.0.0.2';
  const moved = () =>
    server.all('endpointslices').filter((slice) => JSON.stringify(slice).includes('"10.0.0.2"'));
  await expect.poll(moved).toHaveLength(2);
});

it('creates a Service again that somebody deletes, with its Endpoints, which Kubernetes deletes, too', async () => {
  speedUp(20);
  const seen = start({ everyMs: 1_000 });
  await seen.untilCondition('answering');
  await put(sampleService({ name: 'orders' }), { endpoints: ['rest://10.0.0.5:9090'] });
  await seen.until(() => server.get('endpoints', 'apps/orders'));
  server.remove('services', 'apps/orders');
  server.remove('endpoints', 'apps/orders');
  await seen.until(() => server.get('services', 'apps/orders'));
  await seen.until(() => server.get('endpoints', 'apps/orders'));
});

it('leaves the Services alone while this replica does not lead', async () => {
  speedUp(20);
  const seen = start({ everyMs: 1_000 });
  await seen.untilCondition('answering');
  const write = () =>
    put(sampleService({ name: 'orders' }), { endpoints: ['rest://10.0.0.5:9090'] });
  await write();
  await seen.until(() => server.get('endpoints', 'apps/orders'));
  const run = vi.spyOn(fence.background, 'run');
  fence.term.leads = false;
  server.remove('services', 'apps/orders');
  server.remove('endpoints', 'apps/orders');
  const results = () => run.mock.settledResults.map(({ value }): unknown => value);
  await expect.poll(results).toContain('fenced');
  expect(server.get('services', 'apps/orders')).toBeUndefined();
  fence.term.leads = true;
  await write();
  await seen.until(() => server.get('endpoints', 'apps/orders'));
});

it('never puts a copy behind the API server, if a service of another site has its name', async () => {
  const metadata = { name: 'kubernetes', namespace: 'default' };
  server.put('services', { metadata, spec: { ports: [{ name: 'https', port: 443 }] } });
  const seen = start({ namespace: 'default' });
  await seen.untilCondition('answering');
  await put(sampleService({ name: 'kubernetes', app: 'default', environment: '' }));
  const [slice] = server.all('endpointslices');
  expect(slice?.metadata.labels).toMatchObject({
    'kubernetes.io/service-name': 'kubernetes-default',
  });
});

it('never restores an old state of a copy when it adapts the copy to the Service of an application', async () => {
  putService('orders');
  putPods('orders', { 'orders-1': {} });
  const seen = start({ requestTimeoutMs: 10_000 });
  await seen.untilCondition('answering');
  const service = sampleService({ ...inShop, name: 'orders', version: '1.0.0' });
  const copy = await put(service);
  // The copy is adapted to that Service during these calls, and once more after them.
  const hostNames = Array.from({ length: 100 }, (_, index) => `host-${index}`);
  const puts = hostNames.map((hostName) =>
    seen.driver.putInstance(service, { ...copy, hostName }, never),
  );
  for (const result of await Promise.all(puts)) value(result);
  await sleep(systemClock, 400);
  const ref = { domain: 'default', project: 'default', ...copy };
  expect(value(await seen.driver.readInstance(ref, never))?.hostName).toBe(hostNames.at(-1));
});

it('leaves a Service to an application that takes it over, and removes Services that nobody needs', async () => {
  const seen = start();
  await seen.untilCondition('answering');
  const taken = await put(sampleService({ name: 'taken' }));
  const left = await put(sampleService({ name: 'left' }));
  // `kubectl apply` does this if a Service with this name exists.
  const ours = server.get('services', 'apps/taken');
  server.put('services', { ...ours!, spec: { selector: { app: 'taken' }, ports: [{ port: 80 }] } });
  await seen.until(() => {
    const slices = server.all('endpointslices') as unknown as {
      readonly metadata: { readonly name: string };
      readonly endpoints: readonly { readonly conditions: { readonly ready: boolean } }[];
    }[];
    const [slice] = slices.filter(({ metadata }) => metadata.name.startsWith('taken'));
    return slice?.endpoints[0]?.conditions.ready === false ? true : undefined;
  });
  for (const { serviceId, instanceId } of [taken, left]) {
    const ref = { domain: 'default', project: 'default', serviceId };
    value(await seen.driver.removeInstance({ ...ref, instanceId }, 'south', never));
    value(await seen.driver.removeService(ref, never));
  }
  expect(server.get('services', 'apps/left')).toBeUndefined();
  expect(server.get('services', 'apps/taken')).toBeDefined();
});

it('gives the name of a service that is gone to another application', async () => {
  const seen = start();
  await seen.untilCondition('answering');
  for (const app of ['shop', 'store']) {
    const { serviceId, instanceId } = await put(sampleService({ app, name: 'orders' }));
    const ref = { domain: 'default', project: 'default', serviceId };
    expect(server.all('services').map(({ metadata }) => metadata.name)).toEqual(['orders']);
    value(await seen.driver.removeInstance({ ...ref, instanceId }, 'south', never));
    value(await seen.driver.removeService(ref, never));
  }
});

it('supports the Multi-Cluster Services API if it is installed', async () => {
  server.multiCluster = true;
  putService('offered', { type: 'LoadBalancer', externalIPs: ['203.0.113.9'] });
  putService('kept', { type: 'LoadBalancer', externalIPs: ['203.0.113.9'] });
  server.put('serviceexports', { metadata: { name: 'offered', namespace: 'shop' } });
  const seen = start({ export: 'service-export' });
  await seen.untilCondition('answering');
  const reported = seen.changes.flatMap(({ services }) => services).map(({ name }) => name);
  expect(reported).toEqual(['offered']);
  await put(sampleService({ name: 'stock' }), { endpoints: ['rest://10.0.0.5:80'] });
  const made = await seen.until(() => server.get('serviceimports', 'apps/stock'));
  expect(made).toMatchObject({ spec: { type: 'Headless', ports: [{ name: 'http', port: 80 }] } });
  const [slice] = server.all('endpointslices');
  expect(slice?.metadata.labels).toMatchObject({
    'multicluster.kubernetes.io/service-name': 'stock',
    'multicluster.kubernetes.io/source-cluster': 'south',
  });
});

it('places a service under the Service of its application once that exists', async () => {
  const seen = start();
  await seen.untilCondition('answering');
  const service = sampleService({ ...inShop, name: 'orders', version: '1.0.0' });
  const { serviceId, instanceId } = await put(service);
  await seen.until(() => seen.instance({ ...inShop, serviceId, instanceId }));
  putService('orders');
  await seen.until(() => seen.service({ ...inShop, serviceId: 'shop:orders' }));
  const ensured = value(await seen.driver.ensureService(service, 'south', never));
  expect([serviceId, ensured.serviceId]).toEqual([
    expect.stringMatching(/^apps:orders:/),
    expect.stringMatching(/^shop:orders:/),
  ]);
});

it('does not take the Lease from another process when it only adapts a copy to its Service', async () => {
  putService('orders');
  const seen = start();
  await seen.untilCondition('answering');
  await put(sampleService({ ...inShop, name: 'orders', version: '1.0.0' }));
  await seen.until(() => server.all('leases')[0]);
  const leaseCalls = () => server.asked.filter((each) => each.includes('/leases')).length;
  const before = leaseCalls();
  world.clock.skip(11_000);
  for (const name of ['web', 'api']) {
    putService('orders', { ports: [{ name, port: 8080 }] });
    await expect.poll(() => server.all('endpointslices')[0]?.ports).toMatchObject([{ name }]);
  }
  expect(leaseCalls()).toBe(before);
});
