// What consumers here get for each copy, compared with the origin. No write waits for this: it is worked out when somebody
// asks, once for each record, and in portions if there are many.

import { isDeepStrictEqual } from 'node:util';
import { errorMessage } from '../../../proto/error-message.ts';
import {
  affectsCalls,
  bySeverity,
  type ComparedView,
  type ViewDifference,
} from '../../model/consumer-view.ts';
import { maxGaps } from '../../model/import-report.ts';
import { because, type Reason } from '../../model/reason.ts';
import {
  serviceKeyText,
  serviceTitle,
  type Instance,
  type ServiceKey,
} from '../../model/service.ts';
import { compareView } from '../../registry/codec/compare-view.ts';
import {
  secretDifferences,
  secretNamesIn,
  uncopiedDifferences,
  uncopiedProperty,
} from '../../registry/codec/uncopied-fields.ts';
import type { RegistryDriver } from '../../registry/driver.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import { originalOf } from '../peers/peer-records.ts';
import { copyOf } from '../plan/derived-copies.ts';
import type { Contribution, DesiredInstance } from '../plan/desired.ts';
import type { PlanIndex } from '../plan/plan-index.ts';
import type { ServicePlan } from '../plan/plan.ts';
import type { Plans, PlanSummary } from '../plan/plans.ts';
import type { SyncState } from '../plan/state.ts';
import { routeDifferences } from '../rules/routed-copy.ts';
import type { ViewExample } from '../types.ts';

/** How many copies one count may compare. That takes about 10 ms. */
const portion = 400;
const restMs = 5;
/** The pause between portions while copies are being written, which is more urgent. */
const restWhileWritingMs = 2_000;

/** The written copies of one site. */
interface ViewCounts {
  /** Copies with a difference that affects calls. */
  impaired: number;
  /** Those of them that are only merged with another service. */
  merged: number;
  renamed: number;
  /** Copies that have not been compared yet. */
  unchecked: number;
  /** The ids at the origin of the services with impaired copies. It stops growing once there are too many to report. */
  impairedServices: readonly string[];
  impairedExample: ViewExample | undefined;
  renamedExample: ViewExample | undefined;
}

const noViewCounts: Readonly<ViewCounts> = {
  impaired: 0,
  merged: 0,
  renamed: 0,
  unchecked: 0,
  impairedServices: [],
  impairedExample: undefined,
  renamedExample: undefined,
};

interface ConsumerViewsOptions {
  readonly driver: Pick<RegistryDriver, 'consumerView' | 'kind' | 'ignoresCase'>;
  readonly state: Pick<SyncState, 'desired' | 'view'>;
  readonly plans: Pick<Plans, 'of' | 'counts' | 'index'>;
  readonly clock: Clock;
  /** Returns why consumers get this service together with another one, if they do. */
  readonly mergeOf: (contribution: Contribution) => Reason | undefined;
  /** Returns how the applications here are kept from finding this service, if they are. */
  readonly visibilityOf: (contribution: Contribution) => ViewDifference | undefined;
  /** Plans a service again. */
  readonly mark: (keyText: string) => void;
  /** Runs when the last portion is done. */
  readonly changed: () => void;
}

/** The views of one service of a peer, until the driver's answers for that service change. */
interface Generation {
  /** Most copies of a service have the same view, and share one object. */
  last: Viewed | undefined;
}

interface Viewed {
  readonly generation: Generation;
  readonly view: ComparedView;
}

type CountsBySite = ReadonlyMap<string, ViewCounts>;

export class ConsumerViews {
  readonly #options: ConsumerViewsOptions;
  /** A contribution is replaced when its service or the rules change. */
  readonly #generations = new WeakMap<Contribution, Generation>();
  readonly #counts: PlanIndex<PlanSummary, ViewCounts>;
  /** The keys of the plans with unchecked copies. */
  readonly #open = new Set<string>();
  /** By site, until a count changes. */
  readonly #sums = new Map<string, ViewCounts>();
  /** How many more copies may be compared before the next pause. */
  #budget = portion;
  #timer: Timer | undefined;

