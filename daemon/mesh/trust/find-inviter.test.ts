import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { describeError, SyncerError } from '../../../proto/errors.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { systemClock } from '../../support/clock.ts';
import { startProxy, useProxyVariables, useTestNames } from '../../support/proxy/proxy.fixture.ts';
import type { TestProxy } from '../../support/proxy/proxy.fixture.ts';
import type { Transport } from '../transport/transport.ts';
import { ClosedPool } from './closed-pool.ts';
import { readCode } from './code.ts';
import { createPool } from './enrolment.ts';
import { findInviter, withShellProxy } from './find-inviter.ts';
import { transportOf } from './transport.fixture.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'syncer-inviter-'));
let pool: ClosedPool;
let transport: Transport;
let port: number;
let proxy: TestProxy;

beforeAll(async () => {
  createPool({ dataDir, site: 'hub', node: 'hub' }, { isClosed: true, neighbours: [] }, Date.now());
  pool = new ClosedPool(dataDir, systemClock);
  transport = transportOf(pool);
  port = await transport.listen({ host: '127.0.0.1', port: 0 });
});
afterAll(async () => {
  await transport.close();
  rmSync(dataDir, { recursive: true });
});
beforeEach(async () => {
  proxy = await startProxy();
  useProxyVariables(proxy.address);
  useTestNames();
});

const invitationFor = (...hosts: string[]) =>
  readCode(
    pool.inviter.invite(
      hosts.map((host) => `${host}:${port}`),
      60_000,
    ).code,
  );
const find = (...hosts: string[]) => findInviter(invitationFor(...hosts), Date.now(), 0);
const failureOf = (search: Promise<unknown>): Promise<SyncerError> =>
  search.then(
    () => expect.fail('found'),
    (error: unknown) => error as SyncerError,
  );
const remedyOf = (error: unknown): string =>
  describeError(error as SyncerError, createTranslator('en')).remedy;

it('finds the inviter through the proxy', async () => {
  expect(await find('far.test')).toMatchObject({
    address: `far.test:${port}`,
    proxy: proxy.address,
  });
});

it('does not wait for the time limit of a silent address once another one has answered', async () => {
  useProxyVariables('');
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  // Not a spy: Vitest restores spies after each file, which would bring the fake back for the next file.
  const timers = vi.fn(setTimeout);
  Object.assign(globalThis, { setTimeout: timers });
  const found = find('silent.test', 'near.test');
  while (!timers.mock.calls.some(([, delayMs]) => delayMs === 300)) await wait(5);
  vi.advanceTimersByTime(300);
  expect(await found).toMatchObject({ address: `near.test:${port}`, proxy: undefined });
});

it.each([
  [407, 'wants a login'],
  [403, 'only port 443'],
  [503, 'can reach the other site'],
])('has a remedy for HTTP %i', async (status, remedy) => {
  proxy.status = status;
  const error = await failureOf(find('far.test'));
  expect(error.code).toBe('invite.unreachable');
  expect(error.message).toContain(`HTTP ${status} from the proxy ${proxy.address}`);
  expect(remedyOf(error)).toContain(remedy);
  expect(withShellProxy(error, { HTTPS_PROXY: proxy.address })).toBe(error);
});

it('says so if only the shell has a proxy', async () => {
  useProxyVariables('');
  const error = await failureOf(find('far.test'));
  expect(remedyOf(withShellProxy(error, {}))).toContain('If the syncer’s machine needs a proxy');
  expect(remedyOf(withShellProxy(error, { https_proxy: 'p:1' }))).toContain('This shell has');
});

it('suspects the proxy if another certificate comes through it', async () => {
  const invitation = { ...invitationFor('far.test'), root: '0'.repeat(24) };
  const error = await failureOf(findInviter(invitation, Date.now(), 0));
  expect(error.code).toBe('invite.other-site');
  expect(remedyOf(error)).toContain(`the proxy ${proxy.address} may be inspecting TLS`);
});

it('names the MTU if a connection is accepted and stalls, and rpc.bind if it is refused', async () => {
  useProxyVariables('');
  const server = createServer((socket) => socket.on('error', () => undefined).resume());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const failure = () =>
    failureOf(findInviter({ ...invitationFor('a'), addresses: [address] }, Date.now(), 0));
  const [stalled] = await Promise.all([
    failure(),
    expect(
      transport.connectAt(address, 'h2', { signal: AbortSignal.timeout(3_000) }),
    ).rejects.toThrow('stalled'),
  ]);
  expect(remedyOf(stalled)).toContain('MTU');
  expect(describeError(stalled, createTranslator('zh-CN')).text).toContain('停滞');
  server.close();
  expect(remedyOf(await failure())).toContain('rpc.bind');
});

it.each([
  ['sends an alert', Buffer.of(21, 3, 3, 0, 2, 2, 40)],
  ['speaks HTTP', Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n')],
  ['hangs up', Buffer.of()],
])('names the handshake, and no closed port, if a port %s', async (_name, answer) => {
  useProxyVariables('');
  const server = createServer((socket) =>
    socket.on('error', () => undefined).once('data', () => socket.end(answer)),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const addresses = [`far.test:${port}`, address];
  const error = await failureOf(findInviter({ ...invitationFor('a'), addresses }, Date.now(), 0));
  expect(error.code).toBe('invite.unreachable');
  expect(error.message).toMatch(/^There is no secure connection.*the TLS handshake failed/);
  expect(remedyOf(withShellProxy(error, { https_proxy: 'p:1' }))).toMatch(/^The port is open/);
  expect(describeError(error, createTranslator('zh-CN')).text).toContain('TLS 握手失败');
  await expect(
    transport.connectAt(address, 'h2', { signal: new AbortController().signal }),
  ).rejects.toThrow('the TLS handshake failed');
});
