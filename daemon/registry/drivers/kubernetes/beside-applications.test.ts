// Tests that copies leave names, Services and addresses to their owners.

import { describe, expect, it } from 'vitest';
import { sampleService, value } from '../../../driver-kit/conformance/native-application.ts';
import type { ObservedDriver } from '../../../driver-kit/conformance/observed-driver.ts';
import type { Instance } from '../../../model/service.ts';
import { sizeOf } from './services/address-range.ts';
import { kubernetesFailure } from './api.ts';
import { copyOf, never, put, putService, server, start, useApiServer } from './index.fixture.ts';
import { isOurs } from './ownership.ts';
import { newService } from './services/service-body.ts';
import { identityOf } from './service-id.ts';
import { kubernetesSettings } from './settings.ts';
import { lastAppliedKey, serviceShape } from './wire.ts';

describe('a Service with our label', () => {
  const identity = identityOf({ namespace: 'apps', name: 'orders' }, {});
  const content = { spec: { ports: [{ port: 80 }] }, labels: {} };
  const ours = newService(identity, content, { labels: {}, annotations: {} });
  const writer = (manager: string, operation: string, field: string) => ({
    managedFields: [{ manager, operation, fieldsV1: { 'f:spec': { [`f:${field}`]: {} } } }],
  });

  it.each([
    [
      'an earlier version wrote',
      true,
      { annotations: {}, ...writer('servicecenter-syncer', 'Update', 'ports') },
      {},
    ],
    ['we have prepared for kubectl', true, writer('kubectl', 'Apply', 'ports'), {}],
    ['somebody has tuned', true, writer('kubectl-edit', 'Update', 'sessionAffinity'), {}],
    ['kubectl has applied', false, { annotations: { [lastAppliedKey]: '{}' } }, {}],
    [
      'kubectl has applied on the server',
      false,
      { annotations: {}, ...writer('kubectl', 'Apply', 'ports') },
      {},
    ],
    ['an operator has given ports', false, writer('operator', 'Update', 'ports'), {}],
    ['is an ExternalName', false, {}, { type: 'ExternalName' }],
  ])('that %s is ours: %s', (_title, expected, metadata, spec) => {
    const service = {
      metadata: { ...ours.metadata, ...metadata },
      spec: { ...ours.spec, ...spec },
    };
    expect(isOurs(serviceShape.parse(service))).toBe(expected);
  });
});

it('counts overlapping ranges once, and the smaller family', () => {
  expect(sizeOf(['10.96.0.0/26', '10.96.0.0/24', '10.97.0.0/28', 'fd00::/112'])).toBe(254 + 14);
});

it.each([
  [500, 'failed to allocate a serviceIP: range is full', 'quota'],
  [400, 'admission webhook "validate.kyverno.svc" denied the request: too large a team', 'policy'],
  [422, "ValidatingAdmissionPolicy 'team' with binding 'team' denied request: no team", 'policy'],
])('retries after HTTP %i %s', (status, message, code) => {
  const { failure } = kubernetesFailure({ kind: 'refused', status, code: '', message }, 'writing');
  expect(failure).toMatchObject({ code, retry: true });
});

it.each([
  [{ addLabels: ['team=a b'] }, "'a b' is no valid value"],
  [{ addLabels: ['app.kubernetes.io/managed-by=me'] }, 'the syncer sets'],
  [{ addAnnotations: ['owner'] }, 'write name=value'],
])('refuses the options %j', (options, message) => {
  const registry = { addresses: ['http://127.0.0.1:1'], cluster: 'north' };
  expect(() => kubernetesSettings({ ...registry, ...options })).toThrow(message);
});

