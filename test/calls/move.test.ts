// Calls between real daemons on loopback, while the site at either end moves to another registry.

import { expect, it, onTestFinished } from 'vitest';
import { startSites, type Site } from '../e2e/sites.ts';
import { startApplications } from '../support/application.ts';
import { freePortRange } from '../support/free-port.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';
import {
  call,
  listen,
  namedServer,
  openCall,
  patiently,
  register,
  untilCallable,
  untilCopy,
} from './calls.ts';

/** Returns the exit code, followed by the output in one line. */
async function ask({ dataDir }: Site, words: string): Promise<string> {
  const { code, out, error } = await askSyncer(dataDir, words.split(' '));
  return `${code} ${out}${error}`.replaceAll(/\s+/g, ' ');
}
const run = async (site: Site, words: string) => expect(await ask(site, words)).toMatch(/^0 /);
const soon = (site: Site, words: string) => expect.poll(() => ask(site, words), patiently);

async function addRegistry() {
  const registry = await startRegistry('lab');
  const applications = startApplications(registry.url);
  onTestFinished(async () => {
    applications.stop();
    await registry.close();
  });
  return { url: registry.url, applications };
}

it(
  'keeps consent, ports and limits through a move at either end',
  { timeout: 300_000 },
  async () => {
    const first = await freePortRange(24);
    const [east, north] = await Promise.all([addRegistry(), addRegistry()]);
    const sites = await startSites('lab', 2, (index) => ({
      join: [],
      gossipPort: first + 10 + index,
      rpcPort: first + 12 + index,
      env: { SYNCER_CALLS_PORTS: `${first}-${first + 9}` },
    }));
    onTestFinished(() => sites.close());
    const [importer, exporter] = sites.all as [Site, Site];
    await run(exporter, `join ${JSON.parse((await ask(importer, 'invite --json')).slice(2)).code}`);
    const orders = await listen(namedServer('orders'));
    await register(exporter.applications, 'orders', orders);
    await sites.inSync();
    await run(
      exporter,
      'config set --yes rules.export=[{"name":"private","match":{"service":"vault"},"action":"exclude"}]',
    );
    await register(exporter.applications, 'vault', { host: '127.0.0.1', port: first + 14 });
    await run(importer, 'calls request shanghai --yes');
    await run(
      exporter,
      `calls allow beijing --yes --service orders --serve 127.0.0.1:${orders.port}`,
    );
    const copy = await untilCallable(importer.registry.url, 'orders');

    expect(await ask(exporter, `move start --to ${east.url} --name east`)).toMatch(
      /private.*that the rules allow/,
    );
    expect(await ask(exporter, 'move')).toContain('private');
    await register(east.applications, 'orders', await listen(namedServer('outside calls.serve')));
    await soon(exporter, 'move --check').toMatch(
      /^1 .*Calls of beijing through the pool do not reach/,
    );
    await deregisterAll(east);
    await register(east.applications, 'orders', orders);
    await soon(exporter, 'move').toMatch(/orders.*registered twice/i);
    await deregisterAll(exporter);
    await soon(importer, 'why orders').toMatch(new RegExp(`:${copy.port} → .*east → `));
    await soon(exporter, 'move --check').toMatch(/^0 /);
    expect(await openCall(copy).ask()).toBe('orders');
    await soon(exporter, 'move finish --dry-run').toContain('1 open call may be cut');
    await run(exporter, 'move finish --yes');
    expect(await untilCallable(importer.registry.url, 'orders')).toEqual(copy);

    await register(north.applications, 'shop', await listen(namedServer('shop')));
    expect(await ask(importer, `move start --to ${north.url} --name north`)).toContain(
      'Do not move applications',
    );
    await untilCopy(north.url, 'orders', 'DOWN');
    await soon(importer, 'move --check').toMatch(/^1 .*syncer move grant north/);
    await soon(exporter, 'status').toContain('syncer move grant north --calls');
    expect(await ask(exporter, 'move grant north')).toMatch(/^[^0].*--calls/);
    await run(exporter, 'move grant north --calls');
    const moved = await untilCallable(north.url, 'orders');

    const answers = () => Promise.all([copy, moved].map(call));
    for (const [from, answer] of [
      ['["192.0.2.0/24"]', 'ended'],
      ['', 'orders'],
    ]) {
      await run(importer, `config set --yes calls.from=${from}`);
      await run(importer, 'restart');
      await soon(importer, 'move --check').toMatch(/^0 /);
      await Promise.all(
        [importer.registry, north].map(({ url }) => untilCopy(url, 'orders', 'UP')),
      );
      await expect.poll(answers, patiently).toEqual([answer, answer]);
    }
    await run(importer, 'move finish --yes');
    expect(await untilCallable(north.url, 'orders')).toEqual(moved);
    await expect.poll(answers, patiently).toEqual(['orders', 'orders']);

    await run(importer, 'calls cancel east --yes');
    await expect.poll(answers, patiently).toEqual(['ended', 'ended']);
  },
);

async function deregisterAll({ applications }: Pick<Site, 'applications'>): Promise<void> {
  for (const id of applications.ids())
    await applications.remove(...(id.split('/') as [string, string]));
}
