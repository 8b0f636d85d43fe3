// Remembers the services of the old registry during a move, and gives the rules their `MoveContext`. The first daemon notes
// its own services for its successor, also those that it does not export. A site that existed before notes what it receives.

import { isDeepStrictEqual } from 'node:util';
import { serviceKeyText, withoutVersion, type Service } from '../model/service.ts';
import type {
  FormerService,
  MoveContext,
  SiteIdentities,
  Successions,
} from '../model/succession.ts';
import { overrideKeys, type OverrideStore } from '../store/overrides.ts';
import type { Clock } from '../support/clock.ts';
import type { Exporter } from './export/exporter.ts';
import type { OfferingLog } from './export/offers.ts';
import { IndependentSuccessors } from './independent-successors.ts';
import type { LocalService } from './local/local-view.ts';
import type { PeerService } from './peers/peer-records.ts';
import type { PeerState } from './peers/peer-state.ts';
import type { DirtySet } from './plan/dirty-set.ts';
import type { SyncState } from './plan/state.ts';
import { asFormer, bareName } from './rules/former-names.ts';
import type { SiteKeys } from './site-keys.ts';

interface MoveMemoryDependencies {
  readonly siteKeys: SiteKeys;
  readonly state: SyncState;
  readonly overrides: OverrideStore;
  readonly exporter: Exporter;
  readonly log: OfferingLog;
  readonly dirty: DirtySet;
  readonly clock: Clock;
}

/** The services of an old registry, by `serviceKeyText`. This is the stored format. */
interface OldRegistry {
  kind: string;
  readonly services: Record<string, FormerService>;
}

export class MoveMemory {
  readonly #deps: MoveMemoryDependencies;
  /** By the key of the override. */
  readonly #registries = new Map<string, OldRegistry>();
  readonly #unsaved = new Set<string>();
  readonly #independent: IndependentSuccessors;
  #hasMoved: Readonly<Record<string, boolean>> = {};
  #successions: Successions = new Map();
  #context: MoveContext = { successions: new Map() };
  #isLoaded = false;

  constructor(deps: MoveMemoryDependencies) {
    this.#deps = deps;
    this.#independent = new IndependentSuccessors(deps.state, deps.overrides);
  }

  load(state: ReadonlyMap<string, string>): void {
    for (const [key, value] of state) this.#take(key, value);
    this.#independent.note(this.#ofOtherSites, 'stored');
    this.#isLoaded = true;
    this.#apply();
  }

