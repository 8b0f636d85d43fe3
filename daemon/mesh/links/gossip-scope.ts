// Decides with whom this member gossips. One that dials out keeps to its own site: the others could not dial it, would
// declare it failed again and again, and their probes would be most of its traffic.

import { readAddress } from '../../support/address.ts';
import type { PoolMember } from '../gossip/pool.ts';
import { readTags } from '../membership/tags.ts';
import type { Neighbour } from '../trust/pool-file.ts';

export interface GossipSituation {
  readonly site: string;
  /** The other members that gossip knows. */
  readonly gossiped: readonly PoolMember[];
  readonly neighbours: readonly Neighbour[];
  /** `undecided` until a member has said whether it can dial us. */
  readonly scope: 'pool' | 'site' | 'undecided';
}

/** Returns the gossip addresses to join. That works even after a month, when the key has changed: we have the new one. */
export function addressesToJoin({
  site,
  gossiped,
  neighbours,
  scope,
}: GossipSituation): readonly string[] {
  const alive = gossiped.filter(({ status }) => status === 'alive');
  const hearsOthers = alive.some((member) => !isOf(site, member));
  return neighbours
    .filter((one) => (one.site === site ? alive.length === 0 : scope === 'pool' && !hearsOthers))
    .map(({ gossip }) => gossip);
}

/** Returns the hosts that gossip must ignore, which it knows from the time when this member could be dialled. */
export function hostsToBlock({
  site,
  gossiped,
  neighbours,
  scope,
}: GossipSituation): readonly string[] {
  if (scope !== 'site') return [];
  const own = new Set([
    ...gossiped.filter((member) => isOf(site, member)).map(({ address }) => address),
    ...neighbours.filter((one) => one.site === site).map(({ gossip }) => readAddress(gossip).host),
  ]);
  return [...new Set(gossiped.map(({ address }) => address))]
    .filter((host) => !own.has(host))
    .sort();
}

/** Whether gossip has a syncer that would not learn of a member that stays out of it. */
export function hasOlderSyncer(gossiped: readonly PoolMember[]): boolean {
  return gossiped.some((member) => member.status !== 'left' && readTags(member)?.hasLinks !== true);
}

function isOf(site: string, member: PoolMember): boolean {
  return readTags(member)?.cluster === site;
}
