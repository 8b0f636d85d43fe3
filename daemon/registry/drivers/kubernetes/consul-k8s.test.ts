// The driver in a cluster where consul-k8s runs, or ran.

import { expect, it } from 'vitest';
import { sampleService } from '../../../driver-kit/conformance/native-application.ts';
import { put, putPods, putService, server, start, useApiServer } from './index.fixture.ts';

useApiServer();

function annotated(name: string, values: Readonly<Record<string, string>>, spec = {}): void {
  const entries = Object.entries(values).map(([key, value]) => [
    key.includes('/') ? key : `consul.hashicorp.com/service-${key}`,
    value,
  ]);
  putService(name, spec, { annotations: Object.fromEntries(entries) as object });
  putPods(name, { [`${name}-1`]: {} });
}

async function read(options: Readonly<Record<string, unknown>>) {
  const seen = start({ address: 'auto-or-pod', ...options });
  await seen.untilCondition('answering');
  return {
    services: seen.changes.flatMap(({ services }) => services),
    instances: seen.changes.flatMap(({ instances }) => instances),
  };
}

it('reads name, port, tags and metadata from its annotations', async () => {
  annotated('web', {
    name: ' shop-web ',
    port: '9090',
    tags: 'a, b\\,c,',
    'meta-lane': 'blue',
    weight: '7',
  });
  const { services, instances } = await read({ consulAnnotations: true });
  expect(services).toMatchObject([
    { name: 'shop-web', tags: { 'consul-service-name': 'shop-web' } },
  ]);
  expect(instances).toMatchObject([
    {
      endpoints: ['rest://10.1.0.1:9090'],
      properties: { lane: 'blue', 'consul-tags': '["a","b,c"]' },
    },
  ]);
  expect(instances[0]?.properties['consul-weights']).toBeUndefined();
});

it('gives the weight to an external address, and takes a port by its name', async () => {
  const ports = [
    { name: 'http', port: 80 },
    { name: 'grpc', port: 90 },
  ];
  annotated('web', { weight: '7', port: 'grpc' }, { externalIPs: ['203.0.113.9'], ports });
  expect((await read({ consulAnnotations: true })).instances).toMatchObject([
    { endpoints: ['grpc://203.0.113.9:90'], properties: { 'consul-weights': '7/1' } },
  ]);
});

it('takes the protocol of the port that it names by its number, also at an annotated address', async () => {
  const ports = [
    { name: 'http', port: 80 },
    { name: 'grpc', port: 90 },
  ];
  annotated('web', { port: '90', 'servicecenter-syncer/address': 'gate.example.com' }, { ports });
  expect((await read({ consulAnnotations: true })).instances).toMatchObject([
    { endpoints: ['grpc://gate.example.com:90'] },
  ]);
});

it.for([
  [{}, ['no', 'odd', 'ours', 'yes']],
  [{ consulAnnotations: true }, ['odd', 'ours', 'yes']],
  [{ consulAnnotations: true, export: 'annotated' }, ['ours', 'yes']],
  [{ consulAnnotations: true, namespaces: ['bank'], namespace: 'shop' }, ['ours']],
] as const)('selects Services by service-sync: %j', async ([options, names]) => {
  annotated('yes', { sync: 'True' });
  annotated('no', { sync: '0' });
  annotated('odd', { sync: 'maybe' });
  annotated('ours', { sync: 'false', 'servicecenter-syncer/export': 'true' });
  expect((await read(options)).services.map(({ name }) => name).sort()).toEqual(names);
});

it('reports its alias at the name that our Service needs, and marks our Services for it', async () => {
  const metadata = { name: 'billing', namespace: 'apps', labels: { consul: 'true' } };
  server.put('services', { metadata, spec: { type: 'ExternalName' } });
  const seen = start({ isolate: false });
  await seen.untilCondition('answering');
  const copies = seen.driver.builtIn!.toolCopies;
  const [alias] = copies.at(copies.placeOf(sampleService({ name: 'Billing' }))) ?? [];
  expect(alias?.tool).toBe('consul-k8s');
  expect(seen.changes.flatMap(({ instances }) => instances)).toEqual([]);

  await put(sampleService({ name: 'orders' }));
  expect(server.get('services', 'apps/orders')).toMatchObject({
    metadata: { annotations: { 'consul.hashicorp.com/service-sync': 'false' } },
  });
});
