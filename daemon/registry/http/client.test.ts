import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { createHttpClient, type HttpClientOptions, type HttpRequest } from './client.ts';
import { listOf } from './json.ts';

const get = { method: 'GET', path: '/' } as const;

async function clientOf(
  servers: readonly RequestListener[],
  options: Partial<HttpClientOptions<string, HttpRequest>> = {},
) {
  const addresses: string[] = [];
  for (const listener of servers) {
    const server = createServer(listener).listen(0, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => void server.close());
    addresses.push(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  }
  const events = { interrupted: () => undefined, answered: () => undefined };
  const client = createHttpClient({ settings: { addresses }, events, ...options });
  onTestFinished(() => client.close());
  return client;
}

const answering =
  (status: number, body: string | Buffer, headers = {}): RequestListener =>
  (_request, response) =>
    response.writeHead(status, headers).end(body);

it.each([
  ['JSON', answering(200, '[1]'), { kind: 'ok', body: [1] }],
  ['gzip', answering(200, gzipSync('[1]'), { 'content-encoding': 'gzip' }), { body: [1] }],
  ['an empty body', answering(204, ''), { kind: 'ok', status: 204, body: undefined }],
  ['a web page', answering(200, '<html>'), { failure: { code: 'bad-answer' } }],
  ['a rejection', answering(403, ' no\n'), { kind: 'refused', status: 403, message: 'no' }],
])('reads %s', async (_what, server, expected) => {
  const client = await clientOf([server]);
  expect(await client.call(get)).toMatchObject(expected);
});

it('fails a call whose JSON has the wrong shape', async () => {
  const client = await clientOf([answering(200, '{}')]);
  expect(await client.json(get, (body) => listOf(body, 'instances'))).toMatchObject({
    error: { failure: { code: 'bad-answer' } },
  });
});

it("reads errors in the registry's own format", async () => {
  const errorOf = (text: string) => ({ status: 429, code: 'limit', message: text });
  const client = await clientOf([answering(503, 'slow down')], { errorOf });
  expect(await client.call(get)).toMatchObject({ status: 429, code: 'limit' });
});

it('sends the headers of the client, of the interceptor and of a JSON body', async () => {
  const echo: RequestListener = (request, response) =>
    response.end(JSON.stringify(request.headers));
  const client = await clientOf([echo], {
    headers: { zone: 'a' },
    intercept: (request, _address, send) => send({ ...request, headers: { session: 'b' } }),
  });
  expect(await client.call({ method: 'PUT', path: '/', body: '{}' })).toMatchObject({
    body: { zone: 'a', session: 'b', 'content-type': 'application/json' },
  });
});

it.each([
  ['repeats a read', get, 'ok'],
  ['does not repeat a write', { method: 'PUT', path: '/' }, 'refused'],
  ['does not repeat a long poll', { ...get, use: 'watch' }, 'refused'],
] as const)('%s at the next server after a gateway timeout', async (_what, request, kind) => {
  const client = await clientOf([answering(504, ''), answering(200, '')]);
  expect((await client.call(request)).kind).toBe(kind);
});

it('reads over another connection after a while, which a load balancer may lead elsewhere', async () => {
  const server = createServer(({ socket }, reply) => reply.end(String(socket.remotePort))).listen(
    0,
    '127.0.0.1',
  );
  await once(server, 'listening');
  const clock = new VirtualClock();
  const client = createHttpClient({
    settings: { addresses: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`] },
    events: { interrupted: () => undefined, answered: () => undefined },
    connections: { read: 1 },
    clock,
  });
  onTestFinished(() => client.close().then(() => void server.close()));
  const connection = () => client.json({ method: 'GET', path: '/' }, Number);
  const first = await connection();
  expect(await connection()).toEqual(first);
  clock.advance(20_000);
  expect(await connection()).not.toEqual(first);
});
