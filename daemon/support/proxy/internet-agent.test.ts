import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { request } from 'undici';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { offerSystemProxy } from '../../../proto/system/system-proxy.ts';
import { proxiesFor, webVariables } from './environment-proxy.ts';
import { internetAgent, type Route } from './internet-agent.ts';
import { useTestNames } from './proxy.fixture.ts';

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

async function get(port: number, host = '127.0.0.1', route: Route = 'variable'): Promise<string> {
  const dispatcher = internetAgent({ route, pipelining: 0 });
  return (await request(`http://${host}:${port}/`, { dispatcher })).body.text();
}

beforeEach(async () => {
  for (const name of ['http_proxy', 'https_proxy', 'no_proxy'])
    vi.stubEnv(name, '').stubEnv(name.toUpperCase(), '');
  useTestNames();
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
  offerSystemProxy(async () => [`http://127.0.0.1:${port}`]);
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
  offerSystemProxy(async () => []);
  await expect(get(closedPort)).rejects.toThrow(/ECONNREFUSED/);
});

it.each<[Route, number, number]>([
  ['variable', 200, 1],
  ['direct-first', 200, 0],
])('arrives with %s if the proxy of a variable answers %i', async (route, status, asked) => {
  const { port } = server.address() as AddressInfo;
  vi.stubEnv('http_proxy', `127.0.0.1:${port}`);
  proxyStatus = status;
  expect(await get(port, 'near.test', route)).toBe('received');
  expect(tunnels).toHaveLength(asked);
});

it('never leaves a route that is the only one', async () => {
  const { port } = server.address() as AddressInfo;
  const route = { proxy: 'http://gone.test', setting: 'proxy-url' };
  await expect(get(port, 'near.test', route)).rejects.toThrow('ENOTFOUND gone.test');
  vi.stubEnv('http_proxy', route.proxy);
  await expect(get(port, 'near.test')).rejects.toThrow('ENOTFOUND gone.test');
  await expect(get(port, 'far.test', 'direct')).rejects.toThrow('ENOTFOUND far.test');
});

it('sends a plain request to a proxy that forbids the tunnel', async () => {
  proxyStatus = 403;
  const asked = once(server, 'request');
  expect(await get(9093, 'far.test')).toBe('received');
  expect((await asked)[0]).toMatchObject({ url: 'http://far.test:9093/' });
});

it('names the logins that a proxy wants for a plain request', async () => {
  proxyStatus = 403;
  server.removeAllListeners('request').on('request', (_, response) => {
    response.writeHead(407, { 'proxy-authenticate': ['Negotiate', 'NTLM'] }).end();
  });
  await expect(get(9093, 'far.test')).rejects.toThrow(
    '(Negotiate, NTLM) are not supported; set HTTP_PROXY',
  );
});

it('reports a silent server as a timeout of the connection', async () => {
  const dispatcher = internetAgent({ route: 'direct', connectTimeoutMs: 1 });
  await expect(request('http://silent.test', { dispatcher })).rejects.toMatchObject({
    code: 'UND_ERR_CONNECT_TIMEOUT',
  });
});

it.each([
  [{ HTTPS_PROXY: 'a:1', NO_PROXY: '.example.com,10.0.0.0/8' }, '10.0.0.5', []],
  [{ HTTPS_PROXY: 'a:1', NO_PROXY: 'other .example.com' }, 'example.com', []],
  [{ HTTPS_PROXY: 'a:1', NO_PROXY: 'other', no_proxy: 'example.com' }, 'example.com', []],
  [{ HTTPS_PROXY: 'a:1' }, 'localhost', []],
  [{ HTTPS_PROXY: 'a:1', https_proxy: 'b:1' }, 'example.com', ['b:1']],
  [{ HTTP_PROXY: 'a:1' }, 'example.com', ['a:1']],
])('with %j, the proxies of a webhook at %s are %j', async (env, host, expected) => {
  const { signal } = new AbortController();
  const proxies = await proxiesFor(`https://${host}/`, webVariables(env), signal);
  expect(proxies.map(({ address }) => address)).toEqual(expected);
});
