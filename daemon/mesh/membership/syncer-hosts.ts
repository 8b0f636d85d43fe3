// The hosts of each site's syncers. They are needed for every endpoint that might be tried (sync/rules/address-scope.ts), so they
// are looked up in an index, and not among hundreds of members.

import { privateNetworkOf } from '../../model/network.ts';
import type { GossipPool } from '../gossip/pool.ts';
import { readTags } from '../directory/tags.ts';

/**
 * Returns a function that finds the hosts of a cluster: those in the pool, and those that the settings name. It leaves
 * out the private address of a site that dials out, and of any site if we dial out from the same private network. Such
 * an address may well lead to a machine of our own, whose answer proves nothing about that site.
 */
export function createSyncerHosts(
  pool: Pick<GossipPool, 'node' | 'members' | 'onEvent'>,
  named: readonly { readonly cluster: string; readonly address: { readonly host: string } }[],
): (cluster: string) => readonly string[] {
  let index: ReadonlyMap<string | undefined, readonly { readonly host: string }[]> | undefined;
  pool.onEvent(() => (index = undefined));
  const all = () => {
    const members = pool
      .members()
      .map((one) => ({ ...readTags(one), name: one.name, host: one.address }));
    const own = members.find(({ name }) => name === pool.node);
    const ownNetwork = own?.dialsOut === true ? privateNetworkOf(own.host) : undefined;
    const proven = members.filter(({ host, dialsOut }) => {
      const network = privateNetworkOf(host);
      return network === undefined || (dialsOut !== true && network !== ownNetwork);
    });
    return [...proven, ...named.map(({ cluster, address: { host } }) => ({ cluster, host }))];
  };
  return (cluster) => {
    index ??= Map.groupBy(all(), (each) => each.cluster);
    return (index.get(cluster) ?? []).map(({ host }) => host);
  };
}