describe('the driver', () => {
  useApiServer();
  const places = () =>
    server
      .all('endpointslices')
      .map(({ metadata }) => [
        metadata.labels?.['kubernetes.io/service-name'],
        metadata.annotations?.['servicecenter-syncer/service'],
      ]);

  const remove = async ({ driver }: ObservedDriver, copy: Instance): Promise<void> => {
    const ref = { domain: 'default', project: 'default', ...copy };
    value(await driver.removeInstance(ref, 'south', never));
    value(await driver.removeService(ref, never));
  };
  const putEarlierService = (name: string, clusterIP?: string): void => {
    const labels = { 'app.kubernetes.io/managed-by': 'servicecenter-syncer' };
    const spec = { clusterIP, ports: [{ name: 'http', port: 80 }] };
    server.put('services', { metadata: { name, namespace: 'apps', labels }, spec });
  };
  const inApps = (name: string) => sampleService({ app: 'apps', name, environment: '' });

  it('keeps a name from before `isolate` while its service has no instances', async () => {
    putEarlierService('orders');
    const seen = start({ isolate: true });
    await seen.untilCondition('answering');
    await remove(seen, await put(inApps('orders')));
    expect(server.get('endpoints', 'apps/orders')?.subsets).toEqual([]);
    expect((await put(inApps('orders'))).serviceId).toMatch(/^apps:orders/);
  });

  it('keeps a Service whose Endpoints an application has applied, because they would go with it', async () => {
    const seen = start({ isolate: false });
    await seen.untilCondition('answering');
    const copy = await put(inApps('orders'));
    const ours = await seen.until(() => server.get('endpoints', 'apps/orders'));
    const subsets = [{ addresses: [{ ip: '10.7.0.7' }] }];
    const metadata = { ...ours.metadata, annotations: { [lastAppliedKey]: '{}' } };
    server.put('endpoints', { metadata, subsets });
    await remove(seen, copy);
    expect(server.get('services', 'apps/orders')).toBeDefined();
    const kept = server.get('endpoints', 'apps/orders');
    expect([kept?.metadata.labels, kept?.subsets]).toEqual([{}, subsets]);
  });

  it('gives an address back to a service that returns, where an earlier version has used the reserve', async () => {
    server.put('servicecidrs', { metadata: { name: 'all' }, spec: { cidrs: ['10.96.0.0/26'] } });
    for (let last = 1; last <= 55; last += 1) putEarlierService(`s${last}`, `10.96.0.${last}`);
    const seen = start({ isolate: false });
    await seen.untilCondition('answering');
    await expect(put(inApps('new'))).rejects.toThrow('the last 7 of its 62');
    await remove(seen, await put(inApps('s1')));
    expect(server.get('services', 'apps/s1')).toBeUndefined();
    await put(inApps('s1'));
    expect(server.get('services', 'apps/s1')).toBeDefined();
  });

  it('gives a name to its owner, and lets no late write of the other service follow', async () => {
    const seen = start();
    await seen.untilCondition('answering');
    const other = sampleService({ app: 'shop', name: 'user_center' });
    const { serviceId } = await put(other);
    await put(sampleService({ app: 'shop', name: 'user-center' }));
    const late = await seen.driver.putInstance(other, copyOf(serviceId), never);
    expect(late).toMatchObject({ failure: { code: 'service-gone' } });
    expect(places()).toEqual([
      ['user-center-shop', 'user_center'],
      ['user-center', undefined],
    ]);
  });

  it.each([
    ['production', 'testing'],
    ['testing', 'production'],
  ])('gives a name to production, if %s comes before %s', async (...environments) => {
    await start().untilCondition('answering');
    for (const environment of environments)
      await put(sampleService({ app: 'shop', name: 'pay', environment }));
    const names = server
      .all('endpointslices')
      .map(({ metadata: { labels, annotations } }) => [
        annotations?.['servicecenter-syncer/environment'],
        labels?.['kubernetes.io/service-name'],
      ]);
    expect(Object.fromEntries(names)).toEqual({ production: 'pay', testing: 'pay-shop' });
  });

  it('leaves the last addresses to applications', async () => {
    server.put('servicecidrs', { metadata: { name: 'all' }, spec: { cidrs: ['10.96.0.0/29'] } });
    for (const last of [1, 2, 3, 4]) putService(`own-${last}`, { clusterIP: `10.96.0.${last}` });
    await start().untilCondition('answering');
    await expect(put(sampleService({ name: 'orders' }))).rejects.toThrow('the last 2 of its 6');
  });

  it.each([
    [{ isolate: false }, ['reason.kubernetes-shared-namespace']],
    [{}, []],
    [{ isolate: true, namespace: '{app}' }, ['reason.kubernetes-shared-namespace']],
    [{ isolate: true, namespace: 'shop' }, ['reason.kubernetes-neighbours']],
  ])('warns with the options %j of %j', async (options, keys) => {
    putService('orders');
    const seen = start(options);
    await seen.untilCondition('answering');
    expect(seen.driver.facts().warnings?.map(({ key }) => key)).toEqual(keys);
  });
});
