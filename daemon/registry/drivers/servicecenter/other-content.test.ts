import { expect, it } from 'vitest';
import { stampInstance } from '../../../model/stamp.ts';
import type { Answer } from '../../http/answer.ts';
import { driverWith, ok, refused } from './driver.fixture.ts';

function foundIn(dump: Answer, services: readonly object[] = []) {
  const { driver } = driverWith(({ path }) => (path.endsWith('/dump') ? dump : ok({ services })), {
    tenants: [{ domain: 'shop', projects: ['test'] }],
  });
  return driver.builtIn!.otherContent(new AbortController().signal);
}

it('names the other tenants in which applications have instances', async () => {
  const instance = (tenant: string, serviceId: string, properties = {}) => ({
    key: `/cse-sr/inst/files/${tenant}/${serviceId}/i`,
    value: { serviceId, properties },
  });
  const stamp = { originCluster: 'b', originService: 's', originInstance: 'i', epoch: 1 };
  const services = [
    {
      key: '/cse-sr/ms/files/default/default/sc',
      value: { serviceId: 'sc', serviceName: 'SERVICECENTER' },
    },
    { key: '/cse-sr/ms/files/default/empty/e', value: { serviceId: 'e', serviceName: 'orders' } },
  ];
  const instances = [
    instance('default/default', 'sc'),
    instance('shop/test', 'a'),
    instance('default/copies', 'b', stampInstance({}, stamp, undefined)),
    instance('team/b/default', 'c'),
    instance('default/prod', 'd'),
  ];
  expect(await foundIn(ok({ cache: { services, instances } }))).toEqual([
    { kind: 'instances', name: 'default/prod' },
    { kind: 'instances', name: 'team/b/default' },
  ]);
});

it('names a service of its own tenant that only the dump shows', async () => {
  const value = { serviceId: 's', serviceName: 'salaries' };
  const services = [{ key: '/cse-sr/ms/files/shop/test/s', value }];
  const instances = [{ key: '/cse-sr/inst/files/shop/test/s/i', value }];
  expect(await foundIn(ok({ cache: { services, instances } }))).toEqual([
    { kind: 'instances', name: 'shop/test/salaries' },
  ]);
});

it('tells an empty registry from a dump that is refused, useless or failing', async () => {
  const unreadable = [{ kind: 'unreadable', name: 'domains/projects' }];
  const orders = { serviceId: 's', appId: 'a', serviceName: 'orders', version: '1.0.0' };
  expect(await foundIn(ok({ cache: {} }))).toEqual([]);
  expect(await foundIn(ok({ cache: {} }), [orders])).toEqual(unreadable);
  expect(await foundIn(refused(403))).toEqual(unreadable);
  await expect(foundIn(refused(503))).rejects.toThrow('HTTP 503');
});

it('asks for the callers of a service that was created since the last read', async () => {
  const consumers = [{ serviceId: 'c', serviceName: 'checkout' }];
  const { driver } = driverWith(() => ok({ consumers }));
  const ref = { domain: 'default', project: 'default', serviceId: 'new' };
  expect(await driver.builtIn!.consumersOf(ref, new AbortController().signal)).toEqual([
    { serviceId: 'c', name: 'checkout' },
  ]);
});
