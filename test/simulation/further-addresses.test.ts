// The addresses that a copy has besides its endpoints.

import { expect, it } from 'vitest';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import { byName, started } from './offered-services.ts';

it('rewrites a port in the metadata, and names a lost one', async () => {
  const { engine, offer, registry } = await started({ ...byName, kind: 'consul' });
  const endpoints = [{ from: '10.0.0.0/8', to: 'gate', ports: { 9090: 19_090 } }];
  const rule = { match: {}, action: 'include', endpoints } as const;
  engine().setRules({ ...defaultRules, import: [rule] }, defaultGuardLimits);
  await offer('consul-b', [
    { at: 1, metadata: { gRPC_port: '9090', 'consul-ports': 'admin:9901' } },
  ]);
  const copies = [...registry.services.values()].flatMap(({ instances }) => [
    ...instances.values(),
  ]);
  expect(copies).toMatchObject([{ instance: { properties: { gRPC_port: '19090' } } }]);
  expect([...engine().differences(undefined)]).toMatchObject([{ kind: 'changed' }]);
});
