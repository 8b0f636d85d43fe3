import { expect, it } from 'vitest';
import { missingKeys, viewOf } from './consumer-view.ts';
import { dialOf, withFirstAsPrimary } from './endpoints.ts';

it.each([
  [[], []],
  [['ip://10.0.0.1'], ['reason.view-host-only']],
  [['rest://0.0.0.0:80'], ['reason.view-no-address']],
])('a copy of %j without a target has the defects %j', (endpoints, keys) => {
  const { defects = [] } = viewOf({ endpoints }, { name: 'orders', target: undefined });
  expect(defects.map(({ reason }) => reason.key)).toEqual(keys);
});

it('metadata that frameworks add to every instance affects no call', () => {
  const wanted = { 'management.port': '8081', secure: 'false', 'eureka-vip': 'a', 'lane.id': '1' };
  expect(missingKeys(wanted, {})).toEqual(['lane.id']);
});

it('the first endpoint is marked only if a later one would be chosen', () => {
  const [grpc, http] = ['grpc://10.0.0.1:9000', 'rest://10.0.0.1:9090'];
  expect(withFirstAsPrimary([http, grpc])).toEqual([http, grpc]);
  expect(dialOf([grpc, http])?.port).toBe(9090);
  expect(dialOf(withFirstAsPrimary([grpc, http]))?.port).toBe(9000);
});
