// Measures the filter of the matrix of services in a real Chromium, served by a real daemon. The other sites are played,
// because twenty daemons with their registries would keep two cores busy. They report every copy, so every cell is filled.

import { startLoad } from '../../../daemon/lab/load.ts';
import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl } from '../../../proto/control/client.ts';
import { startDaemon } from '../../support/daemon.ts';
import { poll } from '../../support/poll.ts';
import { startRegistry } from '../../support/registry.ts';
import { launchBrowser } from '../../ui/support/browser.ts';
import { syncer } from '../../web/ui-session.ts';
import type { BenchContext } from '../bench.ts';
import { startGeneratedPeer } from '../generated-peer.ts';
import { measureFilters, type FilterTimes } from './filter.ts';

const servicesPerSite = 250;
const filterCount = 60;
const copyLimitMs = 180_000;

export interface MatrixFigures {
  readonly sites: number;
  readonly services: number;
  /** From typing a filter to the first frame that shows its rows. */
  readonly filterMs: FilterTimes;
}

/** Measures with this many sites, at least three. */
export async function measureMatrix(
  { say }: Pick<BenchContext, 'say'>,
  sites: number,
): Promise<MatrixFigures> {
  await using stack = new AsyncDisposableStack();
  const services = sites * servicesPerSite;
  say(`matrix: starting ${sites} sites with ${services} services`);
  const registry = await startRegistry('lab');
  stack.defer(() => registry.close());
  const load = await startLoad(registry.url, {
    services: servicesPerSite,
    instancesPerService: 1,
    prefix: 'own',
    fullShare: 0,
    heartbeatSeconds: 600,
    // Changes make the page reload its rows while it is filtered.
    churnPerSecond: 1,
  });
  stack.defer(() => load.stop());
  const order = { services: servicesPerSite, instancesPerService: 1, sites: sites - 1 };
  const others = stack.use(
    await startGeneratedPeer({ ...order, cluster: 'site', reportsTo: 'here' }),
  );
  const first = await startDaemon({
    cluster: 'here',
    registries: [registry.url],
    join: [others.gossip],
    flags: ['--log-level', 'info', '--ui-addr', '127.0.0.1:0'],
  });
  stack.defer(async () => {
    await first.stop();
  });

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
  await poll(async () => (await countComplete()) >= services - 5 || undefined, copyLimitMs, 2_000);
  await page.evaluate("location.hash = '#/services'");
  await page.locator('[role=row][data-index="0"]').waitFor();

  say('matrix: filtering');
  // Each matches 100 services, so that a whole page of rows is sent and drawn.
  const hundreds = Math.floor(((sites - 1) * servicesPerSite) / 100);
  const textOf = (at: number): string => `generated-${String(at % hundreds).padStart(3, '0')}`;
  const texts = Array.from({ length: filterCount }, (_, at) => textOf(at));
  await page.locator('[data-filter]').fill(textOf(hundreds - 1));
  await page.getByRole('status').getByText('100 of').waitFor();
  return { sites, services, filterMs: await measureFilters(page, texts) };
}
