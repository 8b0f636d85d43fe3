// Lists all services and instances, native ones and copies, as rows with their state and its reason.

import type { ComparedView } from '../../model/consumer-view.ts';
import { because, type Reason } from '../../model/reason.ts';
import type { AbsencePolicy } from '../../model/rules.ts';
import { RecordError } from '../../model/record-codec.ts';
import { withoutVersion, type Instance, type ServiceKey } from '../../model/service.ts';
import type { Clock } from '../../support/clock.ts';
import type { Steps } from '../../support/steps.ts';
import type { LeaseKeeper } from '../apply/lease-keeper.ts';
import { copyJobKey } from '../apply/writer.ts';
import { refOf, type LocalCopy, type LocalService } from '../local/local-view.ts';
import type { ConsumerViews } from '../measure/consumer-views.ts';
import type { Reachability, Unreachable } from '../reach/reachability.ts';
import { originalOf, type PeerInstance } from '../peers/peer-records.ts';
import {
  markedReason,
  unreachableReason,
  type DesiredInstance,
  type LeftOut,
} from '../plan/desired.ts';
import type { ServicePlan, Unwanted } from '../plan/plan.ts';
import type { Plans } from '../plan/plans.ts';
import type { SyncState } from '../plan/state.ts';
import type { HeldRemovals } from '../removal/held-removals.ts';
import { isInQuarantine, policyOf } from '../plan/copy-policy.ts';
import { absencePhase, type Silence } from '../rules/absence.ts';
import { hostLocalReason } from '../rules/address-scope.ts';
import type { InstanceFilter, InstanceRow, KnownService, Probe, ServiceRow } from '../types.ts';
import { keyOf } from './plan-view.ts';
import type { RowBlock, RowSearch } from './row-search.ts';
import { isRouted } from '../rules/routed-copy.ts';

export interface RowSources {
  readonly state: SyncState;
  readonly plans: Plans;
  readonly held: HeldRemovals;
  readonly leases: LeaseKeeper;
  readonly clock: Clock;
  readonly search: RowSearch;
  readonly consumerViews: Pick<ConsumerViews, 'of' | 'hasCompared'>;
  readonly reachability: Pick<Reachability, 'probeOf' | 'formerProbeOf'>;
  /** Returns why a copy cannot be reached, if connecting to it has failed. */
  readonly whyUnreachable: (copy: DesiredInstance | LeftOut) => Unreachable | undefined;
  /** Returns when we first saw the present content of a native instance. */
  readonly nativeSinceMs: (instance: Instance) => number;
}

export function* serviceRows({ view, peers }: SyncState): Iterable<ServiceRow> {
  const foreign = new Map<string, Record<string, number>>();
  for (const [origin, counts] of view.copyCounts) {
    const site = peers.presentNameOf(origin);
    for (const [keyText, count] of counts) {
      const bySite = foreign.get(keyText) ?? {};
      bySite[site] = (bySite[site] ?? 0) + count;
      foreign.set(keyText, bySite);
    }
  }
  for (const { service, keyText, madeBy, natives } of view.services()) {
    yield {
      ...keyOf(service),
      serviceId: service.serviceId,
      madeBy: madeBy ?? 'native',
      nativeInstances: natives.size,
      foreignInstances: foreign.get(keyText) ?? {},
    };
  }
}

/** Yields each service once for every site that has it. */
export function* knownServices({
  cluster,
  view,
  desired,
  rules,
}: SyncState): Iterable<KnownService> {
  for (const { service, madeBy, natives } of view.services()) {
    if (madeBy !== undefined && natives.size === 0) continue;
    const { included, ruleName: rule, offeredTo } = rules.exportVerdict(service);
    const key = keyOf(service);
    yield { ...key, cluster, origin: service, instances: natives.size, included, rule, offeredTo };
  }
  for (const keyText of desired.keys()) {
    for (const { peer, source, service, verdict } of desired.contributions(keyText)) {
      const { included, ruleName: rule } = verdict;
      const origin = source.record?.service ?? service;
      const instances = source.instances.size;
      yield {
        ...keyOf(service),
        cluster: peer.cluster,
        origin,
        originServiceId: source.serviceId,
        instances,
        included,
        rule,
      };
    }
  }
}

