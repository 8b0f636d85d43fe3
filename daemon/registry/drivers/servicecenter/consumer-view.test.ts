import { expect, it } from 'vitest';
import type { Instance, ServiceKey } from '../../../model/service.ts';
import { compareView } from '../../codec/compare-view.ts';
import { serviceFrom } from '../../codec/service-content.ts';
import { defaultKey } from '../../codec/service-ids.ts';
import { consumerView } from './consumer-view.ts';

it.each<[Partial<ServiceKey>, string, string[]]>([
  [{}, 'highway://10.0.0.1:7070', []],
  [{}, '10.0.0.1:7070', []],
  [{}, 'ip://10.0.0.1', ['reason.view-host-only']],
  [{ name: 'a b' }, 'rest://10.0.0.1:80', ['reason.view-renamed']],
  [{ environment: 'staging' }, 'rest://10.0.0.1:80', ['reason.view-environment-dropped']],
  [{ version: '1.40000' }, 'rest://10.0.0.1:80', ['reason.view-version-changed']],
])('a copy in the service %j at %s has the differences %j', (change, endpoint, keys) => {
  const service = serviceFrom(
    { ...defaultKey, name: 'orders', ...change },
    's',
    undefined,
    undefined,
  );
  const copy: Instance = {
    serviceId: 's',
    instanceId: 'i',
    endpoints: [endpoint],
    hostName: 'host',
    status: 'UP',
    properties: {},
    healthCheck: undefined,
    dataCenterInfo: undefined,
    version: service.version,
  };
  expect(compareView(consumerView(copy, service), copy).map(({ reason }) => reason.key)).toEqual(
    keys,
  );
});
