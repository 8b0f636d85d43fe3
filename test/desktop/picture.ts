// Takes the README's pictures of the window, into build/pictures. On Linux the panel draws the tray, so this script does,
// from the menu that the program publishes on D-Bus. SERVICECENTER_BIN must be a release, because other builds report 0.0.1.
//   npm run build && npx node test/desktop/picture.ts [BUILT]

import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { launchBrowser } from '../ui/support/browser.ts';
import { startPicturedPool } from './pictured-pool.ts';
import { timeout } from './pictured-program.ts';
import type { MenuLine } from './tray-watcher.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const built = process.argv[2] ?? path.join(root, 'dist');
const fileOf = (name: string): string => path.join(root, `build/pictures/${name}.png`);

await using stack = new AsyncDisposableStack();
const { page, tray, register } = await startPicturedPool(built, stack);
await page.setViewportSize({ width: 1_280, height: 800 });
await page.mouse.move(0, 0);

// Changes in every direction, so that each link has a measured delay.
const changes = [
  ['beijing', 'orders'],
  ['shanghai', 'search'],
  ['guangzhou', 'prices'],
  ['plant-wuxi', 'stock'],
  ['port-ningbo', 'route-planner'],
] as const;
for (const [site, service] of [...changes, ...changes, ...changes]) {
  await register(site, service);
  await sleep(2_000);
}
await sleep(15_000);
await page.getByRole('heading', { name: /^In sync with (all|both)/ }).waitFor({ timeout });
await compose(await page.screenshot({ timeout }), await tray.menu());

await page.getByRole('link', { name: 'Services', exact: true }).click();
await page.getByText('work-orders').waitFor();
await page.screenshot({ path: fileOf('services'), timeout });

await page.getByRole('link', { name: 'Rules', exact: true }).click();
await page.getByRole('radio', { name: 'YAML' }).check();
const editor = page.getByRole('textbox').first();
await editor.fill((await editor.inputValue()).replace('guangzhou', 'plant-wuxi'));
await page.getByRole('radio', { name: 'Sentences' }).check();
await page.getByText(/^guangzhou loses/).waitFor();
await page.screenshot({ path: fileOf('rules'), timeout });

async function compose(window: Buffer, menu: readonly MenuLine[]): Promise<void> {
  const icon = await readFile(path.join(built, 'main/tray/in-sync-on-dark@2x.png'));
  const image = (id: string, png: Buffer): string =>
    `<img id="${id}" src="data:image/png;base64,${png.toString('base64')}">`;
  const lines = menu.map(({ label, enabled }) => `<p class="${enabled ? '' : 'off'}">${label}</p>`);
  const browser = stack.adopt(await launchBrowser(), (opened) => opened.close());
  const canvas = await browser.newPage({ viewport: { width: 1_590, height: 880 } });
  await canvas.setContent(`<style>
    body { margin: 0; border-top: 32px solid #1f2328; background: #d9dfe8; font: 13px system-ui, sans-serif; }
    #window, menu { position: absolute; border-radius: 6px; box-shadow: 0 4px 18px #0004; }
    #window { top: 56px; left: 24px; }
    #icon { position: absolute; top: 6px; right: 28px; width: 20px; }
    menu { top: 36px; right: 12px; width: 256px; margin: 0; padding: 6px 0; background: #fff; }
    p { margin: 0; padding: 6px 14px; }
    .off { color: #656d76; }
  </style>${image('window', window)}${image('icon', icon)}<menu>${lines.join('')}</menu>`);
  await canvas.screenshot({ path: fileOf('desktop'), timeout });
}
