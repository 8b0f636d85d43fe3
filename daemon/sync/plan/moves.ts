// The moves that are known here. During one, an application may register at both of its registries, and consumers must
// get it once: this decides which of the two instances gets no copy.

import { isDeepStrictEqual } from 'node:util';
import { isBetween, type Move, type Provider } from '../../model/move.ts';
import { because, type Reason } from '../../model/reason.ts';
import type { Instance, Service } from '../../model/service.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import type { RegistryDriver, RegistryCondition } from '../../registry/driver.ts';
import { mayHaveLostData } from '../local/condition.ts';
import { KeysByName } from '../local/keys-by-name.ts';
import type { LocalView } from '../local/local-view.ts';
import { originalOf } from '../peers/peer-records.ts';
import type { PeerRegistry } from '../peers/peer-registry.ts';
import { endpointKeys } from '../rules/copy.ts';
import { isConfirmed, type DesiredInstance, type Contribution } from './desired.ts';
import type { HostNames } from './host-names.ts';
import { lookupName, namingOf, type Naming } from './lookup-names.ts';
import { providerOf, matchTwins } from './twins.ts';

type Driver = Pick<RegistryDriver, 'kind' | 'builtIn'>;
type Candidate = Provider & { readonly wanted: DesiredInstance };

/** The part of `SyncState` that moves depend on. */
interface MovesInput {
  readonly cluster: string;
  readonly condition: RegistryCondition;
  readonly hostNames: HostNames;
  readonly view: LocalView;
  readonly peers: PeerRegistry;
  readonly desired: { contributions(keyText: string): Iterable<Contribution> };
}

const nothing: ReadonlyMap<string, Reason> = new Map();
/** These registries identify an instance by its id alone, so a copy leaves a native with the same address untouched. */
const kindsWithIds: ReadonlySet<string> = new Set(['eureka', 'consul']);

export class Moves {
  /** The move in the settings of this site, even if it is over. */
  own: Move | undefined;
  /** Whether this site or another one names a move, even one that is over. */
  isAnyKnown = false;
  readonly #state: MovesInput;
  readonly #driver: Driver;
  readonly #naming: Naming;
  #active: readonly Move[] = [];
  /** By `lookupName`. Empty unless a move is under way. */
  readonly #keys = new KeysByName();

  constructor(state: MovesInput, driver: Driver) {
    this.#state = state;
    this.#driver = driver;
    this.#naming = namingOf(driver.kind);
  }

  /** The moves that are under way. The one that this site has recorded comes first. */
  get active(): readonly Move[] {
    return this.#active;
  }

