// The services of a scenario, counted as the engine would count them, and what the other sites report about their copies.

import type { ExportLink } from '../../../daemon/api/control/ports.ts';
import { serviceDigest } from '../../../daemon/model/import-report.ts';
import type { OriginCounts, Presence } from '../../../daemon/model/service-presence.ts';
import type { InstanceRow } from '../../../daemon/sync/types.ts';
import type { Scenario } from './scenario.ts';
import { ownCluster, sitesOf } from './sites.ts';

export function makePresence(scenario: Scenario, rows: readonly InstanceRow[]): Presence {
  const sites = sitesOf(scenario);
  const connected = sites.filter(({ link }) => link === 'connected').map(({ name }) => name);
  const byService = Map.groupBy(rows, ({ instance }) => instance.serviceId);
  return {
    site: ownCluster,
    peers: sites.map(({ name }) => name),
    current: new Set(scenario === 'wiped' ? connected : [ownCluster, ...connected]),
    limited: new Set(),
    services: [...byService].flatMap(([serviceId, all]) =>
      all.slice(0, 1).map(({ key }) => ({
        key,
        serviceId,
        origins: Array.from(
          Map.groupBy(all, ({ originCluster }) => originCluster),
          ([site, some]) => countsOf(site, serviceId, some),
        ),
      })),
    ),
  };
}

function countsOf(site: string, serviceId: string, rows: readonly InstanceRow[]): OriginCounts {
  const count = (isUp: boolean, has: (state: InstanceRow['state']) => boolean): number =>
    rows.filter(({ instance, state }) => has(state) && (!isUp || instance.status === 'UP')).length;
  const leftOut = count(false, (state) => state === 'left-out');
  const isRestricted = site === ownCluster && rows[0]?.key.name === 'refunds';
  return {
    site,
    serviceIds: [serviceId],
    registered: count(false, (state) => state !== 'held'),
    registeredUp: count(true, (state) => state !== 'held'),
    found: rows.length - leftOut,
    foundUp: count(true, (state) => state !== 'left-out'),
    outdated: count(true, (state) => state === 'held'),
    unreachable: 0,
    leftOut,
    rule: isRestricted ? 'bank' : leftOut > 0 ? 'no-lab' : '',
    offeredTo: isRestricted ? ['shanghai'] : undefined,
  };
}

/** Labs run an older syncer, which reports nothing. The first site leaves out one service. */
export function makeReports(
  scenario: Scenario,
): readonly Pick<ExportLink, 'cluster' | 'state' | 'report'>[] {
  const sites = sitesOf(scenario);
  const unmeasured = { p50Ms: undefined, p99Ms: undefined, worstMs: undefined };
  const lag = { ...unmeasured, windowSeconds: 300, samples: 0, lastSampleMs: undefined };
  return sites.map(({ name, link }, at) => {
    const leftOut = at === 0 ? [serviceDigest('s-sessions-1.1.0')] : [];
    const others = sites.length > 24 ? [] : sites.map((site) => site.name);
    const origins = [ownCluster, ...others].map((cluster) => ({
      cluster,
      leftOut,
      incomplete: [],
    }));
    const report = { copies: 0, paused: false, lag, coverage: { origins } };
    return { cluster: name, state: link, report: name.startsWith('lab') ? undefined : report };
  });
}
