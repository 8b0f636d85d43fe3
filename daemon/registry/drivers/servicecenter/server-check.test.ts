import { expect, it } from 'vitest';
import type { ServiceCenterApi } from './api.ts';
import { createServerCheck } from './server-check.ts';
import type { TenantReader } from './tenant-reader.ts';
import { decodeService } from './wire.ts';

const tenant = { domain: 'default', project: 'default' };
const addresses = ['http://a', 'http://b'];

/** Compares two addresses twice. `listed` returns the services of each answer, which are counted. */
async function difference(listed: (answer: number, address?: string) => readonly string[]) {
  let nowMs = 0;
  let answers = 0;
  const api: Pick<ServiceCenterApi, 'dump' | 'listServices' | 'statistics'> = {
    dump: async () => ({
      ok: false,
      error: { kind: 'refused', status: 404, code: '', message: '' },
    }),
    listServices: async (_tenant, address) => ({
      ok: true,
      value: listed((answers += 1), address).map((serviceId) =>
        decodeService({ serviceId, serviceName: serviceId }, tenant),
      ),
    }),
    statistics: async () => ({ ok: true, value: { services: 0, instances: 0 } }),
  };
  const readers = [{ view: { tenant, size: 0 } }] as unknown as readonly TenantReader[];
  const audit = createServerCheck(
    api as ServiceCenterApi,
    { addresses, auditMs: 45_000 },
    readers,
    () => nowMs,
    () => 'http://a',
  );
  for (let step = 0; step < 10; step += 1) {
    nowMs += 500;
    await audit.look(true);
  }
  expect(answers).toBe(4);
  return audit.nodesDiffer;
}

it('takes two addresses for one registry while services are created between two answers', async () => {
  const all = ['s0', 's1', 's2', 's3', 's4'];
  expect(await difference((answer) => all.slice(0, answer))).toBeUndefined();
});

it('reports that two addresses differ in the same service twice', async () => {
  const listed = (_answer: number, address?: string) => (address === 'http://b' ? ['x'] : ['s0']);
  expect(await difference(listed)).toBe('http://b and http://a differ in 2 services');
});

it('names tenants that have services and are not read', async () => {
  const service = (path: string, serviceName: string) => ({
    key: `/cse-sr/ms/files/${path}/s1`,
    rev: 1,
    value: { serviceName },
  });
  const dump = {
    services: [
      service('default/default', 'SERVICECENTER'),
      service('default/prod', 'orders'),
      service('shop/test', 'orders'),
    ],
  };
  const view = { tenant: { domain: 'shop', project: 'test' }, size: 0, services: new Map() };
  const audit = createServerCheck(
    { dump: async () => ({ ok: true, value: dump }) } as unknown as ServiceCenterApi,
    { addresses: ['http://a'], auditMs: 45_000 },
    [{ view, takeDump: () => undefined }] as unknown as readonly TenantReader[],
    () => 0,
    () => 'http://a',
  );
  await audit.look(true);
  expect(audit.findings['other-tenants']).toBe('default/prod');
});

it('uses a dump as soon as it can: rights may change, and so may the server', async () => {
  let nowMs = 0;
  let asked = 0;
  let taken = 0;
  let answer: Awaited<ReturnType<ServiceCenterApi['dump']>> = {
    ok: false,
    error: { kind: 'refused', status: 403, code: '403205', message: '' },
  };
  const dump = async () => {
    asked += 1;
    return answer;
  };
  const reader = { view: { tenant, size: 0, services: new Map() }, takeDump: () => (taken += 1) };
  const audit = createServerCheck(
    { dump } as unknown as ServiceCenterApi,
    { addresses: ['http://a'], auditMs: 45_000 },
    [reader] as unknown as readonly TenantReader[],
    () => nowMs,
    () => 'http://a',
  );
  const minutes = async (count: number): Promise<void> => {
    for (let second = 0; second < count * 60; second += 1) {
      nowMs += 1_000;
      await audit.look(true);
    }
  };
  await minutes(9);
  expect([asked, audit.usesDump]).toEqual([1, false]);
  // A MongoDB's dump has neither tags nor the ids of instances.
  const services = [{ key: '/cse-sr/ms/files/default/default/65a1', rev: 0, value: {} }];
  answer = { ok: true, value: { services } };
  await minutes(10);
  expect([asked, taken, audit.usesDump]).toEqual([2, 0, false]);
  answer = { ok: true, value: { services, serviceIndexes: [] } };
  await minutes(10);
  expect(taken).toBeGreaterThan(1);
  expect(audit.usesDump).toBe(true);
});
