// What the links of this syncer show about who can connect to whom, for the status, `doctor` and `why`.

import type { Network } from './network.ts';

export interface LinksStatus {
  /** Whether other sites cannot connect to this syncer, so that everything goes over the link that it has dialled. */
  readonly dialsOut: boolean;
  readonly links: readonly OpenLink[];
  /** The other sites to which there is a route over the links, by name. */
  readonly sites: ReadonlyMap<string, RoutedSite>;
  /** Why the last attempt failed, for each dialled address of a site without a route. */
  readonly failures: readonly DialFailure[];
}

export interface OpenLink {
  readonly site: string;
  readonly node: string;
  /** `out` if we have dialled. */
  readonly direction: 'out' | 'in';
  /** `host:port` that we have dialled, or from which the connection came. */
  readonly address: string;
  /** `host:port` of the HTTP proxy that we use for it. */
  readonly proxy: string | undefined;
  /** Whether that site passes on the traffic of others (`peers.relay`). */
  readonly relays: boolean;
  readonly sinceMs: number;
}

export interface RoutedSite {
  /** Whether none of its syncers can be dialled. */
  readonly dialsOut: boolean;
  /**
   * The sites between us and that site on the links, the nearest first; empty if it is at the other end of a link of ours.
   * Streams take this route only if no direct connection is possible: `StreamStatus.relay` says whether they do.
   */
  readonly relays: readonly string[];
}

export interface DialFailure {
  readonly site: string;
  readonly address: string;
  readonly reason: string;
  readonly atMs: number;
}

export function statusOf(
  { self, links, routes }: Pick<Network, 'self' | 'links' | 'routes'>,
  failures: readonly DialFailure[],
): LinksStatus {
  const others = [...routes.best.values()].filter(({ member }) => member.site !== self.site);
  const sites = [...Map.groupBy(others, ({ member }) => member.site)].map(([site, all]) => {
    const [shortest = []] = all.map(({ relays }) => relays).sort((a, b) => a.length - b.length);
    const dialsOut = all.every(({ member }) => member.dialsOut);
    return [site, { dialsOut, relays: shortest.map((relay) => relay.site) }] as const;
  });
  return {
    dialsOut: self.dialsOut,
    links: links
      .filter(({ isInUse }) => isInUse)
      .map(({ peer, direction, address, proxy, sinceMs }) => {
        const { site, node, relays } = routes.best.get(peer.id)?.member ?? peer;
        return { site, node, direction, address, proxy, relays, sinceMs };
      }),
    sites: new Map(sites),
    failures,
  };
}
