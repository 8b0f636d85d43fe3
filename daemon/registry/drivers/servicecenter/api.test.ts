// With logins, 2.x answers 401 to a call about a service that does not exist.

import { expect, it } from 'vitest';
import { createApi } from './api.ts';
import type { Answer } from '../../http/answer.ts';
import type { Call } from './client.ts';
import { driverWith, ok, refused } from './driver.fixture.ts';

const tenant = { domain: 'default', project: 'default' };
const { signal } = new AbortController();
const unscoped = refused(401, '401201', 'Request unauthorized: no valid resouce scope');

/** A server with one service, `there`, of one instance. `cannotLook`: its database does not answer. */
function strictServer(cannotLook = false) {
  const server = { renewed: [] as string[] };
  const call = async ({ path, body = '' }: Call): Promise<Answer> => {
    const [, id] = /\/microservices\/([^/?]+)/.exec(path) ?? [];
    if (id !== undefined && (id !== 'there' || cannotLook)) return unscoped;
    if (path.includes('/instances')) {
      return ok({ instances: [{ serviceId: 'there', instanceId: 'a' }] });
    }
    if (!path.endsWith('/heartbeats')) {
      return ok({ services: [{ serviceId: 'there', serviceName: 'n' }] });
    }
    const { instances } = JSON.parse(String(body)) as { instances: { serviceId: string }[] };
    if (instances.some(({ serviceId }) => serviceId !== 'there')) return unscoped;
    server.renewed = instances.map(({ serviceId }) => serviceId);
    return ok({ instances });
  };
  const api = createApi({ address: '', call, close: async () => undefined });
  return Object.assign(server, { api, call });
}

it('knows that a service is gone, if the list does not contain it either', async () => {
  const { api } = strictServer();
  const gone = { ok: true, value: undefined };
  expect(await api.service(tenant, 'gone', true)).toEqual(gone);
  expect(await api.instances(tenant, 'gone')).toEqual(gone);
  expect(await api.instance(tenant, 'gone', 'a')).toEqual(gone);
  const path = '/registry/microservices/gone/instances';
  expect(await api.raw(tenant, 'POST', path)).toMatchObject({ code: '400012' });
});

it('concludes nothing if the list contains the service', async () => {
  const { api } = strictServer(true);
  expect(await api.service(tenant, 'there', true)).toMatchObject({
    error: { kind: 'refused', status: 500 },
  });
});

it('renews all other instances if a service is gone', async () => {
  const server = strictServer();
  const { driver } = driverWith(server.call);
  const there = { ...tenant, serviceId: 'there', instanceId: 'a' };
  const gone = { ...there, serviceId: 'gone' };
  const renewed = await driver.renew([gone, there], signal);
  expect(renewed).toEqual({ ok: true, value: { missing: [gone] } });
  expect(server.renewed).toEqual(['there']);
});
