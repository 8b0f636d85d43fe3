// Lets a played edge report to the workstation, with the product's reporter.

import { Reporter } from '../../../daemon/api/control/fleet/reporter.ts';
import { Directory } from '../../../daemon/mesh/directory/directory.ts';
import { memberChannels, type SyncerEndpoint } from '../../../daemon/mesh/member-channels.ts';
import type { Transport } from '../../../daemon/mesh/transport/transport.ts';
import type { Endpoint } from '../../../daemon/mesh/transport/types.ts';
import type { ClosedPool } from '../../../daemon/mesh/trust/closed-pool.ts';
import { systemClock as clock } from '../../../daemon/support/clock.ts';
import { silentLogger as logger } from '../../../daemon/support/logger.ts';
import { systemRandom as random } from '../../../daemon/support/random.ts';
import { SiteReport } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/status/health.ts';
import { workstation, type Membership } from './pool.ts';

/** Returns a function that takes where the workstation is, or its loss. */
export function playReports(
  pool: ClosedPool,
  transport: Transport,
  all: readonly Membership[],
): (manager: Endpoint | undefined) => void {
  const { site } = pool;
  const report = SiteReport.create({
    verdict: { tone: 'good', headline: textOf('health.verdict.in-sync', { count: all.length }) },
    peers: all.map(({ content }) => ({ site: content.site, state: 'in-sync', relay: 'hub' })),
  });
  const directory = new Directory({ site, node: site, clock, logger });
  let syncers: readonly SyncerEndpoint[] = [];
  const reporter = new Reporter({
    node: site,
    managers: { roles: () => new Map([[workstation, 'administrator']]) },
    channels: { ...memberChannels(pool, directory, transport), syncers: () => syncers },
    report: () => Promise.resolve(report),
    settings: () => ({ changes: [] }),
    clock,
    random,
    logger,
  });
  return (manager) => {
    syncers = manager ? [{ ...manager, node: workstation, isAlive: true, version: undefined }] : [];
    reporter.update();
  };
}
