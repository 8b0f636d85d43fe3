// Sites that belong to a closed pool, and of which the engine knows nothing. They are added to the status for people
// only, so nothing is decided or removed because of them.

import type { PoolMember } from '../../mesh/gossip/pool.ts';
import { readTags } from '../../mesh/directory/tags.ts';
import type { Incident } from '../../model/incident.ts';
import type { PeerStatus, SyncStatus } from '../../sync/types.ts';

export interface UnheardFacts {
  /** The other sites in the member list. */
  readonly sites: readonly string[];
  /** Returns since when a site is expected: our start, or its admission. Milliseconds since 1970. */
  expectedSinceMs(site: string): number;
  members(): readonly PoolMember[];
  incidents(): readonly Incident[];
}

/** Returns the status with a peer for each such site, except those that have said goodbye or were closed here. */
export function withUnheard(sync: SyncStatus, facts: UnheardFacts): SyncStatus {
  const known = new Set([sync.cluster, ...(sync.retired ?? [])]);
  for (const { cluster } of sync.peers) known.add(cluster);
  const unknown = facts.sites.filter((site) => !known.has(site));
  if (unknown.length === 0) return sync;
  const syncersOf = Map.groupBy(facts.members(), (member) => readTags(member)?.cluster);
  const away = facts.incidents().filter(({ kind, toMs }) => kind === 'away' && toMs === undefined);
  const hasLeft = (site: string): boolean =>
    syncersOf.get(site)?.every(({ status }) => status === 'left') ??
    away.some(({ cluster }) => cluster === site);
  const unheard = unknown
    .filter((site) => !hasLeft(site))
    .map((site) => unheardPeer(site, facts.expectedSinceMs(site)));
  return { ...sync, peers: [...sync.peers, ...unheard] };
}

function unheardPeer(cluster: string, sinceMs: number): PeerStatus {
  return {
    cluster,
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
