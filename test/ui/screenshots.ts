// Every page in light and dark, English and Chinese, and several scenarios, as PNG for a person to look at:
// `npm run screenshots -- OUTDIR [PART-OF-NAME]`. The clock stands still, so that two runs give the same pictures,
// except for the self-checks and the path of the configuration.

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { createFakeDesktop } from './fake-host/desktop.ts';
import type { Scenario } from './fake-host/scenario.ts';
import { startFakeHost } from './fake-host/host.ts';
import { addresses } from './flows/pages.ts';
import { launchBrowser } from './support/browser.ts';
import { buildPage } from './support/build-page.ts';
import { giveDesktop } from './support/desktop-bridge.ts';

const [folder, part = ''] = process.argv.slice(2);
if (folder === undefined || folder.startsWith('-')) {
  console.error('npm run screenshots -- OUTDIR [PART-OF-NAME]');
  process.exit(folder === '--help' ? 0 : 64);
}

const frozenMs = Date.UTC(2026, 10, 24, 14, 2, 11);
const shown: readonly Scenario[] = ['empty', 'sites-5', 'sites-14', 'sites-180', 'loaded', 'error'];
const variants = shown.flatMap((scenario) =>
  (['light', 'dark'] as const).flatMap((theme) =>
    (['en', 'zh-CN'] as const).map((language) => ({ scenario, theme, language })),
  ),
);

await mkdir(folder, { recursive: true });
await using built = await buildPage();
await using browser = await launchBrowser();
let taken = 0;
for (const { scenario, theme, language } of variants) {
  const nameOf = (address: string): string =>
    `${scenario}-${theme}-${language}-${address.replace(/\W+/g, '-')}.png`;
  const wanted = addresses.filter((address) => nameOf(address).includes(part));
  if (wanted.length === 0) continue;
  await using host = await startFakeHost({ scenario, frozenMs, pageFolder: built.folder });
  await using context = await browser.newContext({
    viewport: { width: 1_280, height: 800 },
    reducedMotion: 'reduce',
  });
  await context.request.get(host.link());
  await giveDesktop(context, createFakeDesktop({ wizardDone: true, language, theme }));
  const page = await context.newPage();
  await page.clock.setFixedTime(frozenMs);
  for (const address of wanted) {
    await page.goto(`${host.url}/#/${address}`);
    await page.locator('h1').waitFor();
    await page.waitForTimeout(600);
    await page.screenshot({ path: join(folder, nameOf(address)) });
    taken += 1;
  }
}
console.log(`${taken} pictures in ${folder}`);
