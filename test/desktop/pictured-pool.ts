// The pool in the README's pictures: the built program in Electron, and four other sites, each with a real registry of
// another kind.

import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { _electron, type Page } from 'playwright';
import { consulSite } from '../interop/kinds/consul-site.ts';
import { eurekaSite } from '../interop/kinds/eureka-site.ts';
import type { KindOfSite } from '../interop/kinds/kind-of-site.ts';
import { nacosSite } from '../interop/kinds/nacos-site.ts';
import { serviceCenterSite } from '../interop/kinds/servicecenter-site.ts';
import { zookeeperSite } from '../interop/kinds/zookeeper-site.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { findRuntime } from './runtime.ts';
import { startScreen } from './screen.ts';
import { startTrayWatcher, type TrayWatcher } from './tray-watcher.ts';

export interface PicturedPool {
  readonly page: Page;
  readonly tray: TrayWatcher;
  /** By the name of the site. */
  readonly registries: ReadonlyMap<string, KindOfSite>;
  readonly daemons: ReadonlyMap<string, TestDaemon>;
  /** Registers one more instance of a service. */
  register(site: string, service: string): Promise<string>;
}

export const timeout = 120_000;

/** The first site is that of the window. Services have this many instances. */
const sites = {
  beijing: [serviceCenterSite, { ledger: 4, orders: 8, payments: 6, 'lab-mock': 1 }],
  shanghai: [nacosSite, { accounts: 4, cart: 4, search: 8, stock: 4 }],
  guangzhou: [eurekaSite, { accounts: 2, invoices: 3, prices: 6, search: 4 }],
  'plant-wuxi': [zookeeperSite, { stock: 4, 'work-orders': 3 }],
  'port-ningbo': [consulSite, { 'customs-entry': 2, 'route-planner': 3 }],
} as const;

/** Starts the pool from the program in `built`, and waits until it is in sync. `stack` ends it. */
export async function startPicturedPool(
  built: string,
  stack: AsyncDisposableStack,
): Promise<PicturedPool> {
  const runtime = findRuntime();
  if ('missing' in runtime) throw new Error(runtime.missing);
  const closing = <T extends { close(): unknown }>(part: T): T =>
    stack.adopt(part, async () => {
      await part.close();
    });

  const registries = new Map<string, KindOfSite>();
  let registered = 0;
  const register = (site: string, name: string): Promise<string> => {
    const host = `10.${Object.keys(sites).indexOf(site) + 1}.0.${10 + (registered++ % 240)}`;
    const wish = { name, host, port: 8_080, isPlainOnly: true, properties: {} };
    return registries.get(site)?.register(wish) ?? Promise.reject(new Error(`no site ${site}`));
  };
  for (const [site, [start, services]] of Object.entries(sites)) {
    registries.set(site, closing(await start()));
    for (const [name, count] of Object.entries<number>(services)) {
      for (let n = 0; n < count; n++) await register(site, name);
    }
  }

  const screen = closing(await startScreen());
  const tray = closing(await startTrayWatcher(screen.busAddress));
  const home = await mkdtemp(path.join(tmpdir(), 'syncer-picture-'));
  stack.defer(() => rm(home, { recursive: true, force: true }));
  await writeFile(path.join(home, 'settings.yaml'), 'wizardDone: true\ntheme: light\n');
  // Fixed ports, because the first invitation restarts the daemon.
  const config = `clusterName: beijing
node: beijing-1
registry: { addresses: ['${registries.get('beijing')?.address}'] }
gossip: { bind: '127.0.0.1:${await freePort()}' }
rpc: { bind: '127.0.0.1:${await freePort()}' }
rules:
  export:
    # Test doubles stay here.
    - { match: { service: lab-* }, action: exclude }
    - { match: { service: payments }, action: include, to: [shanghai, guangzhou] }
  import:
    # The applications here find only services of their own app.
    - { match: {}, action: include, rename: { app: shop } }
`;
  await writeFile(path.join(home, 'syncer.yaml'), config, { mode: 0o600 });
  const app = closing(
    await _electron.launch({
      executablePath: runtime.executable,
      args: [path.join(built, 'main'), `--profile-dir=${home}`, '--lang=en-US'],
      env: { ...screen.environment, HOME: home, SYNCER_NODE_BINARY: process.execPath },
      timeout,
    }),
  );
  const page = await app.firstWindow({ timeout });
  await page
    .getByRole('button', { name: 'Invite a site', disabled: false })
    .first()
    .waitFor({ timeout });

  const syncer = async (dataDir: string, ...args: readonly string[]): Promise<string> => {
    const command = [path.join(built, 'daemon/index.js'), ...args, '--json', '--data-dir', dataDir];
    return (await promisify(execFile)(process.execPath, command)).stdout;
  };
  const daemons = new Map<string, TestDaemon>();
  for (const [cluster, { address, flags }] of [...registries].slice(1)) {
    const ports = { gossipPort: await freePort(), rpcPort: await freePort() };
    const daemon = await startDaemon({
      ...ports,
      cluster,
      node: `${cluster}-1`,
      registries: [address],
      flags,
    });
    daemons.set(
      cluster,
      stack.adopt(daemon, async () => {
        await daemon.stop();
      }),
    );
    const invitation = await syncer(path.join(home, '.local/state/syncer/desktop'), 'invite');
    await syncer(daemon.dataDir, 'join', (JSON.parse(invitation) as { code: string }).code);
    await tray.waitFor(new RegExp(`^${cluster}`));
  }
  await page.getByRole('heading', { name: /^In sync with (all|both)/ }).waitFor({ timeout });
  return { page, tray, registries, daemons, register };
}
