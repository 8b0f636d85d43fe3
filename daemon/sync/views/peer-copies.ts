// The peers that views show, and their copies. Until the copies of a renamed site are replaced, they have its former
// name in their stamps, and count under the present one.

import type { LocalService } from '../local/local-view.ts';
import type { PeerState } from '../peers/peer-state.ts';
import { sumOf, type PlanCounts } from '../plan/plan-counts.ts';
import type { Plans } from '../plan/plans.ts';
import type { SyncState } from '../plan/state.ts';

/** Leaves out former names, and retired sites whose copies are gone. */
export function shownPeers({ peers, view }: SyncState): readonly PeerState[] {
  return [...peers.all.values()].filter(
    (peer) =>
      !peers.renames.has(peer.cluster) &&
      (!peers.isRetired(peer) || view.copiesOf(peer.cluster) > 0),
  );
}

/** Aliases count only at a closed site: whoever retires it waits for them, too. */
export function countCopies({ peers, view }: SyncState, { cluster, isClosed }: PeerState): number {
  return peers
    .namesOf(cluster)
    .reduce((sum, name) => sum + view.copiesOf(name) - (isClosed ? 0 : view.aliasesOf(name)), 0);
}

/** Parked copies count too. */
export function servicesWithCopiesOf(state: SyncState, site: string): LocalService[] {
  const names = state.peers.namesOf(site);
  const keys = new Set(names.flatMap((name) => [...state.view.keysWithCopiesOf(name)]));
  for (const { copy, local, withheld } of state.lost.all()) {
    if (withheld !== undefined && names.includes(copy.stamp.originCluster)) keys.add(local.keyText);
  }
  return [...keys].flatMap((keyText) => state.withParked(keyText) ?? []);
}

export function planCountsOf(
  { state, plans }: { readonly state: SyncState; readonly plans: Plans },
  site: string,
): PlanCounts {
  return sumOf(state.peers.namesOf(site).flatMap((name) => plans.counts.get(name) ?? []));
}
