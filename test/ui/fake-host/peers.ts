// The other sites of a scenario as the engine, replication, the links and gossip would know them.

import type { ControlBackend, ExportStatus } from '../../../daemon/api/control/ports.ts';
import { withInfo } from '../../../daemon/mesh/directory/members.ts';
import { writeTags } from '../../../daemon/mesh/directory/tags.ts';
import type { RoutingStatus, Member } from '../../../daemon/mesh/directory/types.ts';
import type { LagFigures } from '../../../daemon/model/import-report.ts';
import type { PeerStatus } from '../../../daemon/sync/types.ts';
import { coverageAt } from './services.ts';
import { nativeCount, ownSiteName, type Site } from './sites.ts';
import type { Situation } from './situation.ts';

/** Of all syncers. */
export const version = '0.6.0';
/** How much longer our changes take to a site than its changes to us. */
export const outwardFactor = 1.1;

/** Leaves out the sites that are only in the member list. */
export function heardSites({ sites }: Situation): readonly Site[] {
  return sites.filter(({ isUnheard }) => isUnheard !== true);
}

export function peerOf(site: Site, situation: Situation, held: number): PeerStatus {
  const { startMs, pauses } = situation;
  const nowMs = situation.clock.nowMs();
  const [isConnected, wasReached] = [site.link === 'connected', site.link !== 'connecting'];
  const sinceMs = startMs - site.forSeconds * 1_000;
  const pause = pauses.get(site.name) ?? pauses.get('');
  return {
    cluster: site.name,
    link: site.link,
    linkReason: site.reason,
    sinceMs,
    lastHeardMs: isConnected ? nowMs - 400 : wasReached ? sinceMs : undefined,
    isWhole: wasReached,
    originHealth: wasReached && site.originReason === undefined ? 'healthy' : 'unknown',
    originReason: site.originReason ?? '',
    registryVersion: wasReached ? '2.3.0' : undefined,
    ...(wasReached ? { leftOut: 0, withheld: site.name === 'shanghai' ? 7 : 0 } : {}),
    provenEqualMs: isConnected ? nowMs - 21_000 : undefined,
    clockOffsetMs: wasReached ? 3 : undefined,
    roundTripMs: site.medianMs && site.medianMs / 4,
    services: Math.ceil(site.instances / 12),
    instances: site.instances,
    copies: site.instances,
    pending: site.pending,
    held,
    expiresAtMs: site.link === 'silent' ? startMs + 559_000 : undefined,
    paused: pause !== undefined,
    exportPaused: pause?.stopsExport,
    quarantined: situation.quarantined.has(site.name) || undefined,
    pausedSinceMs: pause?.sinceMs,
    pausedUntilMs: pause?.untilMs,
    lag: lagOf(site.medianMs, startMs),
  };
}

function lagOf(medianMs: number | undefined, nowMs: number): LagFigures {
  if (medianMs === undefined) {
    const unmeasured = { p50Ms: undefined, p99Ms: undefined, worstMs: undefined };
    return { ...unmeasured, windowSeconds: 300, samples: 0, lastSampleMs: undefined };
  }
  return {
    windowSeconds: 300,
    samples: 418,
    p50Ms: medianMs,
    p99Ms: medianMs * 2.6,
    worstMs: medianMs * 3.7,
    p50ErrorMs: 4,
    p99ErrorMs: 9,
    worstErrorMs: 20,
    lastSampleMs: nowMs - 1_900,
  };
}

export function exportStatusesOf(situation: Situation): readonly ExportStatus[] {
  const { scenario, sites, startMs } = situation;
  return heardSites(situation).map((site) => {
    const isConnected = site.link === 'connected';
    const report = {
      copies: nativeCount(scenario),
      paused: false,
      leftOut: 0,
      lag: lagOf(site.medianMs && site.medianMs * outwardFactor, startMs),
      ...coverageAt(site, sites),
    };
    return {
      cluster: site.name,
      node: site.replicas[0]?.node ?? '',
      state: site.link,
      reason: site.reason,
      sinceMs: startMs - site.forSeconds * 1_000,
      transport: 'subscribe',
      acknowledgedRevision: site.link === 'connecting' ? undefined : 48_213,
      provenEqualMs: isConnected ? startMs - 19_000 : undefined,
      roundTripMs: isConnected ? (site.medianMs ?? 0) / 4 : undefined,
      withheld: isConnected ? 0 : undefined,
      report: isConnected ? report : undefined,
    };
  });
}

export function importStatusesOf(
  situation: Situation,
): ReturnType<ControlBackend['importStatuses']> {
  return heardSites(situation).map(({ name, link, registryKind, relay }) =>
    link === 'connecting'
      ? { cluster: name, registryKind: '', via: undefined }
      : { cluster: name, registryKind, relay, via: 'pull' },
  );
}

/** The links of a closed pool. */
export function linksOf({ scenario, sites, startMs }: Situation): RoutingStatus {
  const uplink = {
    site: 'shanghai',
    node: 'shanghai-1',
    direction: 'out',
    address: 'hub.example.com:443',
    proxy: 'proxy.example.com:3128',
    relays: true,
    sinceMs: startMs - 7_260_000,
  } as const;
  const routes = sites
    .filter(({ link }) => link === 'connected')
    .map(({ name, dialsOut = false, relay, secondRelay }) => {
      const relays = [relay, secondRelay].filter((one) => one !== undefined);
      return [name, { dialsOut, relays }] as const;
    });
  const dialsOut = scenario === 'edge';
  return { dialsOut, links: dialsOut ? [uplink] : [], sites: new Map(routes), failures: [] };
}

/** `own` is the number of syncers at our own site. */
export function membersOf({ sites, startMs }: Situation, own: number): readonly Member[] {
  const ours = Array.from({ length: own }, (_, at) => ({
    node: `${ownSiteName}-${at + 1}`,
    status: 'alive' as const,
    cluster: ownSiteName,
  }));
  const others = sites.flatMap(({ name, replicas }) =>
    replicas.map((replica) => ({ ...replica, cluster: name })),
  );
  const tags = { rpcPort: 30_191, clusterPort: 30_192, tls: true, api: 1, hasLinks: true, version };
  return [...ours, ...others].map(({ node, status, cluster }, at) =>
    withInfo({
      name: node,
      address: `10.${20 + Math.floor(at / 200)}.0.${(at % 200) + 10}`,
      port: 30_190,
      status,
      tags: writeTags({ ...tags, cluster, registry: cluster }),
      roundTripMs: 4 + (at % 30),
      sinceMs: startMs - 7_300_000 + at * 1_000,
    }),
  );
}
