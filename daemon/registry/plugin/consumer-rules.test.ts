import { expect, it } from 'vitest';
import type { Instance, Service } from '../../model/service.ts';
import { compareView } from '../codec/compare-view.ts';
import { serviceFrom } from '../codec/service-content.ts';
import { defaultKey } from '../codec/service-ids.ts';
import { viewByRules } from './consumer-rules.ts';

const copy: Instance = {
  serviceId: 's',
  instanceId: 'i',
  endpoints: ['grpc://10.0.0.1:9000'],
  hostName: 'host',
  status: 'UP',
  properties: { lane: 'blue', 'syncer-origin-cluster': 'south' },
  healthCheck: undefined,
  dataCenterInfo: undefined,
  version: '1',
};

const named = (name: string): Service =>
  serviceFrom(
    { ...defaultKey, app: 'shop', environment: 'testing', name },
    's',
    undefined,
    undefined,
  );

it('a driver that declares nothing gives consumers the whole key and the endpoint', () => {
  expect(viewByRules({})(copy, named('Orders'))).toEqual({
    name: 'shop/Orders (testing)',
    target: { host: '10.0.0.1', port: 9000, protocol: 'grpc' },
  });
});

it('dropped properties are a defect that names their keys, without the stamp', () => {
  const { defects } = viewByRules({ drops: ['properties', 'hostName'] })(copy, named('orders'));
  expect(defects).toMatchObject([
    { effect: 'changed', reason: { key: 'reason.view-metadata-dropped' } },
  ]);
  expect(JSON.stringify(defects)).toContain('"lane"');
});

it('a registry with only names, hosts and ports loses the protocol', () => {
  const rules = { address: 'host-and-port', scopes: [], ignoresCase: true } as const;
  const view = viewByRules({}, rules)(copy, named('Orders'));
  expect(view.name).toBe('orders');
  expect(compareView(view, copy)).toMatchObject([{ kind: 'changed' }]);
});

it.each([
  ['pay-1', []],
  ['pay.1', ['reason.view-name-character']],
  ['payments-1', ['reason.view-name-too-long']],
])('the name %s has the defects %j', (name, keys) => {
  const { defects = [] } = viewByRules({}, { nameCharacters: '-', maxNameLength: 8 })(
    copy,
    named(name),
  );
  expect(defects.map(({ reason }) => reason.key)).toEqual(keys);
});