  constructor(options: ConsumerViewsOptions) {
    this.#options = options;
    this.#counts = options.plans.index(({ plan }) => this.#count(plan));
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Forgets the views of all versions of a service. */
  forget(key: ServiceKey): void {
    const { state, mark } = this.#options;
    for (const keyText of state.desired.versionsOf(serviceKeyText(key))) {
      for (const each of state.desired.withAliases(keyText)) this.#generations.delete(each);
      mark(keyText);
    }
  }

  /** Returns what consumers get for a copy; `undefined` if the driver does not say, and nothing else is known. */
  of(wanted: DesiredInstance): ComparedView | undefined {
    const { contribution } = wanted;
    const view = this.#cached(wanted) ?? this.#compare(wanted);
    const reason = this.#options.mergeOf(contribution);
    const hidden = this.#options.visibilityOf(contribution);
    if (reason === undefined && hidden === undefined) return view;
    const { name = contribution.service.name, differences = [] } = view ?? {};
    const merged: ViewDifference | undefined = reason && { kind: 'merged', reason };
    const all = [...differences, merged, hidden].filter((each) => each !== undefined);
    return { name, differences: all.sort(bySeverity) };
  }

  countsOf(site: string): Readonly<ViewCounts> {
    this.#update();
    const sum = this.#sums.get(site) ?? sumOf(this.#counts.bySite.get(site)?.values() ?? []);
    this.#sums.set(site, sum);
    return sum;
  }

  /** Whether the written copies of a plan have been compared. After a large import, `of` for all copies takes seconds. */
  hasCompared(plan: ServicePlan): boolean {
    this.#update();
    return !this.#open.has(plan.keyText);
  }

  /** Compares the next portion without a pause. Returns whether copies are left. */
  compareMore(): boolean {
    this.#update();
    if (this.#open.size === 0) return false;
    this.#timer?.cancel();
    this.#nextPortion();
    return this.#open.size > 0;
  }

  #update(): void {
    if (this.#timer === undefined && this.#budget < portion && !this.#isWriting())
      this.#budget = portion;
    if (this.#counts.update()) this.#sums.clear();
    if (this.#timer === undefined && this.#open.size > 0) this.#rest();
  }

  #isWriting(): boolean {
    return [...this.#options.plans.counts.values()].some(({ pending }) => pending > portion);
  }

  #rest(): void {
    const pauseMs = this.#isWriting() ? restWhileWritingMs : restMs;
    this.#timer = this.#options.clock.after(pauseMs, () => this.#nextPortion());
  }

  #nextPortion(): void {
    const { plans, changed } = this.#options;
    this.#budget = portion;
    for (const keyText of this.#open) {
      if (this.#budget === 0) break;
      const summary = plans.of(keyText);
      if (summary === undefined) this.#open.delete(keyText);
      this.#counts.put(keyText, summary);
      this.#counts.update();
    }
    this.#sums.clear();
    this.#timer = undefined;
    if (this.#open.size === 0) changed();
    else this.#rest();
  }

  #count(plan: ServicePlan): CountsBySite {
    const { driver } = this.#options;
    const counts = new Map<string, ViewCounts>();
    let left = plan.unchanged.length;
    for (const wanted of plan.unchanged) {
      const { peer, source, service } = wanted.contribution;
      if (driver.consumerView !== undefined && this.#cached(wanted) === undefined) {
        if (this.#budget === 0) {
          // Walking over the rest would cost each portion as much as a whole count.
          entryOf(counts, peer.cluster).unchecked += left;
          this.#open.add(plan.keyText);
          return counts;
        }
        this.#budget -= 1;
      }
      left -= 1;
      const differences = this.of(wanted)?.differences ?? [];
      const worst = differences.find((each) => affectsCalls(each) || each.kind === 'renamed');
      if (worst === undefined) continue;
      const ofSite = entryOf(counts, peer.cluster);
      const example = (): ViewExample => ({ service: serviceTitle(service), reason: worst.reason });
      if (affectsCalls(worst)) {
        ofSite.impaired += 1;
        noteService(ofSite, source.serviceId);
      }
      if (worst.kind === 'merged') ofSite.merged += 1;
      else if (affectsCalls(worst)) ofSite.impairedExample ??= example();
      else {
        ofSite.renamed += 1;
        ofSite.renamedExample ??= example();
      }
    }
    this.#open.delete(plan.keyText);
    return counts;
  }

  #cached({ contribution, source }: DesiredInstance): ComparedView | undefined {
    const viewed = source.viewed as Viewed | undefined;
    if (viewed === undefined) return undefined;
    return viewed.generation === this.#generations.get(contribution) ? viewed.view : undefined;
  }

  #compare({ contribution, source, copyId, route }: DesiredInstance): ComparedView | undefined {
    const { driver, state } = this.#options;
    const { consumerView } = driver;
    if (route?.isReady === false) return undefined;
    const original = originalOf(source);
    const secrets = [original, contribution.exported].flatMap((one) =>
      secretNamesIn(one.properties),
    );
    const ofAnyKind = [
      ...(route ? routeDifferences(original, route) : []),
      ...secretDifferences(secrets),
    ];
    if (consumerView === undefined) {
      const isKnown = route !== undefined || ofAnyKind.length > 0;
      return isKnown ? { name: contribution.service.name, differences: ofAnyKind } : undefined;
    }
    const localServiceId = state.view.byKey(contribution.keyText)?.service.serviceId ?? '';
    const content = { quarantined: false, epoch: 0, localServiceId, copyId, route };
    const copy = copyOf(contribution, original, content);
    const { name, differences } = comparedView(consumerView, driver.kind, copy, contribution);
    const isSameKind = contribution.peer.health.registryNames?.kind === driver.kind;
    const lacksList =
      contribution.service.accessList !== undefined && !state.desired.keepsAccessLists();
    const lost = [
      ...ofAnyKind,
      ...(original.status === 'UP' ? uncopiedDifferences(original.properties, isSameKind) : []),
      // Access lists concern consumers of every kind. An origin with 0.5.0 only names them in a property.
      ...uncopiedDifferences(contribution.exported.properties, true),
      ...uncopiedDifferences(uncopiedProperty({ 'blacklist/whitelist': lacksList }), true),
    ];
    const all = [...differences, ...lost];
    const view = { name, differences: all.sort(bySeverity) };
    const generation = this.#generations.get(contribution) ?? { last: undefined };
    this.#generations.set(contribution, generation);
    if (generation.last === undefined || !isSame(generation.last.view, view)) {
      generation.last = { generation, view };
    }
    source.viewed = generation.last;
    return generation.last.view;
  }
}

/** A fault of the driver with one copy must not end the status, or the heartbeats that carry the counts. */
function comparedView(
  consumerView: NonNullable<RegistryDriver['consumerView']>,
  kind: string,
  copy: Instance,
  { service, peer }: Contribution,
): ComparedView {
  try {
    const seen = consumerView(copy, service);
    return {
      name: seen.name,
      differences: compareView(seen, copy, peer.health.registryNames?.kind, kind),
    };
  } catch (error) {
    const reason = because('view-failed', { detail: errorMessage(error) });
    return { name: service.name, differences: [{ kind: 'changed', reason }] };
  }
}

function isSame(left: ComparedView, right: ComparedView): boolean {
  return left.name === right.name && isDeepStrictEqual(left.differences, right.differences);
}

function entryOf(counts: Map<string, ViewCounts>, site: string): ViewCounts {
  let entry = counts.get(site);
  if (entry === undefined) counts.set(site, (entry = { ...noViewCounts }));
  return entry;
}

function noteService(counts: ViewCounts, serviceId: string): void {
  const { impairedServices: known } = counts;
  if (known.length > maxGaps || known.includes(serviceId)) return;
  counts.impairedServices = [...known, serviceId];
}

function sumOf(all: Iterable<ViewCounts>): ViewCounts {
  const sum = { ...noViewCounts };
  for (const counts of all) {
    sum.impaired += counts.impaired;
    sum.merged += counts.merged;
    sum.renamed += counts.renamed;
    sum.unchecked += counts.unchecked;
    for (const serviceId of counts.impairedServices) noteService(sum, serviceId);
    sum.impairedExample ??= counts.impairedExample;
    sum.renamedExample ??= counts.renamedExample;
  }
  return sum;
}
