// What the views know of other sites beyond the engine: those that are not heard, the routes, and copies that only
// have an address in their own site's network.

import type { Directory } from '../../mesh/directory/directory.ts';
import type { Routes, SiteEntry } from '../../mesh/directory/types.ts';
import { privateNetworkOf } from '../../model/network.ts';
import type { PrivateCopies } from '../../monitor/health/input.ts';
import type { Clock } from '../../support/clock.ts';
import { expiringMap } from '../../support/expiring-map.ts';
import { byOurClock } from '../../sync/peers/reported-imports.ts';
import { hostOf } from '../../sync/rules/address-scope.ts';
import type { PeerStatus, SyncEngine, SyncStatus } from '../../sync/types.ts';
import { endedMoves } from '../../sync/views/ended-moves.ts';
import { networksOf, rewriteRuleLine } from './rewrite-proposal.ts';

export interface SiteViews {
  /** Returns the status of the engine, with the sites of a closed pool that it has not heard, and pauses during a withdrawal. */
  status(): SyncStatus;
  routes(): Routes;
  admissions: Directory['admissions'];
  privateCopies(sync?: SyncStatus, routes?: Routes): readonly PrivateCopies[];
}

export interface SiteViewSources {
  readonly engine: Pick<SyncEngine, 'status' | 'incidents' | 'originalEndpoints'>;
  readonly clock: Clock;
  readonly directory: Pick<
    Directory,
    'expected' | 'sites' | 'routes' | 'admissions' | 'successors'
  >;
  /** Whether the syncer finds out by itself if that host of a site can be reached. */
  mayProbe(site: string, host: string): boolean;
}

/** The endpoints of a site that are looked at, and for how long the result is kept. The state is read every second. */
const sample = { endpoints: 50, ttlMs: 10_000, max: 1_000 };

export function createSiteViews(sources: SiteViewSources): SiteViews {
  const { engine, clock } = sources;
  const sampled = expiringMap<string, PrivateCopies | false>(clock, sample);

  const privateCopiesOf = (site: string): PrivateCopies | false => {
    const known = sampled.get(site);
    if (known !== undefined) return known;
    const hosts: string[] = [];
    for (const endpoint of engine.originalEndpoints(site)) {
      if (hosts.push(hostOf(endpoint)) === sample.endpoints) break;
    }
    const networks = networksOf(
      hosts.filter((host) => privateNetworkOf(host) !== undefined && !sources.mayProbe(site, host)),
    );
    const found = networks.length > 0 && {
      cluster: site,
      networks,
      rule: rewriteRuleLine(site, networks),
    };
    sampled.set(site, found);
    return found;
  };

  const views: SiteViews = {
    status() {
      const sync = withUnheard(withEnded(engine.status(), sources), sources);
      return sync.withdrawn === true
        ? { ...sync, peers: sync.peers.map(withSuspendedPause) }
        : sync;
    },
    routes: () => sources.directory.routes(),
    admissions: () => sources.directory.admissions(),
    privateCopies: (sync = engine.status(), routes = views.routes()) =>
      sync.peers.flatMap(({ cluster, copies, link }) => {
        const route = routes.sites.get(cluster);
        if (route === undefined || route.isDirect || copies === 0 || link !== 'connected')
          return [];
        const isApart = route.dialsOut === true || routes.dialsOut === true;
        const found = isApart && privateCopiesOf(cluster);
        return found === false ? [] : [found];
      }),
  };
  return views;
}

function withSuspendedPause(peer: PeerStatus): PeerStatus {
  const { suspendedPause: pause } = peer;
  if (pause === undefined) return peer;
  return { ...peer, paused: true, pausedSinceMs: pause.sinceMs, pausedUntilMs: pause.untilMs };
}

/** Nobody waits for a site that was expelled, even before this syncer has heard it, or that a move has retired. */
function withEnded(sync: SyncStatus, { directory }: SiteViewSources): SyncStatus {
  if (sync.peers.every(({ link }) => link === 'connected')) return sync;
  const admissions = directory.admissions();
  const moved = endedMoves(sync, (site) => directory.successors.successorsOf(site)).sites;
  const peers = sync.peers.map((peer): PeerStatus => {
    const left = { ...peer, link: 'left', awayUntilMs: undefined } as const;
    if (admissions.get(peer.cluster)?.state === 'expelled') return left;
    return moved.includes(peer.cluster) ? { ...left, isMovedAway: true } : peer;
  });
  return { ...sync, peers };
}

/** These rows are for people only, so nothing is decided because of them. Retired sites get none. */
function withUnheard(sync: SyncStatus, { directory, engine }: SiteViewSources): SyncStatus {
  const known = new Set([...sync.peers.map(({ cluster }) => cluster), ...(sync.retired ?? [])]);
  const unknown = directory.expected.filter((name) => !known.has(name));
  if (unknown.length === 0) return sync;
  const away = [
    ...engine.incidents
      .filter(({ kind, toMs }) => kind === 'away' && toMs === undefined)
      .map(({ cluster, fromMs }) => ({
        cluster,
        sinceMs: fromMs,
        untilMs: sync.awayUntilMs?.get(cluster),
      })),
    ...sync.peers
      .flatMap(({ link, links, clockOffsetMs = 0 }) =>
        link === 'connected' ? byOurClock(links, clockOffsetMs) : [],
      )
      .filter(({ state }) => state === 'left')
      .map(({ cluster, sinceMs, absence }) => ({ cluster, sinceMs, untilMs: absence?.untilMs })),
  ];
  const hasLeft = ({ name, syncers }: SiteEntry): boolean =>
    syncers.length > 0
      ? syncers.every(({ status }) => status === 'left')
      : away.some(({ cluster }) => cluster === name);
  const unheard = [...directory.sites().values()]
    .filter((site) => unknown.includes(site.name))
    .map((site): PeerStatus => {
      const peer = unheardPeer(site.name, site.admission.sinceMs);
      if (!hasLeft(site)) return peer;
      const stops = away.filter(({ cluster }) => cluster === site.name);
      const ends = stops.flatMap(({ untilMs }) => untilMs ?? []);
      const awayUntilMs = ends.length === 0 ? undefined : Math.max(...ends);
      return { ...peer, link: 'left', sinceMs: (stops[0] ?? peer).sinceMs, awayUntilMs };
    });
  return { ...sync, peers: [...sync.peers, ...unheard] };
}

/** The control API has no optional counts. `unheard` tells readers that these were not measured. */
function unheardPeer(site: string, sinceMs: number): PeerStatus {
  return {
    cluster: site,
    unheard: true,
    link: 'connecting',
    linkReason: '',
    sinceMs,
    lastHeardMs: undefined,
    originHealth: 'unknown',
    originReason: '',
    provenEqualMs: undefined,
    clockOffsetMs: undefined,
    roundTripMs: undefined,
    services: 0,
    instances: 0,
    copies: 0,
    pending: 0,
    held: 0,
    expiresAtMs: undefined,
    paused: false,
    lag: {
      windowSeconds: 0,
      samples: 0,
      p50Ms: undefined,
      p99Ms: undefined,
      worstMs: undefined,
      lastSampleMs: undefined,
    },
  };
}
