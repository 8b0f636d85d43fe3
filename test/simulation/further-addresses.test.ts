// What the compatibility level decides about the addresses that a copy has besides its endpoints.

import { expect, it } from 'vitest';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import { byName, started } from './offered-services.ts';

it.for([
  ['0.2.0', '9090', 'incomplete'],
  ['0.3.0', '19090', 'changed'],
] as const)(
  'at level %s, metadata has port %s, and a lost port is %s',
  async ([compatibility, port, kind]) => {
    const { engine, offer, registry } = await started({ ...byName, kind: 'consul' });
    const endpoints = [{ from: '10.0.0.0/8', to: 'gate', ports: { 9090: 19_090 } }];
    const rule = { match: {}, action: 'include', endpoints } as const;
    engine().setRules({ ...defaultRules, compatibility, import: [rule] }, defaultGuardLimits);
    await offer('consul-b', [
      { at: 1, metadata: { gRPC_port: '9090', 'consul-ports': 'admin:9901' } },
    ]);
    const copies = [...registry.services.values()].flatMap(({ instances }) => [
      ...instances.values(),
    ]);
    expect(copies).toMatchObject([{ instance: { properties: { gRPC_port: port } } }]);
    expect([...engine().differences(undefined)]).toMatchObject([{ kind }]);
  },
);
