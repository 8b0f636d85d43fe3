import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { request } from 'undici';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { offerSystemProxy } from '../../../proto/system-proxy.ts';
import { internetAgent } from './internet-agent.ts';

/** Both the system's proxy and the receiver behind it. */
let server: Server;
let tunnels: string[];
let proxyStatus: number;

async function listen(listener: Server): Promise<number> {
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  return (listener.address() as AddressInfo).port;
}

/** Not the port of a closed server, which the system may give to the next server. */
const closedPort = 1;

async function get(port: number): Promise<string> {
  const dispatcher = internetAgent({ pipelining: 0 });
  return (await request(`http://127.0.0.1:${port}/`, { dispatcher })).body.text();
}

beforeEach(async () => {
  for (const name of ['http_proxy', 'https_proxy'])
    vi.stubEnv(name, '').stubEnv(name.toUpperCase(), '');
  tunnels = [];
  proxyStatus = 200;
  server = createServer((_, response) => response.end('received'));
  const port = await listen(server);
  server.on('connect', ({ url = '' }, socket) => {
    tunnels.push(url);
    socket.on('error', () => undefined).write(`HTTP/1.1 ${proxyStatus} -\r\n\r\n`);
    if (proxyStatus === 200) socket.pipe(connect(port, '127.0.0.1')).pipe(socket);
    else socket.end();
  });
  offerSystemProxy(async () => `http://127.0.0.1:${port}`);
});
afterEach(() => {
  vi.unstubAllEnvs();
  offerSystemProxy(undefined);
  server.close();
});

it('does not use the proxy for what it can reach directly', async () => {
  expect(await get((server.address() as AddressInfo).port)).toBe('received');
  expect(tunnels).toEqual([]);
});

it('uses the proxy for what it cannot reach', async () => {
  expect(await get(closedPort)).toBe('received');
  expect(tunnels).toEqual([`127.0.0.1:${closedPort}`]);
});

it('names a proxy that wants a login', async () => {
  proxyStatus = 407;
  await expect(get(closedPort)).rejects.toThrow(/HTTP 407 from the system's proxy/);
});

it('reports the direct failure for an address that the system exempts', async () => {
  offerSystemProxy(async () => undefined);
  await expect(get(closedPort)).rejects.toThrow(/ECONNREFUSED/);
});