  setSuccessions(successions: Successions, identities: SiteIdentities = new Map()): void {
    this.#deps.siteKeys.identities = identities;
    this.#successions = successions;
    if (this.#isLoaded) this.#independent.note(this.#ofOtherSites, 'heard');
    this.refresh();
  }

  overrideChanged(key: string, value: string | undefined): void {
    if (this.#take(key, value)) this.refresh();
  }

  /** Looks at all services again, because the moves have changed. */
  refresh(): void {
    if (!this.#isLoaded) return;
    const { view, peers } = this.#deps.state;
    const peer = peers.all.get(this.#movingFrom ?? '');
    if (peer !== undefined) for (const service of peer.services()) this.notePeer(peer, service);
    this.#apply();
    this.noteNatives(Array.from(view.services(), ({ keyText }) => keyText));
  }

  /** Takes effect with the next `save`. */
  notePeer(peer: PeerState, { record, instances }: PeerService): void {
    const { cluster, view, viewed } = this.#deps.state;
    if (peer.cluster !== this.#movingFrom || this.#succeeds(cluster, peer.cluster)) return;
    const kind = peer.health.registryNames?.kind;
    if (!viewed || kind === undefined || record === undefined || instances.size === 0) return;
    if (!this.#registries.has(overrideKeys.formerNames + cluster)) {
      // What this site has exported before the move has callers of its own.
      this.#decide([...view.services()].filter(hasNatives), false);
    }
    this.#note(cluster, kind, record.service, record.service);
  }

  /** Call it before these services are exported. */
  noteNatives(keys: Iterable<string>): void {
    const { state } = this.#deps;
    const { view, moves, driver } = state;
    if (moves.active.length === 0) return;
    const natives = [...keys].flatMap((key) => view.byKey(key) ?? []).filter(hasNatives);
    const successor = this.#successor;
    if (successor !== undefined) {
      for (const { service } of natives)
        this.#note(successor, driver.kind, service, state.rules.former.known(service));
    } else if (this.#movingFrom !== undefined) {
      this.save();
      this.#decide(
        natives.filter((local) => this.#isInNewGroup(local)),
        true,
      );
    }
    this.save();
  }

  save(): void {
    this.#independent.save();
    if (this.#unsaved.size === 0) return;
    for (const key of this.#unsaved) {
      const value = key === overrideKeys.hasMoved ? this.#hasMoved : this.#registries.get(key);
      if (value !== undefined) this.#deps.overrides.putState(key, JSON.stringify(value));
    }
    this.#unsaved.clear();
    this.#apply();
  }

  get #movingFrom(): string | undefined {
    const { cluster, moves } = this.#deps.state;
    return moves.active.find(({ to }) => to === cluster)?.from;
  }

  /** Only while the move runs. */
  get #successor(): string | undefined {
    const { cluster, moves } = this.#deps.state;
    const { to = '', retired } = moves.own ?? {};
    return retired === undefined && this.#succeeds(to, cluster) ? to : undefined;
  }

  get #ofOtherSites(): Successions {
    const { cluster } = this.#deps.state;
    const isOther = (site: string): boolean =>
      site !== cluster && !this.#succeeds(site, cluster) && !this.#succeeds(cluster, site);
    return new Map([...this.#successions].filter(([site]) => isOther(site)));
  }

  #succeeds(site: string, other: string): boolean {
    return this.#successions.get(site)?.predecessors.includes(other) === true;
  }

  /** Decided during the move, so that a later service with the same name in another group is not taken for it. */
  #isInNewGroup({ service, keyText }: LocalService): boolean {
    const { view, rules } = this.#deps.state;
    const { former } = rules;
    if (former.versionsOf(service).length > 0 || former.versionsOf(service, true).length === 0)
      return false;
    return [...view.services()]
      .filter((other) => hasNatives(other) && bareName(other.service) === bareName(service))
      .every((other) => withoutVersion(other.keyText) === withoutVersion(keyText));
  }

  #decide(services: readonly LocalService[], hasMoved: boolean): void {
    if (services.length === 0) return;
    const decided = services.map(({ keyText }) => [withoutVersion(keyText), hasMoved] as const);
    this.#hasMoved = { ...this.#hasMoved, ...Object.fromEntries(decided) };
    this.#unsaved.add(overrideKeys.hasMoved);
  }

  #note(site: string, kind: string, registered: Service, known: Service): void {
    const key = overrideKeys.formerNames + site;
    const registry = this.#registries.get(key) ?? { kind, services: {} };
    const [keyText, former] = [serviceKeyText(known), asFormer(registered, known)];
    if (isDeepStrictEqual(registry.services[keyText], former)) return;
    registry.kind = kind;
    registry.services[keyText] = former;
    this.#registries.set(key, registry);
    this.#unsaved.add(key);
  }

  /** Returns whether the override is one of ours. These never end, so a missing one was lost, and is written again. */
  #take(key: string, value: string | undefined): boolean {
    if (this.#independent.take(key, value)) return true;
    if (this.#deps.siteKeys.take(key, value)) return true;
    if (key !== overrideKeys.hasMoved && !key.startsWith(overrideKeys.formerNames)) return false;
    if (value === undefined) this.#unsaved.add(key);
    else if (key === overrideKeys.hasMoved)
      this.#hasMoved = JSON.parse(value) as Record<string, boolean>;
    else this.#registries.set(key, JSON.parse(value) as OldRegistry);
    return true;
  }

  #apply(): void {
    const { state, exporter, log, dirty, clock } = this.#deps;
    this.#deps.siteKeys.review();
    const context = this.#currentContext();
    if (isDeepStrictEqual(context, this.#context)) return;
    this.#context = context;
    log.setSuccessions(context.successions);
    state.setMoveContext(context);
    exporter.setRules(state.rules, clock.nowMs());
    dirty.markAll();
  }

  #currentContext(): MoveContext {
    const { cluster, driver } = this.#deps.state;
    const [from, successor] = [this.#movingFrom, this.#successor];
    const { siteKeys } = this.#deps;
    const registryOf = (site: string) =>
      siteKeys
        .namesOf(site)
        .flatMap((name) => this.#registries.get(overrideKeys.formerNames + name) ?? [])[0];
    const servicesOf = (site: string) => Object.values(registryOf(site)?.services ?? {});
    const old = registryOf(cluster);
    const { predecessors = [] } = this.#successions.get(cluster) ?? {};
    const independent = this.#independent.sites;
    return {
      successions: siteKeys.addTo(this.#ofOtherSites),
      ...(independent.length > 0 && { independent }),
      ...(old && {
        formerNames: {
          services: servicesOf(cluster),
          isOtherKind: old.kind !== driver.kind,
          hasMoved: this.#hasMoved,
        },
        isSuccessor: predecessors.some((name) => !siteKeys.namesOf(cluster).includes(name)),
      }),
      ...(from !== undefined && this.#succeeds(cluster, from) && { predecessor: from }),
      ...(successor !== undefined && {
        successor: { site: successor, services: servicesOf(successor) },
      }),
    };
  }
}

function hasNatives({ natives }: LocalService): boolean {
  return natives.size > 0;
}
