import { expect, it } from 'vitest';
import { silentLogger } from '../../../support/logger.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import type { ServiceCenterApi } from './api.ts';
import { ServerCheck, type ServerCheckOptions } from './server-check.ts';
import { decodeService } from './wire.ts';

const tenant = { domain: 'default', project: 'default' };
const usualRead: Parameters<ServerCheck['run']>[0] = {
  awaited: true,
  quiet: false,
  throttled: new Set(),
  isDue: () => true,
  run: (_step, work) => work(),
};

function checkOf(
  api: Partial<ServiceCenterApi>,
  addresses: string[],
  catalog: object = {},
  stale = new Set<string>(),
) {
  const clock = new VirtualClock();
  const check = new ServerCheck({
    api: { ...api, address: 'http://a' },
    settings: { addresses, auditMs: 45_000 },
    catalogs: [
      { tenant, cache: { size: 0 }, names: new Map(), compareDump: () => undefined, ...catalog },
    ],
    isStale: (address: string) => stale.has(address),
    clock,
    logger: silentLogger,
  } as unknown as ServerCheckOptions);
  /** Runs the checks after each of `count` polls. */
  const poll = async (count: number, everyMs: number, read = usualRead): Promise<void> => {
    for (let done = 0; done < count; done += 1) {
      await clock.advanceAsync(everyMs);
      check.run(read, true);
      await check.idle();
    }
  };
  return { check, poll };
}

it.each([
  [['http://a'], 0],
  [['http://a', 'http://b'], 1],
])('alone and quiet, with the addresses %j, checks %i times', async (addresses, count) => {
  let dumps = 0;
  const dump: ServiceCenterApi['dump'] = async () => {
    dumps += 1;
    return { ok: true, value: {} };
  };
  const { check } = checkOf({ dump }, addresses);
  check.run({ ...usualRead, awaited: false, quiet: true }, true);
  await check.idle();
  expect(dumps).toBe(count);
});

it('reads the dump only every `auditMs` while polls leave out groups', async () => {
  let dumps = 0;
  const dump: ServiceCenterApi['dump'] = async () => {
    dumps += 1;
    return { ok: true, value: {} };
  };
  const { poll } = checkOf({ dump }, ['http://a']);
  await poll(50, 1_000, { ...usualRead, throttled: new Set(['orders']) });
  expect(dumps).toBe(2);
  await poll(1, 1_000);
  expect(dumps).toBe(3);
});

/** Compares two addresses twice. `listed` returns the services of each answer, which are counted. */
async function compared(
  listed: (answer: number, address?: string) => readonly string[],
  serverIdsAt = (address: string) => [address],
  stale = new Set<string>(),
) {
  let answers = 0;
  const api: Partial<ServiceCenterApi> = {
    serverIds: async (address) => ({ ok: true, value: serverIdsAt(address) }),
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
  const { check, poll } = checkOf(api, ['http://a', 'http://b'], {}, stale);
  await poll(10, 500);
  expect(answers).toBe(4);
  return check;
}

it('takes two addresses for one registry while services are created between two answers', async () => {
  const all = ['s0', 's1', 's2', 's3', 's4'];
  expect((await compared((answer) => all.slice(0, answer))).serversDiffer).toBeUndefined();
});

const differing = (_answer: number, address?: string) => (address === 'http://b' ? ['x'] : ['s0']);

it('reports that two addresses differ in the same service twice', async () => {
  expect(await compared(differing, undefined, new Set(['http://b']))).toMatchObject({
    serversDiffer: 'http://b and http://a differ in 2 of their services',
    hasSeveralDatabases: true,
  });
});

it('leaves servers with one database to the health checks, and accepts a stale one that is not in use', async () => {
  const stale = new Set<string>();
  const check = await compared(differing, () => ['a', 'b'], stale);
  expect(check.hasSeveralDatabases).toBe(false);
  expect(check.serversDiffer).toBeDefined();
  stale.add('http://a');
  expect(check.serversDiffer).toBeDefined();
  stale.add('http://b').delete('http://a');
  expect(check.serversDiffer).toBeUndefined();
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
  const { check, poll } = checkOf({ dump: async () => ({ ok: true, value: dump }) }, ['http://a'], {
    tenant: { domain: 'shop', project: 'test' },
  });
  await poll(1, 0);
  expect(check.findings['other-tenants']).toBe('default/prod');
});

it('uses a dump as soon as it can: rights may change, and so may the server', async () => {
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
  const { check, poll } = checkOf({ dump }, ['http://a'], { compareDump: () => (taken += 1) });
  const minutes = (count: number): Promise<void> => poll(count * 60, 1_000);
  await minutes(9);
  expect([asked, check.usesDump]).toEqual([1, false]);
  // A MongoDB's dump has neither tags nor the ids of instances.
  const services = [{ key: '/cse-sr/ms/files/default/default/65a1', rev: 0, value: {} }];
  answer = { ok: true, value: { services } };
  await minutes(10);
  expect([asked, taken, check.usesDump]).toEqual([2, 0, false]);
  answer = { ok: true, value: { services, serviceIndexes: [] } };
  await minutes(10);
  expect(taken).toBeGreaterThan(1);
  expect(check.usesDump).toBe(true);
});
