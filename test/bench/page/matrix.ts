// Measures the filter of the matrix of services in a real Chromium. Every site is a real daemon with its own registry, and
// copies the services of all others, so that every cell is filled.

import { startLoad } from '../../../daemon/lab/load.ts';
import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl } from '../../../proto/control/client.ts';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { poll } from '../../support/poll.ts';
import { startRegistry } from '../../support/registry.ts';
import { launchBrowser } from '../../ui/support/browser.ts';
import { syncer } from '../../web/ui-session.ts';
import type { BenchContext } from '../bench.ts';
import { measureFilters, type FilterTimes } from './filter.ts';

const servicesPerSite = 250;
const filterCount = 60;
/** Twenty sites write 95,000 services and as many instances. */
const copyLimitMs = 900_000;

export interface MatrixFigures {
  readonly sites: number;
  readonly services: number;
  /** From typing a filter to the first frame that shows its rows. */
  readonly filterMs: FilterTimes;
}

/** Measures with this many sites, at least two. */
export async function measureMatrix(
  { say }: Pick<BenchContext, 'say'>,
  sites: number,
): Promise<MatrixFigures> {
  await using stack = new AsyncDisposableStack();
  const services = sites * servicesPerSite;
  const nameOf = (site: number): string => `site-${String(site + 1).padStart(2, '0')}`;
  const startSite = async (site: number, first?: TestDaemon): Promise<TestDaemon> => {
    const registry = await startRegistry('lab');
    stack.defer(() => registry.close());
    const load = await startLoad(registry.url, {
      services: servicesPerSite,
      instancesPerService: 1,
      prefix: nameOf(site),
      fullShare: 0,
      heartbeatSeconds: 600,
      // Changes make the page reload its rows while it is filtered.
      churnPerSecond: site === 1 ? 1 : 0,
    });
    stack.defer(() => load.stop());
    const daemon = await startDaemon({
      cluster: nameOf(site),
      registries: [registry.url],
      ...(first === undefined ? {} : { join: [first.gossip] }),
      flags: ['--log-level', 'info', ...(first === undefined ? ['--ui-addr', '127.0.0.1:0'] : [])],
    });
    stack.defer(async () => {
      await daemon.stop();
    });
    return daemon;
  };
  say(`matrix: starting ${sites} sites with ${services} services`);
  const first = await startSite(0);
  for (let site = 1; site < sites; site += 1) await startSite(site, first);

  const browser = await launchBrowser();
  stack.defer(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(copyLimitMs);
  await page.goto(await syncer(first.dataDir, 'ui'));
  await page.locator('main h1').waitFor();
  const client = await connectControl(controlAddress(first.dataDir), { version: 'bench' });
  stack.defer(() => client.close());
  const request = { offset: 0, limit: 10_000, text: '', app: '', site: '', view: '', id: '' };
  const countComplete = async (): Promise<number> => {
    const { rows } = await client.call('getServiceMatrix', request);
    const isKnown = ({ kind }: { kind: string }) => kind === 'home' || kind === 'copies';
    return rows.filter(({ cells }) => Object.values(cells).filter(isKnown).length === sites).length;
  };
  // The few services that have just changed are not complete.
  await poll(async () => (await countComplete()) >= services - 5 || undefined, copyLimitMs, 5_000);
  await page.evaluate("location.hash = '#/services'");
  await page.locator('[role=row][data-index="0"]').waitFor();

  say('matrix: filtering');
  // Each matches the 250 services of one site, so that a whole page of rows is sent and drawn.
  const texts = Array.from({ length: filterCount }, (_, at) => nameOf(at % sites));
  await page.locator('[data-filter]').fill(nameOf(sites - 1));
  await page.getByRole('status').getByText(`${servicesPerSite} of`).waitFor();
  return { sites, services, filterMs: await measureFilters(page, texts) };
}
