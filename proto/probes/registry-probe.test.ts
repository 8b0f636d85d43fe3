import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { createServer as createSocketServer } from 'node:net';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { probeListen } from './listen-probe.ts';
import { probeRegistry } from './registry-probe.ts';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** A server that knows these paths alone. */
async function serving(answers: Readonly<Record<string, unknown>>): Promise<string> {
  const server = createServer((request, response) => {
    const found = answers[request.url?.split('?')[0] ?? ''];
    response.writeHead(found === undefined ? 404 : 200).end(JSON.stringify(found ?? null));
  });
  servers.push(server.listen(0, '127.0.0.1'));
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as { port: number }).port}`;
}

it.each([
  [
    'servicecenter',
    {
      '/v4/default/registry/version': { version: '2.3.0' },
      '/v4/default/govern/microservices': { statistics: { services: { count: 2 }, instances: {} } },
    },
    { version: '2.3.0', login: 'none', services: 2, instances: 0 },
  ],
  ['eureka', { '/eureka/apps/delta': { applications: {} } }, {}],
  ['nacos', { '/nacos/v1/console/server/state': { version: '2.4.1' } }, { version: '2.4.1' }],
  ['nacos', { '/nacos/v1/ns/operator/metrics': { status: 'UP' } }, {}],
  ['nacos', { '/nacos/v3/client/ns/instance/list': { code: 0, data: [] } }, {}],
  ['consul', { '/v1/status/leader': '127.0.0.1:8300' }, {}],
  [
    'kubernetes',
    {
      '/version': { gitVersion: 'v1.34.2' },
      '/v4/default/registry/version': { kind: 'Status', apiVersion: 'v1', code: 403 },
    },
    { version: 'v1.34.2' },
  ],
])('trying an address recognises a %s by its answer', async (kind, answers, detail) => {
  const target = await serving(answers);
  // As a Chinese keyboard gives it.
  const typed = ` http：//${target.replaceAll('.', '。')}/`;
  expect(await probeRegistry(typed)).toMatchObject({ ok: true, found: kind, detail });
});

it('trying an address recognises a ZooKeeper, which does not speak HTTP', async () => {
  const server = createSocketServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (chunk) => {
      const isWord = chunk.toString() === 'srvr';
      socket.end(
        isWord ? 'Zookeeper version: 3.8.0-${mvngit.commit.id}, built on 2022\nMode: x' : '',
      );
    });
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as { port: number };
  expect(await probeRegistry(`127.0.0.1:${port}/folder`)).toMatchObject({
    ok: true,
    found: 'zookeeper',
    detail: { version: '3.8.0' },
  });
});

it('trying an address reports what is not a registry, and what is not an address', async () => {
  expect(await probeRegistry(await serving({}))).toMatchObject({ ok: false, found: 'http' });
  expect(await probeRegistry('127.0.0.1:1')).toMatchObject({ ok: false, found: 'nothing' });
  expect(await probeRegistry('ftp://10.0.0.1')).toMatchObject({
    detail: { address: 'ftp://10.0.0.1' },
  });
});

it('trying an address does not take a server for a Nacos because its refusals have a code', async () => {
  const server = createServer((_request, response) => {
    response.writeHead(405).end('{"code":405,"message":"Method Not Allowed"}');
  });
  servers.push(server.listen(0, '127.0.0.1'));
  await once(server, 'listening');
  const { port } = server.address() as { port: number };
  expect(await probeRegistry(`127.0.0.1:${port}`)).toMatchObject({ ok: false, found: 'http' });
});

it('trying to listen reports a port in use, and leaves nothing behind', async () => {
  const taken = await serving({});
  expect(await probeListen(taken)).toMatchObject({ ok: false, found: 'in-use' });
  servers.pop()?.close();
  expect(await probeListen(taken)).toMatchObject({ ok: true });
  expect(await probeListen(taken)).toMatchObject({ ok: true });
  expect(await probeListen('192.0.2.1:30190')).toMatchObject({ found: 'not-ours' });
});
