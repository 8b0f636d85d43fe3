// Who dials out, and which way leads to each site: one picture from the links, the streams and the members.

import type { PoolMember } from '../gossip/pool.ts';
import type { DialFailure, LinksStatus, OpenLink } from '../links/status.ts';
import { readTags } from './tags.ts';
import type { StreamStatus } from '../replication/stream-status.ts';

export interface Routes {
  /** Whether other sites cannot connect to this syncer. `undefined` without links, as in an open pool. */
  readonly dialsOut: boolean | undefined;
  /** `undefined` in a pool without links. */
  readonly links?: readonly OpenLink[] | undefined;
  /** The link that this syncer has dialled to another site. */
  readonly uplink: OpenLink | undefined;
  readonly sites: ReadonlyMap<string, SiteRoute>;
}

export interface SiteRoute {
  /** Stays set while the site is silent. `undefined` without links. */
  readonly dialsOut: boolean | undefined;
  /** Whether the links lead to it now. */
  readonly isLinked: boolean;
  /** The relays through which its export last came, the nearest first. */
  readonly relays: readonly string[];
  /** Whether its export comes over a connection to its own address. */
  readonly isDirect: boolean;
  /** In a closed pool: whether its version has no links, and can only be reached at its address. */
  readonly isOlder: boolean;
  /** Only known of the sites at the other end of our links. */
  readonly refusesRelay: boolean;
  /** How many of its syncers are alive. */
  readonly syncers: number;
  readonly failures: readonly DialFailure[];
}

export interface RouteFacts {
  /** This site. */
  readonly cluster: string;
  readonly members: readonly PoolMember[];
  readonly links: LinksStatus | undefined;
  readonly imports: readonly Pick<StreamStatus, 'cluster' | 'relay' | 'via' | 'isTunnelled'>[];
}

export const noRoutes: Routes = { dialsOut: undefined, uplink: undefined, sites: new Map() };

export function routesOf({ cluster, members, links, imports }: RouteFacts): Routes {
  const tagged = members.map((member) => ({ member, tags: readTags(member) }));
  const syncersOf = Map.groupBy(tagged, ({ tags }) => tags?.cluster ?? '');
  const streams = new Map(imports.map((stream) => [stream.cluster, stream]));
  const open = Map.groupBy(links?.links ?? [], ({ site }) => site);
  const failures = Map.groupBy(links?.failures ?? [], ({ site }) => site);

  const routeOf = (site: string): SiteRoute => {
    const linked = links?.sites.get(site);
    const syncers = syncersOf.get(site) ?? [];
    const { relay, via, isTunnelled = false } = streams.get(site) ?? {};
    const onLinks = linked?.relays.filter((name) => name !== cluster && name !== site) ?? [];
    const isTagged = syncers.length > 0 && syncers.every(({ tags }) => tags?.dialsOut === true);
    return {
      dialsOut: links && (linked?.dialsOut ?? isTagged),
      isLinked: linked !== undefined,
      relays: relay === undefined ? [] : onLinks[0] === relay ? onLinks : [relay],
      isDirect: via === 'pull' && relay === undefined && !isTunnelled,
      isOlder: syncers.length > 0 && syncers.every(({ tags }) => tags?.hasLinks !== true),
      refusesRelay:
        linked?.dialsOut === false && open.get(site)?.every(({ relays }) => !relays) === true,
      syncers: syncers.filter(({ member }) => member.status === 'alive').length,
      failures: failures.get(site) ?? [],
    };
  };
  const names = new Set([
    ...syncersOf.keys(),
    ...streams.keys(),
    ...failures.keys(),
    ...(links?.sites.keys() ?? []),
  ]);
  names.delete('');
  names.delete(cluster);
  return {
    dialsOut: links?.dialsOut,
    links: links?.links,
    uplink: links?.links.find(({ site, direction }) => direction === 'out' && site !== cluster),
    sites: new Map([...names].map((site) => [site, routeOf(site)])),
  };
}

/** Whether the links lead to any other site. One of three syncers may reach them through another one. */
export function isLinked({ sites }: Routes): boolean {
  return [...sites.values()].some((site) => site.isLinked);
}
