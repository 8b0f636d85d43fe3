// Where the syncers of the other sites are, and which of their addresses are worth keeping.

import { privateNetworkOf } from '../../model/network.ts';
import type { ContentOf } from '../../store/data-dir/json.ts';
import { hostPort, isLoopback, readAddress } from '../../support/address.ts';
import type { Neighbour } from '../trust/pool-file.ts';
import type { Roster } from '../trust/roster.ts';
import { rpcAddressOf } from './tags.ts';
import type { Syncer } from './types.ts';

export type SyncerAddress = ContentOf<'sites.json'>['sites'][number][1][number];
export type SiteAddresses = ReadonlyMap<string, readonly SyncerAddress[]>;
export type OwnHosts = ContentOf<'sites.json'>['own'];

interface Sighting {
  /** The members that can be dialled, at their present addresses. */
  readonly neighbours: readonly Neighbour[];
  /** Sites that dial out. */
  readonly edges: readonly string[];
  readonly expelled: readonly string[];
  readonly own: Neighbour | undefined;
  /** Whether we do. */
  readonly dialsOut?: boolean;
  readonly lastDialled?: readonly string[];
}

/** Returns the list to store. A site that is away keeps its addresses, and every site the one that has worked. */
export function updatedNeighbours(
  stored: readonly Neighbour[],
  { neighbours, edges, expelled, own, dialsOut, lastDialled = [] }: Sighting,
): readonly Neighbour[] {
  const seen = new Set([...neighbours.map(({ site }) => site), ...edges]);
  // Until another address is known, that of an expelled site may be an edge's only way back into the pool.
  const hasOther =
    dialsOut !== true ||
    [...neighbours, ...stored].some(({ site }) => site !== own?.site && !expelled.includes(site));
  // A replica that restarts has left for a moment, and may be the only one that an edge can reach.
  const isWayIn = (rpc: string): boolean =>
    dialsOut === true && lastDialled.includes(rpc) && !neighbours.some((one) => one.rpc === rpc);
  const kept = stored.filter(
    ({ site, rpc, isReached }) =>
      !(hasOther && expelled.includes(site)) &&
      rpc !== own?.rpc &&
      (isReached === true || !seen.has(site) || isWayIn(rpc)),
  );
  return [...neighbours, ...kept];
}

/** Returns the list with the present names of renamed sites. A former name counts as expelled, and would not be dialled. */
export function withPresentNames(
  stored: readonly Neighbour[],
  roster: Pick<Roster, 'renames' | 'isFormerName'>,
): readonly Neighbour[] {
  const renames = roster.renames.filter(({ former }) => roster.isFormerName(former));
  return stored.map((one) => ({
    ...one,
    site: renames.find(({ former }) => former === one.site)?.present ?? one.site,
  }));
}

/** Returns our hosts, now that we announce `host`. Loopback only stands in while there is no network. */
export function withOwnHost(own: OwnHosts, host: string | undefined): OwnHosts {
  if (host === undefined || isLoopback(host) || host === own?.host) return own;
  return { host, ...(own && { formerHost: own.host }) };
}

/** If we have got the host of `address`, its owner may have got ours. Returns where it would be then. */
export function afterSwap(address: string, own: OwnHosts): string {
  const { host, port } = readAddress(address);
  if (own?.formerHost === undefined || host !== own.host) return address;
  return hostPort(own.formerHost, Number(port));
}

/** Adds to `list` where those of `missing` would be that have swapped their address with us. */
export function withSwapped(
  list: readonly Neighbour[],
  missing: readonly Neighbour[],
  own: OwnHosts,
): readonly Neighbour[] {
  const all = [...list];
  for (const { site, gossip, rpc: before } of missing) {
    const rpc = afterSwap(before, own);
    const isNew = rpc !== before && !all.some((one) => one.site === site && one.rpc === rpc);
    if (isNew) all.push({ site, gossip: afterSwap(gossip, own), rpc });
  }
  return all;
}

/** Returns the list with an address that has worked, in place of the last such address of its site. */
export function withReached(
  stored: readonly Neighbour[],
  reached: Neighbour,
): readonly Neighbour[] {
  const isSame = ({ site, rpc }: Neighbour): boolean =>
    site === reached.site && rpc === reached.rpc;
  const others = stored.filter(
    (one) => !isSame(one) && !(one.site === reached.site && one.isReached === true),
  );
  // The gossip address from an invitation is better than the announced one.
  return [...others, { ...(stored.find(isSame) ?? reached), isReached: true }];
}

/** Returns where a syncer of `ownSite` dials another one. */
export function asNeighbour(syncer: Syncer, ownSite: string): Neighbour {
  const { address, port, info } = syncer;
  // The replicas of a site may share one advertised address.
  const rpc =
    info.cluster === ownSite ? hostPort(address, info.rpcPort) : rpcAddressOf(syncer, info);
  return { site: info.cluster, gossip: hostPort(address, port), rpc };
}

/** Returns the addresses of a site. Syncers that have left count only if it has no others. */
export function listAddresses(syncers: readonly Syncer[], weDialOut: boolean): SyncerAddress[] {
  const all = syncers.filter(({ info }) => info.claim !== 'duplicate');
  const present = all.filter(({ status }) => status !== 'left');
  const isRunning = present.some(({ status }) => status === 'alive');
  // A Go syncer that was replaced stays in the list as a failed member.
  const isCurrent = ({ status, info }: Syncer): boolean =>
    info.api > 0 || status === 'alive' || !isRunning;
  return (present.length > 0 ? present : all)
    .filter(isCurrent)
    .map(({ name, address, port, info }) => ({
      node: name,
      gossip: hostPort(address, port),
      rpc: rpcAddressOf({ address }, info),
      tls: info.tls,
      ...(info.api === 0 && { isGoSyncer: true }),
      ...(weDialOut && { dialsOut: 'here' }),
      ...(info.dialsOut === true && { dialsOut: 'there' }),
    }));
}

/**
 * Returns the hosts of each site. It leaves out the private address of a site that dials out, and of any other site if we dial
 * out from the same private network: that may well lead to a machine of our own.
 */
export function routableHosts(
  syncers: readonly Syncer[],
  ownNode: string,
  named: readonly { readonly cluster: string; readonly address: { readonly host: string } }[],
): ReadonlyMap<string, readonly string[]> {
  const own = syncers.find(({ name }) => name === ownNode);
  const ownNetwork = own?.info.dialsOut === true ? privateNetworkOf(own.address) : undefined;
  const hosts = new Map<string, readonly string[]>();
  const add = (site: string, host: string): unknown =>
    hosts.set(site, [...(hosts.get(site) ?? []), host]);
  for (const { address, info } of syncers) {
    const network = privateNetworkOf(address);
    const isRoutable = network === undefined || (info.dialsOut !== true && network !== ownNetwork);
    if (isRoutable || info.cluster === own?.info.cluster) add(info.cluster, address);
  }
  for (const { cluster, address } of named) add(cluster, address.host);
  return hosts;
}
