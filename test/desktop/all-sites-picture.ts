// Takes the README's pictures of All sites, into build/pictures: the built program as a workstation, and five daemons with
// the lab registry. One has a wrong address.
//   npm run build && npx node test/desktop/all-sites-picture.ts [BUILT]

import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { startLabRegistry } from '../../daemon/lab/lab.ts';
import { newestLevel } from '../../proto/compatibility.ts';
import { startDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { startPicturedProgram, timeout } from './pictured-program.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const built = process.argv[2] ?? path.join(root, 'dist');

await using stack = new AsyncDisposableStack();
const config = `clusterName: ops
node: ops-1
compatibility: ${newestLevel}
registry: { kind: none }
gossip: { bind: '127.0.0.1:${await freePort()}' }
rpc: { bind: '127.0.0.1:${await freePort()}' }
`;
const { page, tray, dataDir, syncer, admit } = await startPicturedProgram(built, config, stack);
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
await tray.waitFor(/^lab-2, the registry does not answer/);
await page.setViewportSize({ width: 1_280, height: 940 });
await take('all-sites', '1 of 5 sites needs you');
await page.getByText('中文').click();
await take('all-sites.zh-CN', '5 个站点中有 1 个需要处理');

/** Returns its data directory. */
async function startSite(cluster: string): Promise<string> {
  const lab = stack.adopt(await startLabRegistry({ name: cluster }), (started) => started.close());
  const daemon = await startDaemon({
    cluster,
    node: `${cluster}-1`,
    registries: [cluster === 'lab-2' ? `http://127.0.0.1:${await freePort()}` : lab.url],
    // Fixed ports, because joining restarts the daemon.
    gossipPort: await freePort(),
    rpcPort: await freePort(),
    env: { SYNCER_COMPATIBILITY: newestLevel },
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