  /** Reads the moves again. Returns true if they have changed: then all services must be planned again. */
  refresh(): boolean {
    const told = this.own === undefined ? [] : [{ move: this.own, isFresh: true }];
    for (const { cluster, closed, health, streamState } of this.#state.peers.all.values()) {
      const { move } = health;
      // A site speaks only for a move that it is part of.
      if (move === undefined || ![move.from, move.to].includes(cluster)) continue;
      if (closed !== 'retired') told.push({ move, isFresh: streamState === 'connected' });
    }
    this.isAnyKnown = told.length > 0;
    const active: Move[] = [];
    for (const { move, isFresh } of told) {
      const isSame = (other: Move): boolean => isBetween(other, move.from, move.to);
      // A site that has gone could not tell that its move is over.
      const isOutdated =
        !isFresh && told.some((other) => other.move.retired !== undefined && isSame(other.move));
      if (move.retired === undefined && !isOutdated && !active.some(isSame)) active.push(move);
    }
    if (isDeepStrictEqual(active, this.#active)) return false;
    this.#active = active;
    this.#keys.clear();
    return true;
  }

  /** Notes that a service has changed. Returns the services whose plans depend on it, which may include itself. */
  noteChange(keyText: string): Iterable<string> {
    if (this.#active.length === 0) return [];
    const before = this.#keys.nameOf(keyText);
    const name = this.#nameOf(keyText);
    if (name === before) return this.#keys.keysOf(name);
    this.#keys.set(keyText, name);
    return [...this.#keys.keysOf(before), ...this.#keys.keysOf(name)];
  }

  /** Whether natives of this site may be gone already, although the view keeps them until that is proven. */
  get hasLostNatives(): boolean {
    return (
      this.partnersOf(this.#state.cluster).length > 0 && mayHaveLostData(this.#state.condition)
    );
  }

  /**
   * Whether the registry no longer lists a native. If many applications leave the old registry together, the proof takes
   * a whole lease, and their copies must not wait for it.
   */
  isLost({ domain, project }: Service, { serviceId, instanceId }: Instance): boolean {
    if (this.#active.length === 0 || !this.hasLostNatives) return false;
    return (
      this.#driver.builtIn?.lastListedMs({ domain, project, serviceId, instanceId }) !== undefined
    );
  }

  /** Returns the natives that are not up, and beside which the copy of a twin that is up may be written. */
  withStandIn(
    natives: Iterable<Instance>,
    wanted: readonly DesiredInstance[],
  ): readonly Instance[] {
    if (this.#active.length === 0 || !kindsWithIds.has(this.#driver.kind)) return [];
    const down = [...natives]
      .map((native) => ({ ...providerOf(native), native }))
      .filter(({ isUp }) => !isUp);
    if (down.length === 0) return [];
    const partners = this.partnersOf(this.#state.cluster);
    const living = wanted
      .filter((each) => partners.includes(siteOf(each)) && !each.quarantined)
      .map(candidateOf)
      .filter(({ isUp }) => isUp);
    return Array.from(this.#match(down, living).keys(), ({ native }) => native);
  }

  /**
   * Returns those of `wanted` that consumers get through their twin, by the id of the copy. `wantedIn` returns the copies
   * that are offered for another key of the same service.
   */
  twinsIn(
    keyText: string,
    wanted: readonly DesiredInstance[],
    wantedIn: (keyText: string) => readonly DesiredInstance[],
  ): ReadonlyMap<string, Reason> {
    if (this.#active.length === 0 || wanted.length === 0) return nothing;
    const { cluster: here } = this.#state;
    const keys = new Set(this.#keys.keysOf(this.#keys.nameOf(keyText))).add(keyText);
    const lost = new Map<string, Reason>();
    for (const [site, ofSite] of Map.groupBy(wanted, siteOf)) {
      for (const partner of this.partnersOf(site)) {
        const losers =
          partner === here
            ? this.#twinsOfNatives(ofSite, keys)
            : this.#weakerTwins(
                ofSite,
                [...keys]
                  .flatMap((key) => (key === keyText ? wanted : wantedIn(key)))
                  .filter((each) => siteOf(each) === partner),
              );
        const reason = because('registered-twice', { cluster: partner });
        for (const { wanted: loser } of losers) lost.set(loser.copyId, reason);
      }
    }
    return lost;
  }

  #twinsOfNatives(wanted: readonly DesiredInstance[], keys: Iterable<string>): Iterable<Candidate> {
    const natives: Provider[] = [];
    for (const key of keys) {
      const local = this.#state.view.byKey(key);
      if (local === undefined) continue;
      for (const native of local.natives.values()) {
        if (!this.isLost(local.service, native)) natives.push(providerOf(native));
      }
    }
    if (natives.length === 0) return [];
    const mayStandIn = ({ isUp, wanted: copy }: Candidate): boolean =>
      isUp && !copy.quarantined && kindsWithIds.has(this.#driver.kind);
    return [...this.#match(wanted.map(candidateOf), natives)]
      .filter(([one, twins]) => !mayStandIn(one) || twins.some(({ isUp }) => isUp))
      .map(([one]) => one);
  }

  /** At a third site, both twins are copies. */
  #weakerTwins(
    wanted: readonly DesiredInstance[],
    others: readonly DesiredInstance[],
  ): Iterable<Candidate> {
    if (others.length === 0) return [];
    return [...this.#match(wanted.map(candidateOf), others.map(candidateOf))]
      .filter(([one, twins]) => twins.some((twin) => this.#beats(twin, one)))
      .map(([one]) => one);
  }

  /** The first of these that differs decides. Both twins are planned separately, so the order must be total. */
  #beats(one: Candidate, other: Candidate): boolean {
    const { view, peers } = this.#state;
    const ranksOf = ({ wanted, isUp }: Candidate): readonly boolean[] => {
      const { keyText, service, peer } = wanted.contribution;
      const isPresent = view.byKey(keyText)?.copies.has(wanted.copyId) === true;
      return [
        isPresent || !peers.isPaused(peer.cluster),
        isConfirmed(wanted),
        isUp && !wanted.quarantined,
        // Consumers may ask for the version, which only one of the registries knows.
        service.version !== defaultKey.version,
        isPresent,
      ];
    };
    const [ours, theirs] = [ranksOf(one), ranksOf(other)];
    const at = ours.findIndex((rank, index) => rank !== theirs[index]);
    return at === -1 ? siteOf(one.wanted) < siteOf(other.wanted) : ours[at] === true;
  }

  #match<One extends Provider, Other extends Provider>(
    some: readonly One[],
    others: readonly Other[],
  ): ReadonlyMap<One, readonly Other[]> {
    const { hostNames } = this.#state;
    return matchTwins(
      some.map((one) => hostNames.complete(one)),
      others.map((other) => hostNames.complete(other)),
    );
  }

  /** Returns the sites with which a site is in a move. */
  partnersOf(site: string): readonly string[] {
    return this.#active.flatMap(({ from, to }) =>
      from === site ? [to] : to === site ? [from] : [],
    );
  }

  #nameOf(keyText: string): string | undefined {
    const [contribution] = this.#state.desired.contributions(keyText);
    const service = contribution?.service ?? this.#state.view.byKey(keyText)?.service;
    return service && lookupName(service, this.#naming);
  }
}

function siteOf({ contribution }: DesiredInstance): string {
  return contribution.peer.cluster;
}

function candidateOf(wanted: DesiredInstance): Candidate {
  const rewritten = wanted.route === undefined ? endpointKeys(wanted) : [];
  return { ...providerOf(originalOf(wanted.source), rewritten), wanted };
}
