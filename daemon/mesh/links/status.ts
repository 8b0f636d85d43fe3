// What the links of this syncer show about who can connect to whom, for the directory.

import type { DialFailure, RoutingStatus } from '../directory/types.ts';
import type { Network } from './network.ts';

export function buildRoutingStatus(
  { self, links, routes }: Pick<Network, 'self' | 'links' | 'routes'>,
  failures: readonly DialFailure[],
): RoutingStatus {
  const others = [...routes.best.values()].filter(({ member }) => member.site !== self.site);
  const sites = [...Map.groupBy(others, ({ member }) => member.site)].map(([site, all]) => {
    const [shortest = []] = all.map(({ relays }) => relays).sort((a, b) => a.length - b.length);
    const dialsOut = all.every(({ member }) => member.dialsOut);
    return [site, { dialsOut, relays: shortest.map((relay) => relay.site) }] as const;
  });
  return {
    dialsOut: self.dialsOut,
    refusesRelay: !self.relays && !self.dialsOut,
    links: links
      .filter(({ isInUse }) => isInUse)
      .map(({ peer, direction, address, proxy, since }) => {
        const { site, node, relays } = routes.best.get(peer.id)?.member ?? peer;
        return { site, node, direction, address, proxy, relays, sinceMs: since.dateMs };
      }),
    sites: new Map(sites),
    failures,
  };
}
