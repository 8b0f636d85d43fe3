// Counts the instances of each service by site and status. Only services that have changed are counted again.

import { affectsCalls } from '../../model/consumer-view.ts';
import { serviceCenterKind } from '../../model/frameworks.ts';
import { decodeHealthReason } from '../../model/health-reason.ts';
import { type InstanceStatus, type ServiceKey } from '../../model/service.ts';
import {
  decisionOf,
  type OriginCounts,
  type Presence,
  type ServicePresence,
} from '../../model/service-presence.ts';
import type { Steps } from '../../support/steps.ts';
import { isLoss } from '../local/condition.ts';
import type { LocalService } from '../local/local-view.ts';
import type { DesiredInstance, LeftOut } from '../plan/desired.ts';
import { isReserve } from '../plan/offer.ts';
import type { ServicePlan } from '../plan/plan.ts';
import type { SyncState } from '../plan/state.ts';
import type { Visibility } from '../plan/visibility.ts';
import { choiceFor, isOfferedTo, isRestricted, type CompiledRules } from '../rules/rules.ts';
import { shownPeers } from './peer-copies.ts';
import { keyOf } from './plan-view.ts';
import { payloadOf, type RowSources } from './rows.ts';
import { privateNetworkOf } from '../../model/network.ts';
import { hostOf } from '../rules/address-scope.ts';

type Sources = Pick<RowSources, 'state' | 'plans' | 'held' | 'whyUnreachable' | 'consumerViews'>;
type Counts = { -readonly [Name in keyof OriginCounts]: OriginCounts[Name] } & { twice: number };

interface Cached {
  readonly local: LocalService | undefined;
  readonly revision: number;
  readonly rules: CompiledRules;
  readonly isCompared: boolean;
  readonly isHidden: boolean;
  readonly presence: ServicePresence;
}

/** By the plan of a service if it has one, so that nothing here keeps an outdated plan with all its instances. */
const cache = new WeakMap<LocalService | ServicePlan, Cached>();

/** Has a service counted again before its next plan, so that the answer to a person has what was just found out. */
export function recount({ plans }: Pick<Sources, 'plans'>, keyText: string): void {
  const planned = plans.of(keyText);
  if (planned !== undefined) cache.delete(planned.plan);
}

/** With `visibility`, copies that no application here can see count as impaired. Takes one step per service that it counts anew. */
export function* computePresence(
  sources: Sources,
  visibility?: Pick<Visibility, 'hides'>,
  isMeant: (key: ServiceKey) => boolean = () => true,
): Steps<Presence> {
  const { state, plans } = sources;
  const { view, rules } = state;
  const services: ServicePresence[] = [];
  function* add(
    of: LocalService | ServicePlan,
    key: ServiceKey,
    local?: LocalService,
  ): Steps<void> {
    const isPlanned = view.byKey(of.keyText) === local;
    const plan = isPlanned ? plans.of(of.keyText)?.plan : undefined;
    const revision = local?.revision ?? 0;
    let cached = cache.get(plan ?? of);
    const isCompared = plan === undefined || sources.consumerViews.hasCompared(plan);
    const isHidden = visibility?.hides(of.keyText) === true;
    if (
      cached?.revision !== revision ||
      cached.local !== local ||
      cached.rules !== rules ||
      cached.isHidden !== isHidden ||
      cached.isCompared !== isCompared
    ) {
      const origins = countOrigins(sources, local, plan, isCompared).map((origin) =>
        isHidden ? { ...origin, impaired: origin.foundUp } : origin,
      );
      const presence = { key: keyOf(key), serviceId: local?.service.serviceId ?? '', origins };
      cache.set(plan ?? of, (cached = { local, revision, rules, isCompared, isHidden, presence }));
      yield;
    }
    services.push(withDecisions(sources, cached.presence, local));
  }
  // Both lists are of the same moment, so that a service that is created meanwhile is in one of them.
  const unwritten = [...plans.all()].filter(({ plan }) => view.byKey(plan.keyText) === undefined);
  for (const local of [...view.services()])
    if (isMeant(local.service)) yield* add(local, local.service, local);
  for (const { plan } of unwritten) {
    const key = (plan.desired.instances[0] ?? plan.desired.leftOut[0])?.contribution.service;
    if (key !== undefined && isMeant(key)) yield* add(plan, key);
  }
  const peers = shownPeers(state);
  const namesOf = (some: typeof peers) => some.map(({ cluster }) => cluster);
  const current = new Set(namesOf(peers.filter((peer) => peer.provesAbsence)));
  if (state.isAnswering) current.add(state.cluster);
  const limited = new Set(namesOf(peers.filter(({ health }) => health.limited === true)));
  const holding = new Set(
    namesOf(peers.filter(({ health }) => Object.keys(health.held ?? {}).length > 0)),
  );
  const held = sources.held.list().filter(({ decision }) => decision !== 'approved');
  const doubted = new Set([
    ...held.map(({ cluster }) => state.peers.presentNameOf(cluster)),
    ...namesOf(peers.filter(({ health }) => isLoss(decodeHealthReason(health.reason).code ?? ''))),
  ]);
  const sites = { peers: namesOf(peers), current, limited, holding, doubted };
  return { site: state.cluster, ...sites, services };
}

