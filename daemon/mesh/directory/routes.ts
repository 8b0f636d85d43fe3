// Which way leads to a site, from its syncers, the links and its stream.

import { faultBehindOpenPort } from '../../support/dial.ts';
import { isHandshakeFailure } from '../../support/handshake.ts';
import type { ImportPath, RoutingStatus, Routes, SiteRoute, Syncer } from './types.ts';

export const noRoutes: Routes = { dialsOut: undefined, uplink: undefined, sites: new Map() };

/** Returns the function that describes the route from the site `own` to another one. */
export function routesFrom(own: string, links: RoutingStatus | undefined) {
  const open = Map.groupBy(links?.links ?? [], ({ site }) => site);
  const failures = Map.groupBy(links?.failures ?? [], ({ site }) => site);
  return (site: string, syncers: readonly Syncer[], stream: ImportPath | undefined): SiteRoute => {
    const linked = links?.sites.get(site);
    const { relay, via, isTunnelled = false } = stream ?? {};
    const onLinks = linked?.relays.filter((name) => name !== own && name !== site) ?? [];
    const all = (holds: (syncer: Syncer) => boolean): boolean =>
      syncers.length > 0 && syncers.every(holds);
    return {
      dialsOut: links && (linked?.dialsOut ?? all(({ info }) => info.dialsOut === true)),
      isLinked: linked !== undefined,
      relays: relay === undefined ? [] : onLinks[0] === relay ? onLinks : [relay],
      ...(via === undefined && { isUnknown: true }),
      isDirect: via === 'pull' && relay === undefined && !isTunnelled,
      isOlder: all(({ info }) => info.hasLinks !== true),
      refusesRelay:
        linked?.dialsOut === false && open.get(site)?.every(({ relays }) => !relays) === true,
      syncers: syncers.filter(({ status }) => status === 'alive').length,
      failures: failures.get(site) ?? [],
    };
  };
}

/** Whether this site dials out, and reaches no hub. The other site of its move dials out too, so that link does not help. */
export function isCutOff({ dialsOut, sites }: Routes): boolean {
  const all = [...sites.values()];
  const hubs = all.filter((site) => site.dialsOut !== true);
  return dialsOut === true && !(hubs.length > 0 ? hubs : all).some((site) => site.isLinked);
}

/** Returns the remedy if a site that we dial has accepted the connection, so that its port is not to blame. */
export function openPortRemedy(routes: Iterable<SiteRoute | undefined>) {
  const failures = [...routes].flatMap((route) =>
    route?.dialsOut === true ? [] : (route?.failures ?? []),
  );
  const fault = faultBehindOpenPort(failures.map(({ reason }) => reason));
  return fault && (`health.route-remedy.${fault}` as const);
}

/** Returns how the attempts to dial a site have failed, if that tells where the fault is. A proxy's own errors do not. */
export function dialFailureOf(
  route: SiteRoute,
): 'handshake' | 'refused' | 'no-host' | 'no-route' | undefined {
  const all = (code: string): boolean =>
    route.failures.every(({ reason }) => reason.includes(code) && !reason.includes('proxy'));
  if (route.isLinked || route.failures.length === 0) return undefined;
  if (route.failures.some(({ reason }) => isHandshakeFailure(reason))) return 'handshake';
  if (all('ECONNREFUSED')) return 'refused';
  if (all('EHOSTUNREACH')) return 'no-host';
  return all('ENETUNREACH') ? 'no-route' : undefined;
}

/** Returns the sites at the other end of our links that have `peers.relay` turned off. */
export function refusingRelays({ sites }: Routes): readonly string[] {
  return [...sites].flatMap(([name, { refusesRelay }]) => (refusesRelay ? name : []));
}

/**
 * Returns the sites whose export comes through `relay`, and those of them for which no other relay is known. The sites
 * `beside` us are in our own network, so they reach no more than we do.
 */
export function reachedThrough(
  { sites, dialsOut, uplink }: Routes,
  relay: string,
  beside: readonly string[],
): Record<'through' | 'only', readonly string[]> {
  // An edge reaches all sites through its hub, also those that have been away since its start.
  const mayBeHub =
    uplink === undefined ? sites.get(relay)?.dialsOut === false : uplink.site === relay;
  const isBehind = ({ relays, isUnknown }: SiteRoute): boolean =>
    relays.includes(relay) || (isUnknown === true && dialsOut === true && mayBeHub);
  const through = [...sites].flatMap(([name, route]) =>
    name !== relay && isBehind(route) ? name : [],
  );
  // A site that we only reach through that relay may be out of our reach without it.
  const hasSpare = [...sites].some(
    ([name, route]) =>
      name !== relay &&
      !beside.includes(name) &&
      route.isLinked &&
      route.dialsOut === false &&
      !route.refusesRelay &&
      !through.includes(name),
  );
  return { through, only: hasSpare ? [] : through };
}
