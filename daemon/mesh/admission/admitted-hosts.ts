// Decides which addresses may take part in an open pool, so that it is never more open than its registries.

import { isIP } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { Emitter } from '../../../proto/system/emitter.ts';
import { isPrivateAddress } from '../../model/network.ts';
import { overrideKeys, type OverrideStore } from '../../store/overrides.ts';
import { hostPort, readAddress } from '../../support/address.ts';
import { every, type Clock, type Timer } from '../../support/clock.ts';
import { expiringMap } from '../../support/expiring-map.ts';
import { isOwnAddress } from '../../support/host-addresses.ts';
import type { Logger } from '../../support/logger.ts';
import type { HostCheck } from '../transport/types.ts';
import { addressesOf, canonicalHost, type AdmissionSettings } from './settings.ts';

/** A syncer as gossip or its own Hello describes it. Only `host` is ever proven. */
export interface SeenSyncer {
  readonly site: string;
  readonly host: string;
}

export interface WaitingSite {
  readonly site: string;
  readonly hosts: readonly string[];
  /** Why it is not admitted by itself. */
  readonly why: 'public' | 'login' | 'balancer';
  /** Set if these are only addresses that it tells us to dial. It may be connected from another one. */
  readonly isOnlyAnnounced?: true;
}

export interface AdmittedHostsOptions extends AdmissionSettings {
  readonly site: string;
  /** False where certificates decide. */
  readonly isOpen: () => boolean;
  readonly overrides: OverrideStore;
  /** The state of the store at the start. */
  readonly saved: ReadonlyMap<string, string>;
  /** Sites whose addresses are admitted when gossip first shows them, until a date. */
  readonly expected?: { readonly sites: readonly string[]; readonly untilMs: number } | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Refusal extends SeenSyncer {
  readonly isAnnounced?: boolean;
}

const otherReplicas = 2;
const resolveEveryMs = 30_000;
/** While somebody waits, a typed name may have just got its address. */
const resolveSoonMs = 1_000;
/** A refused syncer calls again, or is dialled again, within 12 s. */
const refusals = { ttlMs: 30_000, max: 100 };
/** The replicas of an expected site show up in gossip one after the other. */
const arrivalMs = 10_000;

export class AdmittedHosts implements HostCheck {
  readonly #options: AdmittedHostsOptions;
  readonly #changes = new Emitter();
  /** Tells of changes of who is admitted, and of who waits. */
  readonly onChange = this.#changes.on;
  /** For when `isOpen` may have changed. */
  readonly review = (): void => this.#changes.emit();
  /** The site of each stored host. */
  readonly #stored = new Map<string, string>();
  /** The last known addresses of each typed, stored or advertised host. */
  readonly #addresses = new Map<string, readonly string[]>();
  readonly #refused;
  /** When each expected site was first seen, monotonic. */
  readonly #arrivedMs = new Map<string, number>();
  readonly #stops: (() => void)[] = [];
  #named: ReadonlySet<string> = new Set();
  #hasOwnAddress = false;
  #gossiped: readonly SeenSyncer[] = [];
  #ownHost: string | undefined;
  #soon: Timer | undefined;

  constructor(options: AdmittedHostsOptions) {
    this.#options = options;
    this.#refused = expiringMap<string, Refusal>(options.clock, refusals);
    for (const [key, site] of options.saved) this.#take(key, site);
    this.#update();
  }

