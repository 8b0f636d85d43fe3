// Tests that copies leave names, Services and addresses to their owners.

import { describe, expect, it } from 'vitest';
import { sampleService } from '../../../driver-kit/conformance/native-application.ts';
import { sizeOf } from './services/address-range.ts';
import { kubernetesFailure } from './api.ts';
import { copyOf, never, put, putService, server, start, useApiServer } from './index.fixture.ts';
import { kubernetesSettings } from './options.ts';
import { isOurs } from './ownership.ts';
import { newService } from './services/service-body.ts';
import { identityOf } from './service-id.ts';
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
  [{ isolate: true, namespace: 'default' }, 'cannot be isolated'],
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

  it('leaves the last addresses to applications', async () => {
    server.put('servicecidrs', { metadata: { name: 'all' }, spec: { cidrs: ['10.96.0.0/29'] } });
    for (const last of [1, 2, 3, 4]) putService(`own-${last}`, { clusterIP: `10.96.0.${last}` });
    await start().untilCondition('answering');
    await expect(put(sampleService({ name: 'orders' }))).rejects.toThrow('the last 2 of its 6');
  });

  it.each([
    [{}, ['reason.kubernetes-shared-namespace']],
    [{ isolate: true }, []],
    [{ isolate: true, namespace: 'shop' }, ['reason.kubernetes-neighbours']],
  ])('warns with the options %j of %j', async (options, keys) => {
    putService('orders');
    const seen = start(options);
    await seen.untilCondition('answering');
    expect(seen.driver.facts().warnings?.map(({ key }) => key)).toEqual(keys);
  });
});
