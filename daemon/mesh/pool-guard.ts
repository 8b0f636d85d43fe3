// Sits between membership and replication: gossip reports where a site is, and the roster of a closed pool decides
// whether we talk to it.

import type { PeerConnector } from './membership/membership.ts';
import type { ClosedPool } from './trust/closed-pool.ts';
import type { Replication } from './replication/replication.ts';

/** Returns the connector for membership; it disconnects a site as soon as it is expelled. */
export function guardConnector(
  replication: Pick<Replication, 'connect' | 'disconnect'>,
  pool: ClosedPool | undefined,
): PeerConnector {
  if (pool === undefined) return replication;
  const wanted = new Map<string, Parameters<PeerConnector['connect']>[0]>();
  const connected = new Set<string>();
  const isLetIn = (site: string): boolean =>
    !pool.roster.isClosed || pool.roster.rootsOf(site).length > 0;
  const check = (site: string): void => {
    const peer = wanted.get(site);
    if (peer !== undefined && isLetIn(site)) {
      connected.add(site);
      replication.connect(peer);
    } else if (connected.delete(site)) {
      // Treated as if it had left: nobody waits for it.
      replication.disconnect(site, true);
    }
  };
  pool.onChange(() => {
    for (const site of wanted.keys()) check(site);
  });
  return {
    connect(peer) {
      wanted.set(peer.cluster, peer);
      check(peer.cluster);
    },
    disconnect(site, left) {
      wanted.delete(site);
      if (connected.delete(site)) replication.disconnect(site, left);
    },
  };
}
