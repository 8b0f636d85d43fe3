// Calls between two real daemons on loopback, from the request to the stop.

import { expect, it, onTestFailed, onTestFinished } from 'vitest';
import { startSites, type Site } from '../e2e/sites.ts';
import { freePortRange } from '../support/free-port.ts';
import { missingCommand } from '../support/missing.ts';
import { askSyncer } from '../support/run-syncer.ts';
import {
  call,
  copyIn,
  listen,
  namedServer,
  openCall,
  patiently,
  register,
  untilCallable,
  untilCopy,
} from './calls.ts';
import { gatewayPid, isGatewayRunning } from './gateway-process.ts';

async function ask({ dataDir }: Site, words: string, expectedCode = 0): Promise<string> {
  const { code, out, error } = await askSyncer(dataDir, words.split(' '));
  expect(code, `${words}: ${out}${error}`).toBe(expectedCode);
  return `${out}${error}`.replaceAll(/\s+/g, ' ');
}

async function startPool() {
  const first = await freePortRange(14);
  const sites = await startSites('lab', 2, (index) => ({
    join: [],
    gossipPort: first + 10 + index,
    rpcPort: first + 12 + index,
    env: { SYNCER_CALLS_PORTS: `${first}-${first + 9}` },
  }));
  onTestFinished(() => sites.close());
  onTestFailed(sites.printLogs);
  const [importer, exporter] = sites.all as [Site, Site];
  const { code } = JSON.parse(await ask(importer, 'invite --json')) as { code: string };
  await ask(exporter, `join ${code}`);
  return { sites, importer, exporter };
}

it('carries what both allow, across crashes', { tags: 'posix' }, async ({ skip }) => {
  const missing = missingCommand('pgrep', 'install the package procps');
  skip(missing !== undefined, missing);
  const { sites, importer, exporter } = await startPool();
  const { url } = importer.registry;
  const orders = await listen(namedServer('orders'));
  await register(exporter.applications, 'orders', orders);
  await sites.inSync();
  expect(sites.all.map(({ daemon }) => gatewayPid(daemon))).toEqual([undefined, undefined]);

  expect(await ask(importer, 'calls request shanghai --yes')).toContain('calls allow beijing');
  const copy = await untilCopy(url, 'orders', 'DOWN');
  expect(await call(copy)).toBe('ended');
  await expect
    .poll(() => ask(importer, 'why orders', 1), patiently)
    .toContain('calls allow beijing');
  await expect.poll(() => ask(exporter, 'calls'), patiently).toContain('calls allow beijing');
  expect(gatewayPid(exporter.daemon)).toBeUndefined();

  expect(await ask(exporter, 'calls allow beijing --yes')).toContain(`:${orders.port}`);
  expect(await untilCopy(url, 'orders', 'UP')).toEqual(copy);
  expect(await call(copy)).toBe('orders');
  await expect
    .poll(() => ask(importer, 'why orders'), patiently)
    .toMatch(new RegExp(`:${copy.port} → .*shanghai → 127.0.0.1:${orders.port}`));
  expect(await ask(importer, 'doctor calls')).toMatch(
    new RegExp(`:${copy.port} → .*accepted the connection.(?! 127)`),
  );
  const watched = await sites.watchNothingGoes();

  // Anybody can register these. The last two are even listed.
  const targets = {
    unlisted: (await listen(namedServer('unlisted'))).port,
    rpc: Number(exporter.daemon.rpc.split(':')[1]),
    registry: Number(new URL(exporter.registry.url).port),
  };
  for (const [name, port] of Object.entries(targets)) {
    await register(exporter.applications, name, { host: '127.0.0.1', port });
    await untilCopy(url, name, 'DOWN');
  }
  await expect.poll(() => ask(exporter, 'calls --json'), patiently).toContain('"waitingCount": 3');
  const services = Object.keys(targets).map((name) => `--service ${name}`);
  const serve = [targets.rpc, targets.registry].map((port) => `--serve 127.0.0.1/32:${port}`);
  await ask(exporter, ['calls allow beijing --yes', ...services, ...serve].join(' '));
  for (const name of Object.keys(targets)) {
    await expect
      .poll(() => ask(importer, `why ${name}`, 1), patiently)
      .toMatch(name === 'unlisted' ? /calls\.serve/ : /never/);
    expect(await call(await untilCopy(url, name, 'DOWN'))).toBe('ended');
  }

  const open = openCall(copy);
  expect(await open.ask()).toBe('orders');
  const gateways = sites.all.map(({ daemon }) => gatewayPid(daemon));
  expect(gateways.map(isGatewayRunning)).toEqual([true, true]);
  for (const site of sites.all) {
    await site.daemon.stop('SIGKILL');
    expect(await open.ask()).toBe('orders');
    await site.startAgain();
    await expect.poll(() => ask(importer, 'why orders'), patiently).toContain(`:${copy.port} →`);
    expect(await untilCallable(url, 'orders')).toEqual(copy);
    expect(await open.ask()).toBe('orders');
    gateways.push(gatewayPid(site.daemon));
  }

  await ask(exporter, 'calls revoke beijing --yes');
  await expect.poll(open.ask, patiently).toBe('ended');
  expect(await call(await untilCopy(url, 'orders', 'DOWN'))).toBe('ended');

  await ask(exporter, 'calls allow beijing --service orders --yes');
  const last = openCall(await untilCallable(url, 'orders'));
  expect(await last.ask()).toBe('orders');
  await expect.poll(() => ask(importer, 'calls --json'), patiently).toContain('"openHere": 1');
  const stopped = gatewayPid(importer.daemon);
  const leaving = ask(importer, 'leave');
  await expect.poll(last.ask, { ...patiently, interval: 5 }).toBe('ended');
  expect(await copyIn(url, 'orders')).toEqual({ ...copy, status: 'DOWN' });
  expect(await leaving).toMatch(/1 open c/);
  await expect.poll(() => isGatewayRunning(stopped)).toBe(false);
  await watched.end();
  gateways.push(gatewayPid(exporter.daemon));
  await sites.close();
  await expect.poll(() => gateways.filter(isGatewayRunning)).toEqual([]);
});

it('keeps the port and the consent when either site is renamed', async () => {
  const { sites, importer, exporter } = await startPool();
  const { url } = importer.registry;
  await register(exporter.applications, 'orders', await listen(namedServer('orders')));
  await sites.inSync();
  await ask(importer, 'calls request shanghai --yes');
  // Until then, the copy is UP at its own address.
  await untilCopy(url, 'orders', 'DOWN');
  await expect.poll(() => ask(exporter, 'calls'), patiently).toContain('calls allow beijing');
  await ask(exporter, 'calls allow beijing --yes');
  const copy = await untilCopy(url, 'orders', 'UP');

  await ask(exporter, 'rename east --yes');
  await expect.poll(() => ask(importer, 'why orders'), patiently).toMatch(`:${copy.port} → `);
  await ask(importer, 'rename north --yes');
  await expect.poll(() => ask(importer, 'why orders'), patiently).toContain('east → ');
  await expect.poll(() => call(copy), patiently).toBe('orders');

  await ask(exporter, 'calls revoke north --yes');
  await expect.poll(() => call(copy), patiently).toBe('ended');
});
