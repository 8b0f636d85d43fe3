// Collects what the local registry should contain, service by service: the instances that peers export, after import
// rules, absence policies, conflict rules, and the decision which copies callers get (offer.ts).

import { because, type Reason } from '../../model/reason.ts';
import type { Instance } from '../../model/service.ts';
import type { LocalCopy, LocalView } from '../local/local-view.ts';
import type { PeerInstance } from '../peers/peer-records.ts';
import type { PeerState } from '../peers/peer-state.ts';
import { absencePhase, type AbsencePhase } from '../rules/absence.ts';
import { heedsStatus } from '../rules/copy-status.ts';
import type { Route } from '../rules/routed-copy.ts';
import type { CompiledRules } from '../rules/rules.ts';
import { copiesUnderList } from './access-lists.ts';
import { stageToYieldTo, type Alternatives } from './alternatives.ts';
import { Bars, type Bar, type BarsOptions } from './bars.ts';
import { Contributions } from './contributions.ts';
import { DerivedCopies, type DerivedOptions } from './derived-copies.ts';
import type {
  AddressedCopy,
  Contribution,
  DesiredInstance,
  DesiredService,
  LeftOut,
} from './desired.ts';
import type { Moves } from './moves.ts';
import { offerOf, withheldBeside, type AddressFacts } from './offer.ts';
import { Reserves } from './reserves.ts';
import { conflictsIn, without } from './resolve.ts';
import { Spellings, type SpellingsOptions } from './spellings.ts';

export interface DesiredOptions extends DerivedOptions, SpellingsOptions, BarsOptions {
  readonly addressFacts: (site: string, copy: AddressedCopy) => AddressFacts;
  readonly alternatives: Pick<Alternatives, 'betterFor'>;
  /** Returns how an instance is called through the pool. `present` is its copy in the registry. */
  readonly routeOf: (
    contribution: Contribution,
    source: PeerInstance,
    present: LocalCopy | undefined,
  ) => Route | undefined;
  /** The registry here treats `Orders` and `orders` as the same name. */
  readonly ignoresCase: boolean;
  readonly keepsAccessLists: () => boolean;
  readonly view: DerivedOptions['view'] & SpellingsOptions['view'] & BarsOptions['view'];
  readonly moves: Pick<Moves, 'twinsIn' | 'isLost' | 'withStandIn'>;
}

/** The desired content of the registry under one set of rules. */
export class DesiredState extends Contributions {
  readonly bars: Bars;
  readonly #copies: DerivedCopies;
  readonly #reserves: Reserves;
  readonly #addressFacts: DesiredOptions['addressFacts'];
  readonly #alternatives: DesiredOptions['alternatives'];
  readonly #heedsStatus: boolean;
  readonly routeOf: (contribution: Contribution, source: PeerInstance) => Route | undefined;
  readonly #view: DesiredOptions['view'];
  readonly #moves: DesiredOptions['moves'];
  readonly keepsAccessLists: () => boolean;

