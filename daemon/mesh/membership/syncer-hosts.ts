// The hosts of each site's syncers. They are needed for every endpoint that might be tried (sync/rules/address-scope.ts), so they
// are looked up in an index, and not among hundreds of members.

import type { GossipPool } from '../gossip/pool.ts';
import { readTags } from './tags.ts';

/** Returns a function that finds the hosts of a cluster: those in the pool, and those that the settings name. */
export function createSyncerHosts(
  pool: Pick<GossipPool, 'members' | 'onEvent'>,
  named: readonly { readonly cluster: string; readonly address: { readonly host: string } }[],
): (cluster: string) => readonly string[] {
  let index: ReadonlyMap<string | undefined, readonly { readonly host: string }[]> | undefined;
  pool.onEvent(() => (index = undefined));
  const all = () => [
    ...pool.members().map((one) => ({ cluster: readTags(one)?.cluster, host: one.address })),
    ...named.map(({ cluster, address: { host } }) => ({ cluster, host })),
  ];
  return (cluster) => {
    index ??= Map.groupBy(all(), (each) => each.cluster);
    return (index.get(cluster) ?? []).map(({ host }) => host);
  };
}
