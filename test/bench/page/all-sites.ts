// Measures how long All sites takes to open in a real Chromium, with 100 managed sites in a pool of 180.

import { startFakeHost } from '../../ui/fake-host/host.ts';
import { launchBrowser } from '../../ui/support/browser.ts';
import type { BenchContext } from '../bench.ts';

/** Runs in the page. Resolves with the time since its navigation began, once the table has been drawn. */
const whenDrawn = `new Promise(function look(resolve) {
  const isThere = document.querySelectorAll('tbody tr').length > 100;
  requestAnimationFrame(() => (isThere ? resolve(performance.now()) : look(resolve)));
})`;

/** Returns the milliseconds of each load of the whole page. */
export async function measureAllSites(
  { signal }: BenchContext,
  pageFolder: string,
  rounds: number,
): Promise<number[]> {
  await using host = await startFakeHost({ scenario: 'sites-180', isManager: true, pageFolder });
  await using browser = await launchBrowser();
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  await page.request.get(host.link());
  const times: number[] = [];
  while (times.length < rounds) {
    signal.throwIfAborted();
    await page.goto('about:blank');
    await page.goto(`${host.url}/#/all-sites`);
    times.push(Math.round(await page.evaluate<number>(whenDrawn)));
  }
  return times;
}