/**
 * Yields the rows that match the filter. There may be hundreds of thousands, so costly fields are only worked out
 * when they are read. Other work may run meanwhile: each service is listed as it is when its turn comes.
 */
export function* instanceRows(sources: RowSources, filter: InstanceFilter): Iterable<InstanceRow> {
  const { cluster, state, text = '' } = filter;
  const pick = sources.search.picking(text);
  for (const block of blocksOf(sources, filter)) {
    for (const row of pick(block)) {
      const isOfSite = cluster === undefined || row.originCluster === cluster;
      if (isOfSite && isInState(row, state)) yield row;
    }
  }
}

/** Indexes all rows for a search by text, which takes half a second for 150,000. */
export function indexRows(sources: RowSources): Steps<void> {
  return sources.search.index(blocksOf(sources, {}));
}

/** Yields the services that may have rows for the filter: first their natives, then their copies. */
function* blocksOf(
  sources: RowSources,
  { cluster, state: wantedState, service, isMeant }: InstanceFilter,
): Iterable<RowBlock> {
  const { state, plans } = sources;
  const isOther = (keyText: string): boolean =>
    service !== undefined && withoutVersion(keyText) !== service;
  const areNativesWanted =
    (cluster === undefined || cluster === state.cluster) &&
    (wantedState === undefined || wantedState === 'native');
  for (const local of areNativesWanted ? [...state.view.services()] : []) {
    const { revision, keyText, natives } = local;
    if (natives.size === 0 || isOther(keyText) || isMeant?.(local.service) === false) continue;
    yield { of: local, revision, rows: () => nativeRows(sources, local) };
  }
  for (const keyText of [...plans.keys()]) {
    const plan = isOther(keyText) ? undefined : plans.of(keyText)?.plan;
    if (plan === undefined || (isMeant && !keysOf(state, plan).some(isMeant))) continue;
    yield { of: plan, revision: 0, rows: () => foreignRows(sources, plan) };
  }
}

/** Returns the services under which the rows of a plan are listed. They differ in their properties, which name a Dubbo interface. */
function keysOf({ desired, view }: SyncState, { keyText, unwanted }: ServicePlan): ServiceKey[] {
  const local = view.byKey(keyText) ?? unwanted[0]?.parked?.local;
  return [...desired.withAliases(keyText), ...(local ? [local] : [])].map(({ service }) => service);
}

function isInState(row: InstanceRow, state: InstanceFilter['state']): boolean {
  if (state === 'unreachable') return row.unreachable !== undefined;
  return state === undefined || row.state === state;
}

function nativeRows(sources: RowSources, { service, natives }: LocalService): InstanceRow[] {
  return Array.from(natives.values(), (instance) => new NativeRow(sources, service, instance));
}

function foreignRows(sources: RowSources, plan: ServicePlan): InstanceRow[] {
  const local = sources.state.view.byKey(plan.keyText);
  const rows: InstanceRow[] = plan.adds.map((wanted) => new WantedRow(sources, wanted, undefined));
  for (const { wanted, actual } of plan.updates) rows.push(new WantedRow(sources, wanted, actual));
  for (const wanted of plan.unchanged)
    rows.push(new WantedRow(sources, wanted, local?.copies.get(wanted.copyId)));
  for (const leftOut of plan.desired.leftOut) rows.push(leftOutRow(leftOut));
  for (const unwanted of plan.unwanted) {
    const home = local ?? unwanted.parked?.local;
    if (home !== undefined) rows.push(unwantedRow(sources, home, unwanted));
  }
  return rows;
}

class NativeRow implements InstanceRow {
  readonly key: ServiceKey;
  readonly instance: Instance;
  readonly originCluster: string;
  readonly state = 'native';
  readonly stateReason = undefined;
  readonly leaseUntilMs = undefined;
  readonly expiresAtMs = undefined;
  readonly #sources: RowSources;

  constructor(sources: RowSources, key: ServiceKey, instance: Instance) {
    this.key = key;
    this.instance = instance;
    this.originCluster = sources.state.cluster;
    this.#sources = sources;
  }

