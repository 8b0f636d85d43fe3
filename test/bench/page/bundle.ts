// Measures how much a browser loads before it shows the overview, and the size of the whole page.

import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { locales } from '../../../proto/text/translate.ts';
import { startFakeHost } from '../../ui/fake-host/host.ts';
import { launchBrowser } from '../../ui/support/browser.ts';

/** Scripts, style sheets and HTML in kB, compressed with gzip. */
export interface BundleFigures {
  /** By language. */
  readonly firstPageKb: Readonly<Record<string, number>>;
  /** With both languages, and the parts that are loaded later. */
  readonly totalKb: number;
}

/** Runs in the page: notes the files that were loaded when the first heading appears. */
const noteFiles = `new MutationObserver(() => {
  if (document.querySelector('main h1') === null) return;
  globalThis.loadedFiles ??= performance.getEntriesByType('resource').map(({ name }) => new URL(name).pathname);
}).observe(document, { childList: true, subtree: true })`;

export async function measureBundle(folder: string): Promise<BundleFigures> {
  const sizeKb = (names: readonly string[]): number => {
    const bytes = names
      .filter((name) => /\.(js|css|html)$/.test(name))
      .map((name) => gzipSync(readFileSync(path.join(folder, name))).length);
    return Math.round(bytes.reduce((sum, size) => sum + size, 0) / 100) / 10;
  };
  await using host = await startFakeHost({ scenario: 'calm', pageFolder: folder });
  await using browser = await launchBrowser();
  const firstPageKb: Record<string, number> = {};
  for (const locale of locales) {
    const page = await browser.newPage({ locale });
    await page.addInitScript(noteFiles);
    await page.request.get(host.link());
    await page.goto(host.url);
    await page.locator(`html[lang=${locale}] main h1`).waitFor();
    firstPageKb[locale] = sizeKb(['index.html', ...(await page.evaluate<string[]>('loadedFiles'))]);
  }
  return {
    firstPageKb,
    totalKb: sizeKb(readdirSync(folder, { recursive: true, encoding: 'utf8' })),
  };
}
