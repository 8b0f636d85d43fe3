import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { beforeEach, expect, it, vi } from 'vitest';
import { offerSystemProxy, type ProxyResolver } from '../../proto/system/system-proxy.ts';
import { plainReason } from '../../proto/text/system-reason.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { dial, hasProxyFor, type DialError, type DialOptions } from './dial.ts';
import { startProxy, useProxyVariables, useTestNames } from './proxy/proxy.fixture.ts';
import type { TestProxy } from './proxy/proxy.fixture.ts';
import { VirtualClock } from './virtual-clock.fixture.ts';

let proxy: TestProxy;
let clock: VirtualClock;
/** Of a server that echoes. */
let port: number;

beforeEach(async () => {
  clock = new VirtualClock();
  proxy = await startProxy();
  useProxyVariables(`http://edge:p%40ss%2Fword@${proxy.address}`);
  useTestNames();
  const echo = createServer((socket) => socket.on('error', () => undefined).pipe(socket));
  await once(echo.listen(0, '127.0.0.1'), 'listening');
  ({ port } = echo.address() as AddressInfo);
  return () => {
    echo.close();
    offerSystemProxy(undefined);
  };
});

/** Returns the proxy of a connection that works, even after its signal was aborted. */
async function wayTo(host: string, options: Partial<DialOptions> = {}): Promise<string> {
  const attempt = new AbortController();
  const dialled = await dial(`${host}:${port}`, { signal: attempt.signal, clock, ...options });
  attempt.abort();
  dialled.socket.write('hello');
  expect(String(await once(dialled.socket, 'data'))).toBe('hello');
  dialled.socket.destroy();
  expect(clock.pending).toBe(0);
  return dialled.proxy ?? 'direct';
}

const failureOf = (host: string, options?: Partial<DialOptions>): Promise<DialError> =>
  wayTo(host, options).then(
    (way) => expect.fail(`connected: ${way}`),
    (error: unknown) => error as DialError,
  );

it('does not ask the proxy for what it reaches directly', async () => {
  expect(await wayTo('near.test')).toBe('direct');
  expect(await wayTo('near.test', { preferProxy: true })).toBe('direct');
  expect(proxy.requests).toEqual([]);
});

it('asks the proxy, with its login, as soon as the direct attempt has failed', async () => {
  expect(await wayTo('far.test')).toBe(proxy.address);
  expect(proxy.requests).toEqual([{ target: `far.test:${port}`, login: 'edge:p@ss/word' }]);
});

it.each([
  [false, 1_500],
  [true, 200],
])('with preferProxy %s, gives a silent address %i ms', async (preferProxy, headStartMs) => {
  const way = wayTo('silent.test', { preferProxy });
  await clock.advanceAsync(headStartMs - 1);
  expect([clock.pending, proxy.requests]).toEqual([1, []]);
  clock.advance(1);
  expect(await way).toBe(proxy.address);
});

it('still connects directly after the head start, if the proxy refuses', async () => {
  proxy.status = 403;
  const way = wayTo('near.test');
  clock.advance(1_500);
  expect(await way).toBe('direct');
  await expect.poll(() => proxy.open()).toBe(0);
});

it.each([
  [407, 'login', 'HTTPS_PROXY'],
  [403, 'forbidden', 'port 443'],
  [503, 'failed', ''],
])('gives both reasons and the remedy for HTTP %i', async (status, problem, remedy) => {
  proxy.status = status;
  const { reasons, message, proxyProblem } = await failureOf('far.test');
  expect(reasons).toBe(
    `getaddrinfo ENOTFOUND far.test, and HTTP ${status} from the proxy ${proxy.address}`,
  );
  expect(proxyProblem).toBe(problem);
  expect(message).toContain(remedy);
});

it('ends both attempts with its signal', async () => {
  proxy.status = 0;
  const attempt = new AbortController();
  const failure = failureOf('silent.test', { signal: attempt.signal });
  clock.advance(1_500);
  await expect.poll(() => proxy.open()).toBe(1);
  attempt.abort();
  expect((await failure).message).toBe(
    `silent.test:${port} is silent, and the proxy ${proxy.address}: no answer`,
  );
  await expect.poll(() => proxy.open()).toBe(0);
});

it.each([
  'socks5://edge:hunter2@proxy.test:1080',
  'http://edge:hunter2@proxy.test:port',
  'http://edge:12/hunter2@proxy.test:3128',
  'edge:hunter2#x@proxy.test:3128',
])('connects directly despite HTTPS_PROXY=%s, and names it without the login', async (value) => {
  useProxyVariables(value);
  expect(await wayTo('near.test')).toBe('direct');
  const { message, proxyProblem } = await failureOf('far.test');
  expect(proxyProblem).toBe('invalid');
  expect(message).toMatch(/HTTPS_PROXY is not the URL of an HTTP proxy: .*@proxy\.test/);
  expect(message).not.toMatch(/hunter2|edge/);
});

it('leaves out the proxy for NO_PROXY and loopback', async () => {
  useProxyVariables(proxy.address, '.test,10.0.0.0/8');
  expect((await failureOf('far.test')).message).toBe('getaddrinfo ENOTFOUND far.test');
  const addresses = ['10.1.2.3:443', '127.0.0.1:443', '[::1]:443', '[fd00::1]:443', 'hub:443'];
  expect(addresses.filter(hasProxyFor)).toEqual(['[fd00::1]:443', 'hub:443']);
});

it("uses the system's proxy, unless HTTPS_PROXY is set", async () => {
  const resolver = vi.fn<ProxyResolver>(async () => [`http://${proxy.address}`]);
  offerSystemProxy(resolver);
  useProxyVariables('other.test:3128', 'far.test');
  expect((await failureOf('far.test')).proxyProblem).toBeUndefined();
  useProxyVariables('');
  expect(await wayTo('near.test')).toBe('direct');
  expect(await wayTo('far.test')).toBe(proxy.address);
  expect(resolver.mock.calls).toEqual([[`https://far.test:${port}/`]]);
});

it("tries the system's next proxy if one is down or silent", async () => {
  const silent = Object.assign(await startProxy(), { status: 0 });
  useProxyVariables('');
  offerSystemProxy(async () =>
    ['gone.test', silent.address, proxy.address].map((at) => `http://${at}`),
  );
  const way = wayTo('far.test');
  await expect.poll(() => silent.open()).toBe(1);
  clock.advance(1_500);
  expect(await way).toBe(proxy.address);
  await expect.poll(() => silent.open()).toBe(0);
});

it.each([
  [['Negotiate', 'NTLM'], 'scheme', '不支持其认证方式（Negotiate, NTLM）；请将 HTTPS_PROXY'],
  [['Digest realm="a, Basic b", qop=auth'], 'scheme', '（Digest）'],
  [['NTLM', 'basic realm="a"'], 'login', 'HTTP 407'],
])('tells from %j whether any login can work', async (challenges, problem, words) => {
  Object.assign(proxy, { status: 407, challenges });
  const { message, proxyProblem } = await failureOf('far.test');
  expect(proxyProblem).toBe(problem);
  expect(plainReason(message, createTranslator('zh-CN'))).toContain(words);
});
