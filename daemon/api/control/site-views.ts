// What the views know of other sites beyond the engine: those that are not heard, the routes, and copies that only
// have an address in their own site's network.

import { privateNetworkOf } from '../../model/network.ts';
import type { PrivateCopies } from '../../monitor/health/input.ts';
import { routesOf, type RouteFacts, type Routes } from '../../monitor/health/routes.ts';
import { withUnheard } from '../../monitor/health/unheard.ts';
import type { Clock } from '../../support/clock.ts';
import { expiringMap } from '../../support/expiring-map.ts';
import { hostOf } from '../../sync/rules/address-scope.ts';
import type { SyncEngine, SyncStatus } from '../../sync/types.ts';
import { networksOf, rewriteRuleLine } from './rewrite-proposal.ts';

export interface SiteViews {
  /** Returns the status of the engine, with the sites of a closed pool that it has not heard. */
  status(): SyncStatus;
  routes(): Routes;
  privateCopies(sync?: SyncStatus, routes?: Routes): readonly PrivateCopies[];
}

export interface SiteViewSources {
  readonly engine: Pick<SyncEngine, 'status' | 'incidents' | 'originalEndpoints'>;
  readonly clock: Clock;
  /** The other sites of a closed pool. Empty in any other pool. */
  expected(): readonly string[];
  /** Reports the sites that are admitted while this syncer runs. */
  onAdmitted(listener: (site: string) => void): void;
  members(): RouteFacts['members'];
  routeFacts(): Omit<RouteFacts, 'members'>;
  /** Whether the syncer finds out by itself if that host of a site can be reached. */
  mayProbe(site: string, host: string): boolean;
}

/** The endpoints of a site that are looked at, and for how long the result is kept. The state is read every second. */
const sample = { endpoints: 50, ttlMs: 10_000, max: 1_000 };

export function createSiteViews(sources: SiteViewSources): SiteViews {
  const { engine, clock } = sources;
  const startedMs = clock.nowMs();
  const admittedMs = new Map<string, number>();
  sources.onAdmitted((site) => admittedMs.set(site, clock.nowMs()));
  const sampled = expiringMap<string, PrivateCopies | false>(clock, sample);

  const privateCopiesOf = (cluster: string): PrivateCopies | false => {
    const known = sampled.get(cluster);
    if (known !== undefined) return known;
    const hosts: string[] = [];
    for (const endpoint of engine.originalEndpoints(cluster)) {
      if (hosts.push(hostOf(endpoint)) === sample.endpoints) break;
    }
    const networks = networksOf(
      hosts.filter(
        (host) => privateNetworkOf(host) !== undefined && !sources.mayProbe(cluster, host),
      ),
    );
    const found = networks.length > 0 && {
      cluster,
      networks,
      rule: rewriteRuleLine(cluster, networks),
    };
    sampled.set(cluster, found);
    return found;
  };

  const views: SiteViews = {
    status: () =>
      withUnheard(engine.status(), {
        sites: sources.expected(),
        expectedSinceMs: (site) => admittedMs.get(site) ?? startedMs,
        members: () => sources.members(),
        incidents: () => engine.incidents,
      }),
    routes: () => routesOf({ ...sources.routeFacts(), members: sources.members() }),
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
