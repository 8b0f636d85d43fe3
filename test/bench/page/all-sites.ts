// Measures how long All sites takes to open in a real Chromium, with 100 managed sites in a pool of 180.

import { startFakeHost } from '../../ui/fake-host/host.ts';
import { launchBrowser } from '../../ui/support/browser.ts';
import type { BenchContext } from '../bench.ts';

/** Runs in the page. `drawn` resolves with the times since its navigation began: of the first screen, and of all rows. */
const watchRows = `{
  const painted = (rows) => new Promise(function look(resolve) {
    requestAnimationFrame(() =>
      document.querySelectorAll('tbody tr').length < rows
        ? look(resolve)
        : setTimeout(() => resolve(Math.round(performance.now()))));
  });
  globalThis.drawn = Promise.all([painted(18), painted(101)]);
}`;

type Load = readonly [firstScreenMs: number, allRowsMs: number];

/** Returns the milliseconds of each load of the whole page. */
export async function measureAllSites(
  { signal }: BenchContext,
  pageFolder: string,
  rounds: number,
): Promise<Load[]> {
  await using host = await startFakeHost({ scenario: 'sites-180', isManager: true, pageFolder });
  await using browser = await launchBrowser();
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  await page.request.get(host.link());
  await page.addInitScript(watchRows);
  const times: Load[] = [];
  while (times.length < rounds) {
    signal.throwIfAborted();
    await page.goto('about:blank');
    await page.goto(`${host.url}/#/all-sites`);
    times.push(await page.evaluate<Load>('drawn'));
  }
  return times;
}
