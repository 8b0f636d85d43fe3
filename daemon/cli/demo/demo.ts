// Puts the demo together: its sites, their applications, and the things to try.

import { demoHome } from '../../../proto/control/demo.ts';
import { findPage } from '../../api/web/page-files.ts';
import { systemClock } from '../../support/clock.ts';
import { systemRandom } from '../../support/random.ts';
import { Experiments, ownServices } from './experiments.ts';
import { DemoInstances } from './instances.ts';
import type { DemoLink } from './link.ts';
import type { PictureSite } from './picture.ts';
import { DemoPool } from './pool.ts';
import type { DemoSite } from './site.ts';
import { DemoApplications, services } from './steps.ts';

export interface DemoOptions {
  readonly version: string;
  readonly folder: string | undefined;
  /** Adds the third site, which is the hub of two edges, and instances that stay. */
  readonly isInteractive: boolean;
  readonly wantsPage: boolean;
}

export interface RunningDemo {
  readonly applications: DemoApplications;
  readonly link: DemoLink;
  /** Opens the window in a browser. */
  readonly pageLink: string | undefined;
  /** The two sites between which the steps are measured. */
  measuredSites(): readonly [PictureSite, PictureSite];
}

const edges = ['lab-1', 'lab-2'];

/** A step fails at an instance whose lease has ended, as it could while the machine sleeps. */
const slowHeartbeatSeconds = 86_400;
/** At the third site, nobody should wait for minutes to see what happens when a lease has ended. */
const quickHeartbeatSeconds = 3;

/** Runs the demo for as long as `use` takes, and leaves nothing behind. */
export async function withDemo<Result>(
  { version, folder, isInteractive, wantsPage }: DemoOptions,
  use: (demo: RunningDemo) => Promise<Result>,
): Promise<Result> {
  const experiments = new Experiments();
  const pool = await DemoPool.create(folder, { version, demo: experiments });
  const ending = new AbortController();
  const inNetwork = (site: DemoSite, network: string, heartbeatSeconds = slowHeartbeatSeconds) => {
    const instances = new DemoInstances(site, network, heartbeatSeconds);
    void instances.keepAlive(systemClock, ending.signal);
    return { site, instances };
  };
  try {
    const servesPage = wantsPage && isPageBuilt();
    // These networks are reserved for examples (RFC 5737).
    const first = inNetwork(await pool.add(demoHome, { servesPage }), '192.0.2');
    const second = inNetwork(await pool.add('shanghai'), '198.51.100');
    const third = isInteractive
      ? inNetwork(await pool.add('guangzhou'), '203.0.113', quickHeartbeatSeconds)
      : undefined;
    if (third !== undefined) {
      // With these, no step takes the last instance of a service, which would be an outage.
      await startEach(first.instances, services, 2);
      await startEach(second.instances, services, 2);
      await startEach(third.instances, ownServices, 4);
      for (const edge of edges) await pool.add(edge, { hub: third.site.cluster });
    }
    await pool.start();
    if (third !== undefined) experiments.begin(third);
    const { link } = pool;
    const ends = [first.instances, second.instances] as const;
    const pictured = ({ site, instances }: typeof first): PictureSite => ({
      cluster: site.cluster,
      url: site.lab.url,
      native: instances.count,
    });
    return await use({
      applications: new DemoApplications(ends, link, systemClock, systemRandom),
      link,
      pageLink: servesPage ? await first.site.pageLink() : undefined,
      measuredSites: () => [pictured(first), pictured(second)],
    });
  } finally {
    ending.abort();
    await experiments.end();
    await pool.close();
  }
}

async function startEach(
  at: DemoInstances,
  names: readonly string[],
  count: number,
): Promise<void> {
  for (const name of names) {
    for (let started = 0; started < count; started += 1) await at.start(name);
  }
}

/** A fresh checkout has no page, and the demo must run there too. */
function isPageBuilt(): boolean {
  try {
    findPage();
    return true;
  } catch {
    return false;
  }
}
