// The pool in the README's pictures: the built program in Electron, and four other sites, each with a real registry of
// another kind.

import type { Page } from 'playwright';
import { consulSite } from '../interop/kinds/consul-site.ts';
import { eurekaSite } from '../interop/kinds/eureka-site.ts';
import type { KindOfSite } from '../interop/kinds/kind-of-site.ts';
import { nacosSite } from '../interop/kinds/nacos-site.ts';
import { serviceCenterSite } from '../interop/kinds/servicecenter-site.ts';
import { zookeeperSite } from '../interop/kinds/zookeeper-site.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { startPicturedProgram, timeout } from './pictured-program.ts';
import type { TrayWatcher } from './tray-watcher.ts';

export interface PicturedPool {
  readonly page: Page;
  readonly tray: TrayWatcher;
  /** By the name of the site. */
  readonly registries: ReadonlyMap<string, KindOfSite>;
  readonly daemons: ReadonlyMap<string, TestDaemon>;
  /** Registers one more instance of a service. */
  register(site: string, service: string): Promise<string>;
}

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
  const registries = new Map<string, KindOfSite>();
  let registered = 0;
  const register = (site: string, name: string): Promise<string> => {
    const host = `10.${Object.keys(sites).indexOf(site) + 1}.0.${10 + (registered++ % 240)}`;
    const wish = { name, host, port: 8_080, isPlainOnly: true, properties: {} };
    return registries.get(site)?.register(wish) ?? Promise.reject(new Error(`no site ${site}`));
  };
  for (const [site, [start, services]] of Object.entries(sites)) {
    registries.set(
      site,
      stack.adopt(await start(), (registry) => registry.close()),
    );
    for (const [name, count] of Object.entries<number>(services)) {
      for (let n = 0; n < count; n++) await register(site, name);
    }
  }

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
  const { page, tray, admit } = await startPicturedProgram(built, config, stack);
  await page
    .getByRole('button', { name: 'Invite a site', disabled: false })
    .first()
    .waitFor({ timeout });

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
    await admit(daemon.dataDir);
    await tray.waitFor(new RegExp(`^${cluster}`));
  }
  await page.getByRole('heading', { name: /^In sync with (all|both)/ }).waitFor({ timeout });
  return { page, tray, registries, daemons, register };
}