  /** Resolves once the names are looked up. */
  start(): Promise<void> {
    const { clock, overrides } = this.#options;
    const timer = every(clock, resolveEveryMs, () => void this.#resolve());
    const stopListening = overrides.onChange((key, site) => {
      if (this.#take(key, site)) this.#update();
    });
    this.#stops.push(() => timer.cancel(), stopListening);
    return this.#resolve();
  }

  stop(): void {
    for (const stop of this.#stops) stop();
    this.#soon?.cancel();
  }

  get isOpen(): boolean {
    return this.#options.isOpen();
  }

  admits(given: string): boolean {
    if (!this.isOpen) return true;
    const host = canonicalHost(given);
    return this.#named.has(host) || (this.#guard === undefined && isPrivateAddress(host));
  }

  /** Whether another site may admit somebody whom this one would refuse. */
  get isSelective(): boolean {
    return this.isOpen && (this.#guard !== undefined || this.waiting().length > 0);
  }

  async admittedAddress(address: string, site: string): Promise<string> {
    const { host, port } = readAddress(address);
    if (this.admits(host)) return address;
    // The answer is dialled in place of the name, whose next answer might be another one.
    const found = await addressesOf(host);
    const admitted = found.find((one) => this.admits(one));
    if (admitted !== undefined) return hostPort(admitted, Number(port));
    for (const one of found) this.refused(site, one, true);
    throw new Error(`${host} is not admitted here`);
  }

  refused(site: string, given: string, isAnnounced = false): void {
    const host = canonicalHost(given);
    const key = `${isAnnounced} ${host} ${site}`;
    const isNew = !this.#refused.has(key);
    this.#refused.set(key, { site, host, isAnnounced });
    if (!isNew) return;
    this.#options.logger.warn({ site, host }, `a syncer at ${host} waits for "syncer accept"`);
    this.#resolveSoon();
    this.#changes.emit();
  }

  /** Takes the other running syncers of the pool, and our own address there. */
  see(syncers: readonly SeenSyncer[], ownHost: string | undefined): void {
    const before = this.waiting();
    this.#gossiped = syncers.map(({ site, host }) => ({ site, host: canonicalHost(host) }));
    this.#ownHost = ownHost && canonicalHost(ownHost);
    for (const one of this.#gossiped) {
      if (this.#isFirstReplica(one) || this.#isExpected(one)) this.admit([one]);
    }
    if (isDeepStrictEqual(before, this.waiting())) return;
    this.#resolveSoon();
    this.#changes.emit();
  }

  waiting(): readonly WaitingSite[] {
    const all: Refusal[] = [...this.#gossiped, ...this.#refused.values()];
    const bySite = Map.groupBy(
      all.filter(({ host }) => !this.admits(host)),
      ({ site }) => site,
    );
    return [...bySite].map(([site, syncers]) => {
      const hosts = [...new Set(syncers.map(({ host }) => host))].sort();
      return {
        site,
        hosts,
        why: hosts.every(isPrivateAddress) ? (this.#guard ?? 'public') : 'public',
        ...(syncers.every(({ isAnnounced }) => isAnnounced) && { isOnlyAnnounced: true }),
      };
    });
  }

  /** Returns what `syncer accept` would admit: the waiting syncers of a site, or an address that is not admitted yet. */
  meantBy(word: string): readonly SeenSyncer[] {
    const all = this.waiting().flatMap(({ site, hosts }) => hosts.map((host) => ({ site, host })));
    if (isIP(word) === 0) return all.filter(({ site }) => site === word);
    const host = canonicalHost(word);
    return this.admits(host) ? [] : [all.find((one) => one.host === host) ?? { site: '', host }];
  }

  /** Admits these hosts until their site is retired. */
  admit(syncers: readonly SeenSyncer[]): void {
    const added = syncers.filter(({ host }) => !this.#stored.has(canonicalHost(host)));
    for (const { site, host } of added) {
      this.#stored.set(canonicalHost(host), site);
      this.#options.overrides.putState(overrideKeys.admitted + canonicalHost(host), site);
    }
    if (added.length > 0) this.#update();
  }

  /** Ends the admission of a retired site's hosts, which may be given to somebody else. Those in use stay. */
  forget(site: string): void {
    for (const [host, of] of this.#stored) {
      if (of !== site || this.#gossiped.some((one) => one.host === host)) continue;
      this.#stored.delete(host);
      this.#options.overrides.deleteState(overrideKeys.admitted + host);
    }
    this.#update();
  }

  /** Stores the admission of those who take part now. The successor of a move may have a registry with a login. */
  keepPresent(): void {
    const { site } = this.#options;
    const own = this.#ownHost === undefined ? [] : [{ site, host: this.#ownHost }];
    if (this.isOpen)
      this.admit([...own, ...this.#gossiped.filter(({ host }) => this.admits(host))]);
  }

  /** Why a private address is not enough. Behind a load balancer, strangers have one too. */
  get #guard(): 'login' | 'balancer' | undefined {
    if (this.#options.needsLogin) return 'login';
    return this.#hasOwnAddress ? undefined : 'balancer';
  }

  #isFirstReplica({ site, host }: SeenSyncer): boolean {
    const { site: own, hasReplicas } = this.#options;
    if (!hasReplicas || site !== own || this.#guard === undefined) return false;
    const known = [...this.#stored].filter(([at, of]) => of === own && at !== this.#ownHost);
    return known.length < otherReplicas && (isPrivateAddress(host) || this.admits(host));
  }

  #isExpected({ site }: SeenSyncer): boolean {
    const { expected, clock } = this.#options;
    if (expected?.sites.includes(site) !== true || clock.nowMs() > expected.untilMs) return false;
    if (![...this.#stored.values()].includes(site)) this.#arrivedMs.set(site, clock.monotonicMs());
    return clock.monotonicMs() - (this.#arrivedMs.get(site) ?? -Infinity) < arrivalMs;
  }

  #take(key: string, site: string | undefined): boolean {
    if (!key.startsWith(overrideKeys.admitted)) return false;
    const host = key.slice(overrideKeys.admitted.length);
    if (site === undefined) this.#stored.delete(host);
    else this.#stored.set(host, site);
    return true;
  }

  #resolveSoon(): void {
    this.#soon ??= this.#options.clock.after(resolveSoonMs, () => {
      void this.#resolve().then(() => (this.#soon = undefined));
    });
  }

  /** A name keeps its last addresses while the DNS fails. */
  async #resolve(): Promise<void> {
    const { typed, advertised } = this.#options;
    const hosts = this.isOpen ? new Set([...typed, ...advertised, ...this.#stored.keys()]) : [];
    const resolve = async (host: string): Promise<void> => {
      this.#addresses.set(host, await addressesOf(host));
      this.#update();
    };
    await Promise.allSettled([...hosts].filter((host) => isIP(host) === 0).map(resolve));
    this.#update();
  }

  #update(): void {
    const { typed, advertised } = this.#options;
    const spellings = (host: string): readonly string[] => [
      canonicalHost(host),
      ...(this.#addresses.get(host) ?? []),
    ];
    const isOwn = (host: string): boolean => isIP(host) !== 0 && isOwnAddress(host);
    const foreign = advertised.map(spellings).filter((hosts) => !hosts.some(isOwn));
    // Our own load balancer may be among the join addresses, and strangers may seem to come from it.
    const named = new Set([...typed, ...this.#stored.keys()].flatMap(spellings));
    for (const host of foreign.flat()) if (!this.#stored.has(host)) named.delete(host);
    const isSame =
      this.#hasOwnAddress === (foreign.length === 0) && isDeepStrictEqual(named, this.#named);
    this.#named = named;
    this.#hasOwnAddress = foreign.length === 0;
    if (!isSame) this.#changes.emit();
  }
}
