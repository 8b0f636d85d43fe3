// Takes the README's pictures of All sites, into build/pictures: the built program as a workstation, and five daemons with a
// real ServiceCenter each (SERVICECENTER_BIN). One of those is then cut off.
//   npm run build && npx node test/desktop/all-sites-picture.ts [BUILT]

import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { KindOfSite } from '../interop/kinds/kind-of-site.ts';
import { serviceCenterSite } from '../interop/kinds/servicecenter-site.ts';
import { startDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { startPicturedProgram, timeout } from './pictured-program.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const built = process.argv[2] ?? path.join(root, 'dist');

await using stack = new AsyncDisposableStack();
const config = `clusterName: ops
node: ops-1
registry: { kind: none }
gossip: { bind: '127.0.0.1:${await freePort()}' }
rpc: { bind: '127.0.0.1:${await freePort()}' }
`;
const { page, dataDir, syncer, admit } = await startPicturedProgram(built, config, stack);
const registries = new Map<string, KindOfSite>();
const hub = await startSite('beijing');
await page.getByRole('heading', { name: /^No site is managed/ }).waitFor({ timeout });
await admit(dataDir, hub);
await allow(hub);
await Promise.all(
  ['shanghai', 'plant-wuxi', 'lab-1', 'lab-2'].map(async (name) => {
    const site = await startSite(name);
    await admit(site, hub);
    await allow(site);
  }),
);
await page.getByRole('heading', { name: /^All 5 sites/ }).waitFor({ timeout });
await registries.get('lab-2')?.cut();
await page.setViewportSize({ width: 1_280, height: 940 });
await take('all-sites', 'The registry of lab-2 does not answer');
await page.getByText('中文').click();
await take('all-sites.zh-CN', 'lab-2 的注册中心无应答');

/** Returns its data directory. */
async function startSite(cluster: string): Promise<string> {
  const registry = stack.adopt(await serviceCenterSite(), (started) => started.close());
  registries.set(cluster, registry);
  const host = `10.${registries.size}.0.10`;
  await registry.register({ name: `orders-${cluster}`, host, port: 8_080, properties: {} });
  const daemon = await startDaemon({
    cluster,
    node: `${cluster}-1`,
    registries: [registry.address],
    // Fixed ports, because joining restarts the daemon.
    gossipPort: await freePort(),
    rpcPort: await freePort(),
    program: path.join(built, 'daemon/index.js'),
  });
  stack.defer(async () => {
    await daemon.stop();
  });
  return daemon.dataDir;
}

function allow(site: string): Promise<string> {
  return syncer(site, 'managers', 'allow', 'ops', '--role', 'admin', '--yes');
}

async function take(file: string, headline: string): Promise<void> {
  await page.mouse.move(0, 0);
  await page.getByRole('heading', { name: headline }).waitFor({ timeout });
  await page.screenshot({ path: path.join(root, `build/pictures/${file}.png`), timeout });
}
