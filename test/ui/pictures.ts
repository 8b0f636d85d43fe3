// Draws the tray icons for the manual: `npx node test/ui/pictures.ts [OUTDIR]` (build/pictures by default).

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Browser } from 'playwright';
import type { MessageKey } from '../../proto/text/translate.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { launchBrowser } from './support/browser.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const folder = process.argv[2] ?? join(root, 'build/pictures');

const browser = await launchBrowser();
await takeTray(browser);
await browser.close();
console.log(`tray.png in ${folder}`);

/** The icons with their words, on a light panel and on a dark one. */
async function takeTray(into: Browser): Promise<void> {
  const say = createTranslator('en');
  const states: readonly (readonly [string, MessageKey])[] = [
    ['starting', 'ui.state.starting'],
    ['in-sync', 'ui.state.in-sync'],
    ['catching-up', 'ui.state.catching-up'],
    ['degraded', 'ui.state.degraded'],
    ['holding', 'ui.state.holding'],
    ['paused', 'ui.state.paused'],
    ['unknown', 'ui.state.unknown'],
    ['stopped', 'ui.state.stopped'],
    ['cannot-start', 'desktop.process.failed'],
  ];
  const cell = (state: string, word: string, panel: 'light' | 'dark'): string => {
    const file = join(root, `build/icons/generated/tray/${state}-on-${panel}@2x.png`);
    const icon = readFileSync(file).toString('base64');
    return `<figure><img src="data:image/png;base64,${icon}">${word}</figure>`;
  };
  const panel = (tone: 'light' | 'dark', colours: string): string =>
    `<div style="${colours}">${states.map(([state, key]) => cell(state, say(key), tone)).join('')}</div>`;
  const page = await into.newPage({ viewport: { width: 1_000, height: 160 } });
  await page.setContent(`<style>
    body { margin: 0; font: 13px system-ui, sans-serif; }
    div { display: flex; height: 80px; align-items: center; }
    figure { flex: 1; margin: 0; display: grid; gap: 6px; justify-items: center; text-align: center; }
    img { width: 24px; height: 24px; }
  </style>
  ${panel('light', 'background:#f3f4f6;color:#1f2328')}
  ${panel('dark', 'background:#1f2328;color:#e6e8eb')}`);
  await page.screenshot({ path: join(folder, 'tray.png') });
}
