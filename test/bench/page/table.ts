// Measures the table of instances in a real Chromium, with a real daemon and 150,000 instances: the time from typing a
// filter until its rows are visible, and the frames while scrolling.

import { startLoad } from '../../../daemon/lab/load.ts';
import { startDaemon } from '../../support/daemon.ts';
import { startRegistry } from '../../support/registry.ts';
import { launchBrowser } from '../../ui/support/browser.ts';
import { syncer } from '../../web/ui-session.ts';
import type { BenchContext } from '../bench.ts';
import { distribution, type Distribution } from '../statistics.ts';
import { measureFilters, type FilterTimes } from './filter.ts';

const services = 500;
const filterCount = 40;
const scrollFrames = 300;
/** A registry of this size is read in less than a minute on an idle machine. */
const readLimitMs = 300_000;

export interface TableFigures {
  readonly instances: number;
  /** From typing a filter to the first frame that shows its rows. */
  readonly filterMs: FilterTimes;
  /** Between two frames while scrolling, 400 pixels each. */
  readonly frameMs: Distribution;
  /** Frames whose middle row had no data yet. They are fast, but show nothing. */
  readonly emptyFrames: number;
}

/** Measures with this many instances of each of 500 services. */
export async function measureTable(
  { say }: BenchContext,
  instancesPerService: number,
): Promise<TableFigures> {
  const instances = services * instancesPerService;
  await using stack = new AsyncDisposableStack();
  const registry = await startRegistry('lab');
  stack.defer(() => registry.close());
  say(`registering ${instances} instances`);
  const load = await startLoad(registry.url, {
    services,
    instancesPerService,
    fullShare: 0,
    heartbeatSeconds: 600,
  });
  stack.defer(() => load.stop());
  const daemon = await startDaemon({
    cluster: 'beijing',
    registries: [registry.url],
    flags: ['--ui-addr', '127.0.0.1:0', '--log-level', 'info'],
  });
  stack.defer(async () => {
    await daemon.stop();
  });
  const browser = await launchBrowser();
  stack.defer(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(readLimitMs);
  await page.goto(await syncer(daemon.dataDir, 'ui'));
  // The link opens the page.
  await page.locator('main h1').waitFor();
  await page.evaluate("location.hash = '#/instances'");
  const all = new Intl.NumberFormat('en').format(instances);
  const complete = page.getByRole('heading', { level: 1, name: `${all} instances` });
  await complete.waitFor();
  await page.locator('[role=row][data-index="0"]').waitFor();

  say('filtering');
  // Each is the end of one service's name. All other instances are searched without a match.
  const texts = Array.from(
    { length: filterCount },
    (_, at) => `-${String((at * 37 + 11) % services).padStart(5, '0')}`,
  );
  const filterMs = await measureFilters(page, texts);
  await page.locator('[data-filter]').fill('');
  await complete.waitFor();
  say('scrolling');
  const { times, empty } = await page.evaluate<{ times: number[]; empty: number }>(
    scroll(scrollFrames),
  );
  return {
    instances,
    filterMs,
    frameMs: distribution(times),
    emptyFrames: empty,
  };
}

/** Runs in the page: scrolls at each frame; returns the time between two frames, and the empty ones. */
function scroll(frames: number): string {
  return `new Promise((resolve) => {
    const table = document.querySelector('.table');
    const times = [];
    let empty = 0;
    let last = performance.now();
    const step = (nowMs) => {
      times.push(nowMs - last);
      last = nowMs;
      const middle = Math.floor((table.scrollTop + table.clientHeight / 2) / 33);
      const row = table.querySelector('[data-index="' + middle + '"]');
      if (row === null || row.getAttribute('aria-busy') === 'true') empty += 1;
      table.scrollTop += 400;
      if (times.length > ${frames}) resolve({ times: times.slice(1), empty });
      else requestAnimationFrame(step);
    };
    requestAnimationFrame((nowMs) => { last = nowMs; requestAnimationFrame(step); });
  })`;
}