  constructor(rules: CompiledRules, options: DesiredOptions) {
    super(rules, options.ignoresCase ? undefined : new Spellings(options));
    this.#copies = new DerivedCopies(options, (keyText) => this.contributions(keyText));
    this.bars = new Bars(options, this, (...instance) => this.#copies.peek(...instance));
    this.#reserves = new Reserves(options.clock);
    this.#addressFacts = options.addressFacts;
    this.#alternatives = options.alternatives;
    this.#heedsStatus = heedsStatus(options.kind);
    this.routeOf = (contribution, source) => {
      const copies = options.view.byKey(contribution.keyText)?.copies;
      return options.routeOf(
        contribution,
        source,
        copies?.get(this.#copies.knownId(contribution, source)),
      );
    };
    this.#view = options.view;
    this.#moves = options.moves;
    this.keepsAccessLists = options.keepsAccessLists;
  }

  /** Yields the ids of all copies that a service may get, before conflicts are resolved. */
  *copyIds(keyText: string): Iterable<string> {
    for (const contribution of this.withAliases(keyText)) {
      const { peer, source, verdict } = contribution;
      if (!verdict.included || peer.isClosed || peer.hasEnded) continue;
      for (const instance of source.instances.values()) {
        if (!instance.unproven) yield this.#copies.knownId(contribution, instance);
      }
    }
  }
  copyId(contribution: Contribution, source: PeerInstance): string {
    return this.#copies.copyId(contribution, source);
  }

  /** Builds the content of a copy; throws `RecordError` if the payload cannot be read. */
  build(wanted: DesiredInstance, epoch: number, localServiceId: string): Instance {
    return this.#copies.build(wanted, epoch, localServiceId);
  }

  /**
   * Returns what should be in the service `keyText`; `view` is what is there now. A preview shows how it ends, when pauses
   * are over and all is written.
   */
  desired(keyText: string, view: Pick<LocalView, 'byKey'>, isPreview = false): DesiredService {
    const local = view.byKey(keyText);
    const { instances: offered, leftOut, clusters } = this.#offered(keyText);
    const twins = this.#moves.twinsIn(keyText, offered, (key) => this.#offered(key).instances);
    const instances = without(offered, twins, 'twin', leftOut);
    const hasRivals = clusters.size > 1 || (local?.natives.size ?? 0) > 0;
    const winners =
      instances.length > 0 && hasRivals
        ? without(instances, conflictsIn(instances, local, this.#moves), 'conflict', leftOut)
        : instances;
    const written = without(winners, this.#yielding(winners, isPreview), 'fallback', leftOut);
    return { instances: written.map((each) => this.#copies.readdressed(each)), leftOut };
  }

  /** Returns, by copy id, why fallbacks yield to a better instance. */
  #yielding(
    instances: readonly DesiredInstance[],
    isPreview: boolean,
  ): ReadonlyMap<string, Reason> {
    const yielding = new Map<string, Reason>();
    const first = instances.find(({ fallback }) => fallback !== undefined)?.contribution;
    if (first === undefined) return yielding;
    const betterFor = this.#alternatives.betterFor(first.keyText, first.service, instances);
    const copies = this.#view.byKey(first.keyText)?.copies;
    for (const { copyId, fallback } of instances) {
      const stage = isPreview ? 'paused' : stageToYieldTo(copies?.has(copyId) === true);
      const reason = fallback && withheldBeside(fallback, betterFor(stage));
      if (reason !== undefined) yielding.set(copyId, reason);
    }
    return yielding;
  }

  /** Returns what peers offer for a service under the rules, before instances with the same address are compared. */
  #offered(keyText: string) {
    const instances: DesiredInstance[] = [];
    const leftOut: LeftOut[] = [];
    const sites = new Set<string>();
    const barOf = this.bars.inOneService();
    for (const contribution of this.withAliases(keyText)) {
      sites.add(contribution.peer.cluster);
      const { reserve } = contribution.verdict;
      const natives = reserve === undefined ? [] : this.bars.nativesBeside(contribution);
      const enough = this.#reserves.enough(keyText, reserve, natives);
      if (contribution.peer.isClosed) continue;
      this.#collect(contribution, barOf(contribution), enough, instances, leftOut);
    }
    return { instances, leftOut, clusters: sites };
  }

  #collect(
    contribution: Contribution,
    bar: Bar,
    enough: number | undefined,
    instances: DesiredInstance[],
    leftOut: LeftOut[],
  ): void {
    const { peer, source, verdict } = contribution;
    const copies = this.#view.byKey(contribution.keyText)?.copies;
    const permitted = this.#permittedCopies(contribution);
    const phase = absencePhase(verdict.absence, peer);
    const quarantined = phase.phase === 'quarantined';
    const { cluster } = peer;
    const quarantine = quarantined ? because('in-quarantine', { cluster }) : undefined;
    const reserve =
      enough === undefined
        ? undefined
        : verdict.isCoordinator
          ? because('coordinator')
          : because('reserve', { natives: enough, rule: verdict.ruleName });
    for (const instance of source.instances.values()) {
      const route = verdict.via && this.routeOf(contribution, instance);
      const derived = this.#copies.cached(contribution, instance, quarantined, route);
      const { copyId, problem, endpoints, isHostLocal, status } = derived;
      const out = (code: LeftOut['code'], reason: Reason): void => {
        const left = { contribution, source: instance, copyId, endpoints, isHostLocal, route };
        leftOut.push({ ...left, status, code, reason });
      };
      const isAsRegistered = route === undefined && verdict.endpoints.length === 0;
      const offer = offerOf({
        barred: bar(derived),
        reserve,
        quarantine,
        obstacle: route?.obstacle?.reason,
        status,
        address: this.#addressFacts(cluster, { copyId, endpoints, isHostLocal, isAsRegistered }),
        unreachable: verdict.unreachable,
        heedsStatus: this.#heedsStatus,
      });
      if (!verdict.included) out('import-rule', because('excluded', { rule: verdict.ruleName }));
      else if (problem !== undefined) out(problem.code, problem.reason);
      else if (permitted === 'none' || (permitted === 'present' && copies?.has(copyId) !== true)) {
        out('import-rule', because('restricted'));
      } else if (phase.phase === 'expired') {
        out('expired', because('policy-over', { cluster, policy: verdict.absence.kind }));
      } else if (peer.hasEnded && copies?.has(copyId) !== true) {
        out('expired', because('origin-ended', { cluster }));
      } else if (offer.kind === 'left-out') out(offer.code, offer.reason);
      else if (route?.leftOut !== undefined) out(route.leftOut.code, route.leftOut.reason);
      else {
        const fallback = offer.kind === 'fallback' ? offer : undefined;
        const kept = keptBecause(phase, instance, peer);
        const isUsual = kept === undefined && fallback === undefined && route === derived.route;
        const content =
          fallback?.isOutOfService === true && !quarantined
            ? this.#copies.read(contribution, instance, true, route)
            : derived;
        instances.push(isUsual ? derived : { ...content, kept, fallback, route });
      }
    }
  }

  #permittedCopies(contribution: Contribution): ReturnType<typeof copiesUnderList> {
    const { service, keyText } = contribution;
    if (service.accessList?.isOptional !== false) return 'all';
    if (!this.keepsAccessLists()) return 'none';
    const rivals = [...this.withAliases(keyText)].filter(({ verdict }) => verdict.included);
    return copiesUnderList(contribution, this.#view.byKey(keyText), rivals);
  }
}

function keptBecause(
  phase: AbsencePhase,
  instance: PeerInstance,
  peer: PeerState,
): Reason | undefined {
  if (phase.phase !== 'present') {
    const endless = phase.phase === 'expired' || phase.remainingMs === undefined;
    const { cluster, streamState: state } = peer;
    return because(endless ? 'kept-endless' : 'kept', { cluster, state });
  }
  return instance.unproven ? because('unproven-snapshot') : undefined;
}
