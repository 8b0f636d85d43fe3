// What the directory answers, and what is reported to it.

import type { PoolMember } from '../gossip/pool.ts';
import type { StreamStatus } from '../replication/stream-status.ts';
import type { SyncerTags } from './tags.ts';

/** A member of the pool, whether gossip or a link has told of it. */
export interface Member extends PoolMember {
  /** What it announces. `undefined` for a plain serf agent. */
  readonly info: SyncerTags | undefined;
}

export interface Syncer extends Member {
  readonly info: SyncerTags;
}

export interface Admission {
  /** `open`: the pool needs none. `refused`: the closed pool has no site of that name. */
  readonly state: 'open' | 'admitted' | 'expelled' | 'refused';
  /** When it was admitted, but not before our start, or expelled. Milliseconds since 1970. */
  readonly sinceMs: number;
}

/** Another site. */
export interface SiteEntry {
  readonly name: string;
  readonly admission: Admission;
  /** In any state. Empty if it has not been heard of since our start, or for a day. */
  readonly syncers: readonly Syncer[];
  readonly route: SiteRoute;
}

/** A member whose key several running machines have. */
export interface Clone {
  readonly site: string;
  /** As the machines announce them. */
  readonly addresses: readonly string[];
}

export interface Routes {
  readonly clones?: readonly Clone[] | undefined;
  /** Whether other sites cannot connect to this syncer. `undefined` without links, as in an open pool. */
  readonly dialsOut: boolean | undefined;
  /** `undefined` in a pool without links. */
  readonly links?: readonly OpenLink[] | undefined;
  /** Whether this syncer could relay, and has `peers.relay` turned off. */
  readonly refusesRelay?: boolean | undefined;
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
  /** Whether its export has not come since the start, so that `relays` says nothing. */
  readonly isUnknown?: boolean;
  /** Whether its export comes over a connection to its own address. */
  readonly isDirect: boolean;
  /** In a closed pool: whether it has no links, and can only be reached at its address. */
  readonly isOlder: boolean;
  /** Only known of the sites at the other end of our links. */
  readonly refusesRelay: boolean;
  /** How many of its syncers are alive. */
  readonly syncers: number;
  readonly failures: readonly DialFailure[];
  /** By about how much its clock is ahead of ours, if one of the two refuses the other's certificate for that. */
  readonly clockAheadMs?: number | undefined;
}

/** How the export of a site comes here. */
export type ImportPath = Pick<StreamStatus, 'relay' | 'via' | 'isTunnelled'>;

export interface RoutingStatus {
  readonly clones?: readonly Clone[];
  /** Whether other sites cannot connect to this syncer, so that everything goes over the link that it has dialled. */
  readonly dialsOut: boolean;
  readonly refusesRelay?: boolean;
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
