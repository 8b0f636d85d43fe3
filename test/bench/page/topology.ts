// Measures the topology with 50 clusters in a real Chromium. It gets
// the figures of a daemon that is in sync.

import { setTimeout as wait } from 'node:timers/promises';
import { chromium } from 'playwright';
import { startFakeHost } from '../../ui/fake-host/host.ts';
import { browserFlags, browserPath } from '../../ui/support/browser.ts';
import type { BenchContext } from '../bench.ts';
import { treeCores } from '../process-tree.ts';

/** How long until the code is compiled. */
const settleMs = 10_000;

/** Returns how many cores the whole browser uses, over `seconds`. */
export async function measureTopology(
  { signal, say }: BenchContext,
  pageFolder: string,
  seconds: number,
): Promise<number> {
  await using stack = new AsyncDisposableStack();
  const host = stack.use(await startFakeHost({ scenario: 'clusters-50', pageFolder }));
  const server = await chromium.launchServer({ executablePath: browserPath, args: browserFlags });
  stack.defer(() => server.close());
  const browser = await chromium.connect(server.wsEndpoint());
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  await page.request.get(host.link());
  await page.goto(`${host.url}/#/overview`);
  await page.locator('main h1').waitFor();
  await page.locator('.map').waitFor();
  await wait(settleMs, undefined, { signal });
  say(`topology: measuring for ${seconds} s`);
  return await treeCores(server.process().pid ?? 0, seconds, signal);
}
