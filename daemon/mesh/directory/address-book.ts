// Stores where the directory has last seen the other sites: in `pool.json`, for finding a closed pool after a start, and
// in `sites.json`, for `syncer doctor`. Their predecessors are in there too, because rules need them while a site is away.

import { isDeepStrictEqual } from 'node:util';
import type { Successions } from '../../model/succession.ts';
import { readJson, writeJson } from '../../store/data-dir/json.ts';
import { readAddress } from '../../support/address.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import { compareStrings } from '../../support/compare-strings.ts';
import type { Logger } from '../../support/logger.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';
import {
  afterSwap,
  asNeighbour,
  listAddresses,
  updatedNeighbours,
  withOwnHost,
  withPresentNames,
  withSwapped,
  type OwnHosts,
  type SiteAddresses,
} from './addresses.ts';
import type { Directory } from './directory.ts';
import type { Syncer } from './types.ts';

export interface AddressBookOptions {
  readonly directory: Directory;
  readonly closedPool: ClosedPool | undefined;
  readonly dataDir: string;
  /** Returns the sites that the engine follows, and those that an operator has retired. */
  followed(): {
    readonly peers: readonly { readonly cluster: string }[];
    readonly retired?: readonly string[] | undefined;
  };
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Changes of the pool come in bursts, and are stored together. */
const storeAfterMs = 2_000;

export function storedAddresses(dataDir: string): SiteAddresses {
  return new Map(readJson(dataDir, 'sites.json')?.sites);
}

export function storedSuccessions(dataDir: string): Successions {
  return new Map(readJson(dataDir, 'sites.json')?.successions);
}

export class AddressBook {
  readonly #options: AddressBookOptions;
  readonly #stops: readonly (() => void)[];
  #stored: SiteAddresses;
  #storedSuccessions: Successions;
  #storedHosts: OwnHosts;
  #isWritten: boolean;
  #timer: Timer | undefined;

  constructor(options: AddressBookOptions) {
    const { directory, dataDir, clock } = options;
    this.#options = options;
    this.#stored = storedAddresses(dataDir);
    this.#storedSuccessions = storedSuccessions(dataDir);
    const file = readJson(dataDir, 'sites.json');
    this.#storedHosts = file?.own;
    this.#isWritten = file === undefined || file.areAdmitted === true;
    const storeSoon = (): void =>
      void (this.#timer ??= clock.after(storeAfterMs, () => this.#store()));
    this.#stops = [
      directory.onEvent(storeSoon),
      directory.onAdmissions(storeSoon),
      directory.successors.onChange(storeSoon),
    ];
    this.#storeNeighbours();
    storeSoon();
  }

  /** Returns the present or last known addresses of each site that still matters. */
  current(): SiteAddresses {
    const { directory } = this.#options;
    const { peers, retired = [] } = this.#options.followed();
    const sites = directory.sites();
    const weDialOut = directory.routes().dialsOut === true;
    const listed = [...sites.values()].flatMap(({ name, admission, syncers }) =>
      admission.state === 'admitted' || listAddresses(syncers, weDialOut).length > 0 ? name : [],
    );
    // After a restart, gossip lists only those that answer, and the engine only those with copies.
    const inPool = (listed.length > 0 ? listed : [...this.#stored.keys()]).filter(
      (name) => directory.admits(name) && !directory.workstations().has(name),
    );
    const isClosed = (name: string): boolean =>
      name === directory.site ||
      retired.includes(name) ||
      sites.get(name)?.admission.state === 'expelled';
    const names = [...new Set([...inPool, ...peers.map(({ cluster }) => cluster)])];
    return new Map(
      names
        .filter((name) => !isClosed(name))
        .sort(compareStrings)
        .map((name) => {
          const present = listAddresses(sites.get(name)?.syncers ?? [], weDialOut);
          return [name, present.length > 0 ? present : (this.#stored.get(name) ?? [])];
        }),
    );
  }

  /** Returns where else to look for an open pool, if this machine has got one of its `joinAddresses`. */
  insteadOf(joinAddresses: readonly string[]): readonly string[] {
    const own = this.#ownHosts();
    if (this.#options.closedPool !== undefined || own?.formerHost === undefined) return [];
    if (!joinAddresses.some((address) => readAddress(address).host === own.host)) return [];
    const known = [...this.#stored.values()].flat().flatMap(({ gossip }) => gossip ?? []);
    return known.map((address) => afterSwap(address, own));
  }

  /** Must be called before gossip leaves, which then forgets its members. */
  stop(): void {
    for (const stop of this.#stops) stop();
    this.#timer?.cancel();
    this.#store();
  }

  #ownHosts(): OwnHosts {
    const { members, node } = this.#options.directory;
    return withOwnHost(this.#storedHosts, members().find(({ name }) => name === node)?.address);
  }

  #store(): void {
    const { directory, dataDir, logger } = this.#options;
    this.#timer = undefined;
    this.#storeNeighbours();
    const now = this.current();
    const successions = new Map(directory.successors.all);
    const own = this.#ownHosts();
    const before = [this.#stored, this.#storedSuccessions, this.#storedHosts];
    if (this.#isWritten && isDeepStrictEqual([now, successions, own], before)) return;
    this.#isWritten = true;
    this.#storedHosts = own;
    this.#stored = now;
    this.#storedSuccessions = successions;
    try {
      writeJson(dataDir, 'sites.json', {
        sites: [...now].map(([name, all]) => [name, [...all]]),
        ...(successions.size > 0 && { successions: [...successions] }),
        areAdmitted: true,
        own,
      });
    } catch (error) {
      logger.debug({ error: String(error) }, 'the addresses of the other sites were not stored');
    }
  }

  /** The private addresses of sites that dial out are not stored: a start would wait for them. */
  #storeNeighbours(): void {
    const { directory, closedPool } = this.#options;
    if (closedPool === undefined) return;
    const { site, node } = directory;
    const kindOf = ({ name, status, info }: Syncer) => {
      if (name === node) return 'self';
      if (status === 'left') return 'left';
      return info.dialsOut === true && info.cluster !== site ? 'edges' : 'dialled';
    };
    const { self = [], edges = [], dialled = [] } = Object.groupBy(directory.syncers(), kindOf);
    const [own] = self.map((syncer) => asNeighbour(syncer, site));
    if (own !== undefined) closedPool.locate(own);
    const stored = withPresentNames(closedPool.neighbours, closedPool.roster);
    const updated = updatedNeighbours(stored, {
      neighbours: dialled.map((syncer) => asNeighbour(syncer, site)),
      edges: edges.map(({ info }) => info.cluster),
      expelled: closedPool.roster.expelledSites,
      own,
      dialsOut: closedPool.dialsOut,
      lastDialled: directory.lastDialled,
    });
    const alive = [...edges, ...dialled].filter(({ status }) => status === 'alive');
    const missing = stored.filter(
      (one) => directory.admits(one.site) && !alive.some(({ info }) => info.cluster === one.site),
    );
    closedPool.neighbours = withSwapped(updated, missing, this.#ownHosts());
  }
}
