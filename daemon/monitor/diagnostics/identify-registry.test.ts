// The network is simulated, because these addresses have the usual ports.

import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { findRegistry } from '../../../proto/probes/find-registry.ts';
import { identifyRegistry } from './identify-registry.ts';

const answers: Readonly<Record<string, unknown>> = {
  'http://eureka:8761/eureka/apps/delta': { applications: {} },
  'http://nacos:8848/nacos/v1/console/server/state': { version: '2.4.1' },
  'http://mixed:8848/nacos/v1/console/server/state': { version: '2.4.1' },
  'http://proxy/v1/status/leader': 'a',
  'http://both:8500/v1/status/leader': 'a',
  'http://both:8848/nacos/v1/console/server/state': { version: '2.4.1' },
};

beforeEach(() => {
  vi.spyOn(net, 'connect').mockImplementation((target: unknown) => {
    const { host, port } = target as { host: string; port: number };
    const isZooKeeper = ['zk', 'mixed'].includes(host) && port === 2181;
    const socket = new PassThrough().end(isZooKeeper ? 'Zookeeper version: 3.8.0' : '');
    return Object.assign(socket, { setTimeout: vi.fn() }) as never;
  });
  syncBuiltinESMExports();
  vi.stubGlobal('fetch', async (url: string, { headers }: RequestInit) => {
    const { origin, hostname } = new URL(url);
    if (!Object.keys(answers).some((known) => known.startsWith(`${origin}/`)))
      throw new Error('connect ECONNREFUSED');
    const isKnown = new Headers(headers).get('authorization') === `Basic ${btoa('ada:hunter2')}`;
    if (hostname === 'eureka' && !isKnown) return new Response('', { status: 401 });
    return Response.json(answers[url] ?? null, { status: url in answers ? 200 : 404 });
  });
});
afterEach(() => {
  vi.unstubAllGlobals().restoreAllMocks();
  syncBuiltinESMExports();
});

async function settingsOf(addresses: string, given: object = {}, kind = '') {
  const own = Object.entries(given).map(([name, value]: [string, unknown]) => ({
    key: `registry.${name}`,
    value,
  }));
  const { edits } = await identifyRegistry({ addresses, kind, edits: own });
  return Object.fromEntries(edits.map(({ key, value }) => [key.replace('registry.', ''), value]));
}

const login = { 'credentials.account': 'ada', 'credentials.password': 'hunter2' };
const eureka = { kind: 'eureka', addresses: ['http://eureka:8761/eureka'], ...login };
const nacos = { kind: 'nacos', addresses: ['http://nacos:8848/nacos'], 'options.namespace': 'ID' };

it.each<[string, object]>([
  [
    'zookeeper://down:2181?backup=zk:2181',
    { kind: 'zookeeper', addresses: ['http://down:2181', 'http://zk:2181'] },
  ],
  ['zk:2181,down:2181/nacos', { kind: 'zookeeper', addresses: ['zk:2181', 'down:2181/nacos'] }],
  ['nacos://nacos?namespace=ID', nacos],
  ['nacos:8848?namespace=ID', nacos],
  ['http://ada:hunter2@eureka:8761/eureka', eureka],
  ['ada:hunter2@eureka', eureka],
  ['nacos,down', { kind: 'nacos', addresses: ['http://nacos:8848/nacos', 'http://down:8848'] }],
  ['http://proxy', { kind: 'consul', addresses: ['http://proxy'] }],
])('finds the registry at %s', async (address, settings) => {
  expect(await settingsOf(address)).toEqual(settings);
});

it('detects with the login of the flags, which overrides that of the address', async () => {
  expect(await settingsOf('http://eureka:8761/eureka', login)).toEqual(eureka);
  expect(await settingsOf('http://ada:old@eureka:8761', login)).toEqual(eureka);
});

it.each(['both', 'mixed'])('takes the port of the given kind at the host %s', async (host) => {
  expect((await settingsOf(host, {}, 'nacos')).addresses).toEqual([`http://${host}:8848/nacos`]);
});

it.each([
  ['down:1,eureka:8761', 'move.needs-login', { login: 'needed' }],
  [
    'ada:wrong@eureka:8761',
    'move.needs-login',
    { login: 'refused', address: '<redacted>@eureka:8761' },
  ],
  ['both:8500/ui/dc1', 'move.other-address', { detail: 'HTTP 404', instead: 'http://both:8500' }],
  ['both', 'move.other-address', { instead: 'http://both:8848/nacos, http://both:8500' }],
  ['nacos://both:8500', 'move.other-kind', { found: 'consul' }],
  ['nacos://down', 'move.no-registry', { detail: 'connect ECONNREFUSED' }],
  ['redis://down:6379', 'move.no-address', {}],
])('says what is wrong with %s', async (address, code, parameters) => {
  await expect(settingsOf(address)).rejects.toMatchObject({ code, parameters });
});

it('says which ports of a host were tried, or that several registries answer', async () => {
  expect((await findRegistry('down')).detail.ports).toBe('80, 30100, 8761, 8848, 8500, 2181');
  expect((await findRegistry('down:1')).detail.ports).toBeUndefined();
  expect((await findRegistry('both')).detail.registries).toBe(2);
});
