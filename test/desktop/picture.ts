// Takes build/pictures/desktop.png: the built program in Electron, in sync with two real sites. On Linux the panel
// draws the tray, so this script does, from the menu that the program publishes on D-Bus.
//   npm run build && npx node test/desktop/picture.ts [BUILT]

import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { _electron } from 'playwright';
import { startApplications } from '../support/application.ts';
import { startDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { startRegistry } from '../support/registry.ts';
import { launchBrowser } from '../ui/support/browser.ts';
import { findRuntime } from './runtime.ts';
import { startScreen } from './screen.ts';
import { startTrayWatcher, type MenuLine } from './tray-watcher.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const built = process.argv[2] ?? path.join(root, 'dist');
const timeout = 120_000;
const runtime = findRuntime();
if ('missing' in runtime) throw new Error(runtime.missing);

await using cleanUp = new AsyncDisposableStack();
const closing = <T extends { close(): unknown }>(part: T): T =>
  cleanUp.adopt(part, async () => {
    await part.close();
  });

const screen = closing(await startScreen());
const tray = closing(await startTrayWatcher(screen.busAddress));
const home = await mkdtemp(path.join(tmpdir(), 'syncer-picture-'));
cleanUp.defer(() => rm(home, { recursive: true, force: true }));
await writeFile(path.join(home, 'settings.yaml'), 'wizardDone: true\ntheme: light\n');
const config = {
  clusterName: 'beijing',
  node: 'beijing-1',
  registry: { addresses: [await registryWith(1, ['orders', 'payments', 'accounts'])] },
  // Fixed ports, because the first invitation restarts it.
  gossip: { bind: `127.0.0.1:${await freePort()}` },
  rpc: { bind: `127.0.0.1:${await freePort()}` },
};
await writeFile(path.join(home, 'syncer.yaml'), JSON.stringify(config), { mode: 0o600 });
const app = closing(
  await _electron.launch({
    executablePath: runtime.executable,
    args: [path.join(built, 'main'), `--profile-dir=${home}`, '--lang=en-US'],
    env: { ...screen.environment, HOME: home, SYNCER_NODE_BINARY: process.execPath },
    timeout,
  }),
);
const beijing = path.join(home, '.local/state/syncer/desktop');
await tray.waitFor(/: no other site is in the pool$/);
for (const [cluster, network, services] of [
  ['shanghai', 2, ['inventory', 'shipping']],
  ['edge-lab', 3, ['sensors']],
] as const) {
  const daemon = await startDaemon({
    gossipPort: await freePort(),
    rpcPort: await freePort(),
    cluster,
    registries: [await registryWith(network, services)],
  });
  cleanUp.defer(async () => {
    await daemon.stop();
  });
  const { code } = JSON.parse(await syncer(beijing, 'invite')) as { readonly code: string };
  await syncer(daemon.dataDir, 'join', code);
  await tray.waitFor(new RegExp(`^${cluster}, `));
}

const page = await app.firstWindow({ timeout });
await page.setViewportSize({ width: 1_060, height: 700 });
await tray.waitFor(/in sync with all 2 sites/);
// The topology settles, and the first delays are measured.
await page.waitForTimeout(15_000);
await tray.waitFor(/in sync with all 2 sites/);
await compose(await page.screenshot({ timeout }), await tray.menu());

async function registryWith(network: number, services: readonly string[]): Promise<string> {
  const { url } = closing(await startRegistry('lab'));
  const applications = startApplications(url);
  cleanUp.defer(() => applications.stop());
  for (const serviceName of services) {
    const serviceId = await applications.service({ serviceName });
    for (const host of [11, 12, 13, 14]) {
      await applications.instance(serviceId, {
        endpoints: [`rest://10.${network}.${services.indexOf(serviceName)}.${host}:8080`],
      });
    }
  }
  return url;
}

async function syncer(dataDirectory: string, ...args: readonly string[]): Promise<string> {
  const command = [
    path.join(built, 'daemon/index.js'),
    ...args,
    '--json',
    '--data-dir',
    dataDirectory,
  ];
  return (await promisify(execFile)(process.execPath, command)).stdout;
}

async function compose(window: Buffer, menu: readonly MenuLine[]): Promise<void> {
  const icon = await readFile(path.join(built, 'main/tray/in-sync-on-dark@2x.png'));
  const image = (id: string, png: Buffer): string =>
    `<img id="${id}" src="data:image/png;base64,${png.toString('base64')}">`;
  const lines = menu.map(({ label, enabled }) => `<p class="${enabled ? '' : 'off'}">${label}</p>`);
  const browser = closing(await launchBrowser());
  const canvas = await browser.newPage({ viewport: { width: 1_380, height: 780 } });
  await canvas.setContent(`<style>
    body { margin: 0; border-top: 32px solid #1f2328; background: #d9dfe8; font: 13px system-ui, sans-serif; }
    #window, menu { position: absolute; border-radius: 6px; box-shadow: 0 4px 18px #0004; }
    #window { top: 56px; left: 24px; }
    #icon { position: absolute; top: 6px; right: 28px; width: 20px; }
    menu { top: 36px; right: 16px; width: 256px; margin: 0; padding: 6px 0; background: #fff; }
    p { margin: 0; padding: 6px 14px; }
    .off { color: #656d76; }
  </style>${image('window', window)}${image('icon', icon)}<menu>${lines.join('')}</menu>`);
  await canvas.screenshot({ path: path.join(root, 'build/pictures/desktop.png'), timeout });
}
