// Tests what the driver reads.

import { expect, it } from 'vitest';
import { endpointsOf, putPods, putService, server, start, useApiServer } from './index.fixture.ts';

useApiServer();

it('finds the address of a Service for callers outside, and reports Services without one', async () => {
  server.put('nodes', {
    metadata: { name: 'node-1' },
    status: {
      addresses: [
        { type: 'InternalIP', address: '192.168.0.1' },
        { type: 'ExternalIP', address: '203.0.113.1' },
      ],
    },
  });
  for (const name of ['balanced', 'noded', 'inner', 'said', 'routed', 'hidden', 'mirrored']) {
    putPods(name, { [`${name}-1`]: {}, [`${name}-2`]: { conditions: { ready: false } } });
  }
  const nodePorts = [{ name: 'http', port: 8080, nodePort: 30_080 }];
  putService('balanced', { type: 'LoadBalancer' });
  server.put('services', {
    ...server.get('services', 'shop/balanced')!,
    status: { loadBalancer: { ingress: [{ ip: '203.0.113.9' }] } },
  });
  putService('noded', { type: 'NodePort', ports: nodePorts });
  putService('inner');
  const annotated = (key: string, text: string): object => ({
    annotations: { [`servicecenter-syncer/${key}`]: text },
  });
  putService('said', {}, annotated('address', 'https://said.example.com'));
  putService('routed', {}, annotated('address', 'pod'));
  putService('hidden', {}, annotated('export', 'false'));
  const labels = { 'mirror.linkerd.io/mirrored-service': 'true' };
  putService('mirrored', {}, { ...annotated('address', 'pod'), labels });
  const seen = start();
  await seen.untilCondition('answering');
  expect(endpointsOf(seen, 'balanced')).toEqual(['rest://203.0.113.9:8080']);
  expect(endpointsOf(seen, 'noded')).toEqual(['rest://203.0.113.1:30080']);
  expect(endpointsOf(seen, 'said')).toEqual(['rest://said.example.com:443?sslEnabled=true']);
  expect(endpointsOf(seen, 'routed')).toEqual(['rest://10.1.0.1:80', 'rest://10.1.0.2:80']);
  expect(endpointsOf(seen, 'inner')).toEqual([]);
  expect(seen.service({ domain: '', project: '', serviceId: 'shop:hidden' })).toBeUndefined();
  expect(seen.service({ domain: '', project: '', serviceId: 'shop:mirrored' })).toBeUndefined();
  const pods = seen.changes.flatMap(({ instances }) => instances);
  expect(pods.find(({ instanceId }) => instanceId === 'routed-2')?.status).toBe('DOWN');
  expect(seen.driver.facts().findings['not-reachable-from-outside']).toBe('shop/inner');
});

it('reports no removals because of a lost history, and finds what happened meanwhile', async () => {
  for (let index = 0; index < 600; index += 1) putService(`service-${index}`);
  const seen = start();
  await seen.untilCondition('answering');
  expect(seen.changes[0]?.services).toHaveLength(600);
  server.endWatches();
  server.compact();
  putService('late');
  await seen.until(() => seen.service({ domain: '', project: '', serviceId: 'shop:late' }));
  server.expireWatches();
  server.remove('services', 'shop/late');
  await seen.until(() => seen.serviceRemoval({ domain: '', project: '', serviceId: 'shop:late' }));
  expect(seen.changes.flatMap(({ removedServices }) => removedServices)).toHaveLength(1);
});

it('leaves out only Services that need the nodes if it may not read these, unless it could before', async () => {
  putService('noded', { type: 'NodePort', ports: [{ port: 80, nodePort: 30_080 }] });
  putService('balanced', { type: 'LoadBalancer', externalIPs: ['203.0.113.9'] });
  putPods('noded', { 'noded-1': {} });
  server.forbidden.add('list nodes');
  const seen = start();
  await seen.untilCondition('answering');
  expect(endpointsOf(seen, 'balanced')).toEqual(['rest://203.0.113.9:8080']);
  expect(endpointsOf(seen, 'noded')).toEqual([]);
  await seen.stop();
  const later = start({}, { known: 2, exported: ['shop:noded/node-1'] });
  await later.untilCondition('refused-rights');
});

it('reports a missing permission, but no removal', async () => {
  putService('orders');
  const seen = start();
  await seen.untilCondition('answering');
  server.forbidden.add('list services').add('watch services');
  server.endWatches();
  server.remove('services', 'shop/orders');
  await seen.untilCondition('refused-rights');
  const last = seen.conditions.at(-1);
  expect(last).toMatchObject({
    detail: expect.stringContaining('cannot list resource "services"'),
  });
  expect(seen.changes.flatMap(({ removedServices }) => removedServices)).toEqual([]);
});

it('reports a removal without asking a slow server twice', async () => {
  putService('web');
  putPods('web', { a: {}, b: {} });
  const seen = start({ address: 'pod', everyMs: 3_000, requestTimeoutMs: 10_000 });
  await seen.untilCondition('answering');
  server.latencyMs = 1_600;
  const before = server.asked.length;
  const checks = () => server.asked.slice(before).filter((each) => each.endsWith('limit=1')).length;
  await expect.poll(checks).toBe(1);
  putPods('web', { a: {} });
  await seen.until(() => (seen.removed.length === 1 ? true : undefined));
  expect(checks()).toBe(1);
});