/** Not cached, because a decision, and its end, change neither the service nor its plan. */
function withDecisions(
  { state, held }: Sources,
  presence: ServicePresence,
  local: LocalService | undefined,
): ServicePresence {
  const hasUnlisted = ({ outdated, found, registered }: OriginCounts): boolean =>
    outdated > 0 || found > registered;
  if (held.size === 0 || local === undefined || !presence.origins.some(hasUnlisted))
    return presence;
  const removals = [...local.copies.keys()].flatMap((id) => held.get(id) ?? []);
  const bySite = Map.groupBy(removals, ({ cluster }) => state.peers.presentNameOf(cluster));
  const origins = presence.origins.map((origin) => ({
    ...origin,
    decision: decisionOf(bySite.get(origin.site)?.map(({ decision }) => decision) ?? []),
  }));
  return { ...presence, origins };
}

function countOrigins(
  { state, whyUnreachable, consumerViews }: Sources,
  local: LocalService | undefined,
  plan: ServicePlan | undefined,
  isCompared: boolean,
): readonly OriginCounts[] {
  const origins = new Map<string, Counts>();
  const of = (site: string): Counts => {
    let counts = origins.get(site);
    if (counts === undefined) origins.set(site, (counts = { ...none, site }));
    return counts;
  };
  if (local !== undefined && local.natives.size > 0) countNatives(of(state.cluster), local, state);
  for (const { instance, stamp } of local?.copies.values() ?? []) {
    const counts = of(state.peers.presentNameOf(stamp.originCluster));
    counts.found += 1;
    if (instance.status !== 'UP') continue;
    counts.foundUp += 1;
    // Until the plan confirms it below.
    counts.outdated += 1;
  }
  const register = (wanted: DesiredInstance | LeftOut, status: InstanceStatus): Counts => {
    const { peer, source, verdict } = wanted.contribution;
    const counts = of(peer.cluster);
    if (!counts.serviceIds.includes(source.serviceId)) {
      counts.serviceIds = [...counts.serviceIds, source.serviceId];
      counts.rule ||= verdict.ruleName;
    }
    counts.registered += 1;
    if (status === 'UP') counts.registeredUp += 1;
    return counts;
  };
  for (const wanted of plan?.desired.instances ?? []) {
    const copy = local?.copies.get(wanted.copyId);
    const isUpHere = copy?.instance.status === 'UP';
    // Decoding a record is slow, and an equal copy that is UP tells the same.
    const status = isUpHere && copy.hash === wanted.hash ? 'UP' : statusAtOrigin(wanted);
    const counts = register(wanted, status);
    if (!isUpHere || status !== 'UP' || wanted.source.unproven) continue;
    counts.outdated -= 1;
    counts.network ??= networkOf(wanted);
    const worst = isCompared ? consumerViews.of(wanted)?.differences[0] : undefined;
    if (worst !== undefined && affectsCalls(worst)) counts.impaired = (counts.impaired ?? 0) + 1;
    if (worst?.kind === 'unusable' || wanted.isHostLocal || whyUnreachable(wanted) !== undefined) {
      counts.unreachable += 1;
    }
  }
  for (const leftOut of plan?.desired.leftOut ?? []) {
    const { code, reason } = leftOut;
    const status = statusAtOrigin(leftOut);
    const counts = register(leftOut, status);
    if (code === 'fallback' || isReserve(reason)) counts.withheld = (counts.withheld ?? 0) + 1;
    else if (code === 'import-rule') counts.leftOut += 1;
    if ((code === 'twin' || code === 'other-tool') && status === 'UP') counts.twice += 1;
  }
  return [...origins.values()];
}

function networkOf({ route, endpoints: [first = ''] }: DesiredInstance): string {
  return (route === undefined ? privateNetworkOf(hostOf(first)) : undefined) ?? '';
}

function countNatives(counts: Counts, { service, natives }: LocalService, state: SyncState): void {
  const verdict = state.rules.exportVerdict(service);
  let [up, exportedUp] = [0, 0];
  counts.rule = verdict.ruleName;
  for (const instance of natives.values()) {
    const { included, ruleName } = choiceFor(verdict, instance, service);
    if (!included) {
      counts.leftOut += 1;
      counts.rule = ruleName;
    }
    if (instance.status !== 'UP') continue;
    up += 1;
    if (included) exportedUp += 1;
  }
  counts.serviceIds = [service.serviceId];
  counts.registered = counts.found = natives.size;
  counts.registeredUp = counts.foundUp = up;
  counts.exportedUp = exportedUp;
  counts.offeredTo = isRestricted(service, verdict)
    ? [...state.peers.all.values()]
        .filter((peer) => peer.registryKind === serviceCenterKind)
        .flatMap(({ cluster }) => (isOfferedTo(cluster, verdict.offeredTo) ? cluster : []))
    : verdict.offeredTo;
}

function statusAtOrigin({ source, contribution }: DesiredInstance | LeftOut): InstanceStatus {
  return payloadOf(source, contribution.source.serviceId).status;
}

const none: Readonly<Counts> = {
  site: '',
  serviceIds: [],
  registered: 0,
  registeredUp: 0,
  found: 0,
  foundUp: 0,
  outdated: 0,
  unreachable: 0,
  leftOut: 0,
  twice: 0,
  rule: '',
};
