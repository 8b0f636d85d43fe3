// axe-core on every page, whatever serves it. The page's content policy lets no script in from
// outside; what a test tool evaluates comes in all the same.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from 'playwright';
import { addresses as everyAddress, waitForContent } from './pages.ts';

const axeSource = readFileSync(
  createRequire(import.meta.url).resolve('axe-core/axe.min.js'),
  'utf8',
);

/** Returns the serious and critical findings on every page, in both themes. */
export async function seriousFindings(
  page: Page,
  addresses: readonly string[] = everyAddress,
): Promise<readonly string[]> {
  const found: string[] = [];
  for (const address of addresses) {
    await page.evaluate(`location.hash = ${JSON.stringify(`#/${address}`)}`);
    await waitForContent(page);
    found.push(...(await axeFindings(page)).map((violation) => `${address}: ${violation}`));
  }
  return found;
}

/** Returns the serious and critical findings on what `page` shows now: themes differ in their colours alone. */
export async function axeFindings(page: Page): Promise<readonly string[]> {
  if (!(await page.evaluate<boolean>("'axe' in globalThis"))) await page.evaluate(axeSource);
  const light = await findingsIn(page, 'light', '');
  const dark = await findingsIn(page, 'dark', "runOnly: ['color-contrast'],");
  return [...light, ...dark];
}

async function findingsIn(
  page: Page,
  theme: 'light' | 'dark',
  options: string,
): Promise<readonly string[]> {
  await page.evaluate(`document.documentElement.dataset.theme = '${theme}'`);
  // We show the elements themselves: no selector has to be found for each.
  return page.evaluate<string[]>(
    `axe.run(document, { ${options} resultTypes: ['violations'], selectors: false, preload: false }).then(({ violations }) => violations
      .filter(({ impact }) => impact === 'serious' || impact === 'critical')
      .flatMap(({ id, nodes }) => nodes.map(({ html }) => '${theme} ' + id + ' ' + html.slice(0, 160))))`,
  );
}
