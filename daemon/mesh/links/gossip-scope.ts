// Decides with whom this member gossips. One that dials out keeps to its own site: the others could not dial it, would
// declare it failed again and again, and their probes would be most of its traffic.

import { isDeepStrictEqual } from 'node:util';
import { readAddress } from '../../support/address.ts';
import type { BlockingPool, PoolMember } from '../gossip/pool.ts';
import { readTags } from '../directory/tags.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';
import type { Network } from './network.ts';

export interface GossipScopeOptions {
  readonly closedPool: Pick<ClosedPool, 'site' | 'neighbours' | 'roster' | 'expulsion'>;
  readonly gossip: Pick<BlockingPool, 'node' | 'members' | 'join' | 'block'>;
  readonly network: Pick<Network, 'self' | 'routes'>;
}

export class GossipScope {
  /** Addresses at which a syncer without links has answered. */
  readonly older = new Set<string>();
  /** Whether a member has said that it can dial us, or none can be asked. */
  isDecided = false;
  readonly #options: GossipScopeOptions;
  #blocked: readonly string[] = [];

  constructor(options: GossipScopeOptions) {
    this.#options = options;
  }

  /** Joins those that we should hear and do not. That works even after a month, when the key has changed: we have the new one. */
  async join(): Promise<void> {
    const { closedPool, gossip } = this.#options;
    const { site, neighbours, expulsion } = closedPool;
    if (expulsion !== undefined) return;
    const alive = othersOf(gossip).filter(({ status }) => status === 'alive');
    const seeksOthers = alive.every((member) => isOf(site, member)) && this.#scope() === 'pool';
    const addresses = neighbours
      .filter((one) => (one.site === site ? alive.length === 0 : seeksOthers))
      .map((one) => one.gossip);
    if (addresses.length > 0) await gossip.join(addresses).catch(() => undefined);
  }

  /** While we keep to our site, makes gossip ignore the hosts that it knows from the time when we could be dialled. */
  blockOthers(): void {
    const blocked = this.#scope() === 'site' ? this.#foreignHosts() : [];
    if (isDeepStrictEqual(blocked, this.#blocked)) return;
    this.#blocked = blocked;
    // A worker that is restarted just now begins with this list.
    this.#options.gossip.block(blocked).catch(() => undefined);
  }

  #scope(): 'pool' | 'site' | 'undecided' {
    const { site, neighbours, roster } = this.#options.closedPool;
    const { self, routes } = this.#options.network;
    const members = [self, ...[...routes.best.values()].map(({ member }) => member)];
    const hasOlder =
      members.some(({ seesOlder }) => seesOlder) ||
      neighbours.some(({ rpc }) => this.older.has(rpc));
    if (!roster.isClosed || hasOlder) return 'pool';
    // Gossip would spread a replica's false suspicions through another replica that takes part.
    if (members.every((member) => member.site !== site || member.dialsOut)) return 'site';
    return self.dialsOut || !this.isDecided ? 'undecided' : 'pool';
  }

  #foreignHosts(): readonly string[] {
    const { site, neighbours } = this.#options.closedPool;
    const others = othersOf(this.#options.gossip);
    const own = new Set([
      ...others.filter((member) => isOf(site, member)).map(({ address }) => address),
      ...neighbours
        .filter((one) => one.site === site)
        .map(({ gossip }) => readAddress(gossip).host),
    ]);
    return [...new Set(others.map(({ address }) => address))]
      .filter((host) => !own.has(host))
      .sort();
  }
}

/** Whether gossip has a syncer that would not learn of a member that stays out of it. */
export function seesOlderSyncer(gossip: GossipScopeOptions['gossip']): boolean {
  return othersOf(gossip).some((one) => one.status !== 'left' && readTags(one)?.hasLinks !== true);
}

function othersOf(gossip: GossipScopeOptions['gossip']): readonly PoolMember[] {
  return gossip.members().filter(({ name }) => name !== gossip.node);
}

function isOf(site: string, member: PoolMember): boolean {
  return readTags(member)?.cluster === site;
}