  get originServiceId(): string {
    return this.instance.serviceId;
  }
  get originInstanceId(): string {
    return this.instance.instanceId;
  }
  get sinceMs(): number {
    return this.#sources.nativeSinceMs(this.instance);
  }
}

/** A copy that should exist, written or still to be written. */
export class WantedRow implements InstanceRow {
  readonly key: ServiceKey;
  readonly originCluster: string;
  readonly originServiceId: string;
  readonly originInstanceId: string;
  readonly #sources: RowSources;
  readonly #wanted: DesiredInstance;
  readonly #actual: LocalCopy | undefined;
  #instance: Instance | undefined;

  constructor(sources: RowSources, wanted: DesiredInstance, actual: LocalCopy | undefined) {
    const { contribution, source } = wanted;
    this.key = contribution.service;
    this.originCluster = contribution.peer.cluster;
    this.originServiceId = contribution.source.serviceId;
    this.originInstanceId = source.instanceId;
    this.#sources = sources;
    this.#wanted = wanted;
    this.#actual = actual;
  }

  get instance(): Instance {
    this.#instance ??=
      this.#actual?.instance ?? payloadOf(this.#wanted.source, this.originServiceId);
    return this.#instance;
  }
  get state(): InstanceRow['state'] {
    const { hash, quarantined, kept } = this.#wanted;
    if (this.#actual?.hash !== hash)
      return this.#rejection() === undefined ? 'pending' : 'left-out';
    if (quarantined) return 'quarantined';
    return kept === undefined ? 'in-sync' : 'kept';
  }
  get isTakenOut(): boolean {
    const { quarantined, source } = this.#wanted;
    if (quarantined) return true;
    const { status } = payloadOf(source, this.originServiceId);
    return status === 'UP' && isRouted(this.instance);
  }
  get stateReason(): Reason | undefined {
    const { hash, route, kept } = this.#wanted;
    const obstacle = route?.obstacle?.reason;
    if (this.#actual?.hash === hash) return obstacle ?? kept ?? markedReason(this.#wanted);
    if (route?.isReady === false && obstacle !== undefined) return obstacle;
    const isNew = this.#actual === undefined;
    return this.#rejection() ?? because(isNew ? 'not-written' : 'change-not-written');
  }
  get unreachable(): Reason | undefined {
    if (this.#actual === undefined) return undefined;
    const { isHostLocal, endpoints } = this.#wanted;
    return isHostLocal
      ? hostLocalReason(endpoints)
      : this.#sources.whyUnreachable(this.#wanted)?.reason;
  }
  get view(): ComparedView | undefined {
    return this.#actual === undefined ? undefined : this.#sources.consumerViews.of(this.#wanted);
  }
  get probe(): Probe | undefined {
    if (this.#actual === undefined) return undefined;
    return this.#sources.reachability.probeOf(this.originCluster, this.#wanted);
  }
  get leaseUntilMs(): number | undefined {
    return this.#actual === undefined ? undefined : leaseUntilMs(this.#sources, this.#actual);
  }
  get expiresAtMs(): number | undefined {
    const { verdict, peer } = this.#wanted.contribution;
    return expiresAtMs(this.#sources, verdict.absence, peer);
  }
  get sinceMs(): number {
    return seenSinceMs(this.#wanted.source);
  }

  /** Returns why the registry refused it, if it did. */
  #rejection(): Reason | undefined {
    const { contribution, copyId } = this.#wanted;
    return this.#sources.plans.rejection(copyJobKey(contribution.keyText, copyId));
  }
}

export function leftOutRow(leftOut: LeftOut): InstanceRow {
  const { contribution, source, reason } = leftOut;
  return {
    key: contribution.service,
    instance: payloadOf(source, contribution.source.serviceId),
    originCluster: contribution.peer.cluster,
    originServiceId: contribution.source.serviceId,
    originInstanceId: source.instanceId,
    state: 'left-out',
    stateReason: reason,
    unreachable: unreachableReason(leftOut),
    leaseUntilMs: undefined,
    expiresAtMs: undefined,
    sinceMs: seenSinceMs(source),
  };
}

export function unwantedRow(
  sources: RowSources,
  local: LocalService,
  { copy, cause, parked }: Unwanted,
): InstanceRow {
  const held = sources.held.holding(copy.instance.instanceId);
  const proven =
    cause.kind === 'tombstone' ||
    cause.kind === 'decision' ||
    sources.held.isApproved(copy.instance.instanceId);
  const isKept = held?.decision === 'keep';
  const { state } = sources;
  const peer = state.peers.originOf(copy.stamp.originCluster);
  const isOut = peer?.isQuarantined === true || isInQuarantine(state, copy, local.service);
  const listed = isOut && copy.instance.status !== 'UP' ? 'quarantined' : 'kept';
  const staying = parked === undefined ? listed : 'left-out';
  const rowState = held !== undefined ? 'held' : proven ? 'pending' : staying;
  const countsDown = peer?.lastHeardMs !== undefined && rowState === staying;
  const refusal = sources.plans.refusal(copyJobKey(local.keyText, copy.instance.instanceId));
  return {
    key: local.service,
    instance: copy.instance,
    originCluster: state.peers.presentNameOf(copy.stamp.originCluster),
    originServiceId: copy.stamp.originService,
    originInstanceId: copy.stamp.originInstance,
    state: rowState,
    removal: sources.held.get(copy.instance.instanceId),
    unreachable: held && parked?.withheld,
    hasLeft: held === undefined && (cause.kind === 'tombstone' || cause.kind === 'absence'),
    isTakenOut: isOut || isRouted(copy.instance),
    stateReason: isKept
      ? because('person-keeps')
      : (held?.reason ?? parked?.withheld ?? refusal ?? cause.reason),
    probe: sources.reachability.formerProbeOf(copy.stamp.originCluster, copy.instance),
    leaseUntilMs: leaseUntilMs(sources, copy),
    expiresAtMs: countsDown
      ? expiresAtMs(sources, policyOf(copy, local.service, peer, state.desired), peer)
      : undefined,
    sinceMs: held?.heldSinceMs ?? sources.clock.nowMs(),
  };
}

function leaseUntilMs(sources: RowSources, { instance }: LocalCopy): number | undefined {
  const local = sources.state.view.byId(instance.serviceId);
  if (local === undefined) return undefined;
  const ref = { ...refOf(local.service), instanceId: instance.instanceId };
  const endMs = sources.leases.endsAtMonotonicMs(ref);
  if (endMs === undefined) return undefined;
  return Math.round(sources.clock.nowMs() + endMs - sources.clock.monotonicMs());
}

function expiresAtMs(
  sources: RowSources,
  policy: AbsencePolicy,
  peer: Silence,
): number | undefined {
  const phase = absencePhase(policy, peer);
  if (phase.phase !== 'kept' && phase.phase !== 'quarantined') return undefined;
  if (phase.remainingMs === undefined) return undefined;
  return Math.round(sources.clock.nowMs() + phase.remainingMs);
}

/** Returns the instance in a peer's record; if that cannot be read, one with only its ids. */
export function payloadOf(
  source: Pick<PeerInstance, 'instanceId' | 'payload'>,
  serviceId: string,
): Instance {
  try {
    return originalOf(source);
  } catch (error) {
    if (!(error instanceof RecordError)) throw error;
    return {
      serviceId,
      instanceId: source.instanceId,
      endpoints: [],
      hostName: '',
      status: 'DOWN',
      properties: {},
      healthCheck: undefined,
      dataCenterInfo: undefined,
      version: '',
    };
  }
}

/** Returns since when an instance has been unreachable. One with an address local to its machine always was. */
export function unreachableSinceMs(
  { whyUnreachable }: RowSources,
  copy: DesiredInstance | LeftOut,
): number {
  const found = copy.isHostLocal ? undefined : whyUnreachable(copy);
  return found?.sinceMs ?? seenSinceMs(copy.source);
}

/** Returns when a record was received, or when its origin changed it if it came in a snapshot. */
function seenSinceMs({ receivedAtMs, originTimeMs }: PeerInstance): number {
  return receivedAtMs === 0 ? originTimeMs : receivedAtMs;
}
