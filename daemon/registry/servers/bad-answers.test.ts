import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { useDns } from '../../support/dns.fixture.ts';
import { createHttpClient } from '../http/client.ts';
import { listOf } from '../http/json.ts';

useDns((host) => (host === 'both.test' ? ['127.0.0.1', '127.0.0.2'] : undefined));

async function serve(answer: http.RequestListener, host = '127.0.0.1', port = 0) {
  const calls: unknown[] = [];
  const server = http.createServer(answer).on('request', ({ method }) => calls.push(method));
  await once(server.listen(port, host), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const { port: bound } = server.address() as AddressInfo;
  return { url: `http://${host}:${bound}`, port: bound, calls };
}

function clientOf(...addresses: string[]) {
  const events = { interrupted: () => undefined, answered: () => undefined };
  const client = createHttpClient({ settings: { addresses, requestTimeoutMs: 20_000 }, events });
  onTestFinished(() => client.close());
  const list = (method: 'GET' | 'POST', more = {}) =>
    client.json({ method, path: '/', ...more }, (body) => listOf(body, 'the answer'));
  const monitored = client.servers.monitoredBy(async (address) => {
    const result = await list('GET', { address, use: 'check' });
    return result.ok ? { ok: true, value: {} } : result;
  });
  return { client, list, monitored };
}

const sound: http.RequestListener = (_, reply) => void reply.end('[1]');
const foreign: http.RequestListener = (_, reply) => void reply.end('{}');

it.each(['read', 'write'])(
  'repeats a GET for a %s elsewhere if its answer cannot be decoded',
  async (use) => {
    const [bad, good] = [await serve(foreign), await serve(sound)];
    const { client, list, monitored } = clientOf(bad.url, good.url);
    expect(await list('GET', { use })).toEqual({ ok: true, value: [1] });
    expect(client.address).toBe(good.url);
    expect(monitored.bad()).toMatchObject([{ address: bad.url, kind: 'errors' }]);
  },
);

it('leaves a server whose answers to writes cannot be decoded, and repeats none', async () => {
  const [bad, good] = [await serve(foreign), await serve(sound)];
  const { client, list } = clientOf(bad.url, good.url);
  expect([(await list('POST')).ok, (await list('POST')).ok]).toEqual([false, false]);
  expect([client.address, good.calls]).toEqual([good.url, []]);
});

it('stays if no server has an answer that can be decoded', async () => {
  const [one, other] = [await serve(foreign), await serve(foreign)];
  const { client, list, monitored } = clientOf(one.url, other.url);
  expect((await list('GET')).ok).toBe(false);
  expect([client.address, monitored.bad()]).toEqual([one.url, []]);
});

it('names the address of a name that it has left', { tags: 'linux' }, async () => {
  const { port } = await serve((_, reply) => void reply.writeHead(503).end());
  await serve(sound, '127.0.0.2', port);
  const url = `http://both.test:${port}`;
  const { list, monitored } = clientOf(url);
  expect([(await list('GET')).ok, (await list('GET')).ok]).toEqual([false, true]);
  expect(monitored.bad()).toMatchObject([{ address: `${url} (127.0.0.1)`, isPast: true }]);
});

it.for<[string, http.RequestListener | undefined]>([
  ['errors', (_, reply) => void reply.writeHead(503).end()],
  ['silent', () => undefined],
  ['unreachable', undefined],
])(
  'checks the address of a name that is not in use: %s',
  { tags: 'linux' },
  async ([kind, answer]) => {
    const { port } = await serve(sound);
    if (answer !== undefined) await serve(answer, '127.0.0.2', port);
    const url = `http://both.test:${port}`;
    expect(await clientOf(url).monitored.checkOnce()).toMatchObject([
      { address: `${url} (127.0.0.2)`, kind },
    ]);
  },
);
