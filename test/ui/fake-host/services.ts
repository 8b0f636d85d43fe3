// The services of a scenario as the engine would count them, and what the other sites report about their copies.

import { serviceDigest, type ImportReport } from '../../../daemon/model/import-report.ts';
import type { OriginCounts, Presence } from '../../../daemon/model/service-presence.ts';
import type { InstanceRow, KnownService } from '../../../daemon/sync/types.ts';
import { oncePerRows } from './instances.ts';
import type { Situation } from './situation.ts';
import { ownSiteName, type Site } from './sites.ts';

export function makePresence({ sites, rows, isWaiting }: Situation): Presence {
  const connected = sites.filter(({ link }) => link === 'connected').map(({ name }) => name);
  return {
    site: ownSiteName,
    peers: sites.map(({ name }) => name),
    current: new Set(isWaiting ? connected : [ownSiteName, ...connected]),
    limited: new Set(),
    doubted: new Set(rows.flatMap((row) => (row.state === 'held' ? row.originCluster : []))),
    services: servicesOf(rows),
  };
}

const servicesOf = oncePerRows((rows): Presence['services'] =>
  [...Map.groupBy(rows, ({ instance }) => instance.serviceId)].map(([serviceId, all]) => ({
    key: all[0]!.key,
    serviceId,
    origins: Array.from(
      Map.groupBy(all, ({ originCluster }) => originCluster),
      ([site, some]) => countsOf(site, serviceId, some),
    ),
  })),
);

function countsOf(site: string, serviceId: string, rows: readonly InstanceRow[]): OriginCounts {
  const count = (isUp: boolean, has: (state: InstanceRow['state']) => boolean): number =>
    rows.filter(({ instance, state }) => has(state) && (!isUp || instance.status === 'UP')).length;
  const leftOut = count(false, (state) => state === 'left-out');
  const isRestricted = site === ownSiteName && rows[0]?.key.name === 'refunds';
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

/** Returns each service once for every site that has it. */
export function* knownServices(rows: readonly InstanceRow[]): Iterable<KnownService> {
  const seen = new Set<string>();
  for (const { key, originCluster: site } of rows) {
    const id = `${site} ${key.name} ${key.version}`;
    if (seen.has(id)) continue;
    seen.add(id);
    yield { ...key, cluster: site, origin: key, instances: 1, included: true, rule: '' };
  }
}

/** Labs only report on this site, as all sites of a large pool do. The first site leaves out one service. */
export function coverageAt(site: Site, sites: readonly Site[]): Pick<ImportReport, 'coverage'> {
  const leftOut = site === sites[0] ? [serviceDigest('s-sessions-1.1.0')] : [];
  const others =
    sites.length > 24 || site.name.startsWith('lab') ? [] : sites.map(({ name }) => name);
  const origins = [ownSiteName, ...others].map((siteName) => ({
    cluster: siteName,
    leftOut,
    incomplete: [],
    withheld: [],
  }));
  return { coverage: { origins } };
}
