// Decides which standing copies callers get. These stay as they are, because no record may be written for them: their site
// is paused, has not been heard since our start, or no longer lists them. One that is withheld waits in local/lost-copies.ts.

import { because, type Reason } from '../../model/reason.ts';
import type { InstanceStatus, Service } from '../../model/service.ts';
import type { LocalCopy, LocalService } from '../local/local-view.ts';
import type { LostCopy } from '../local/lost-copies.ts';
import type { HeldRemovals } from './held-removals.ts';
import { hostLocalReason } from '../rules/address-scope.ts';
import { heedsStatus } from '../rules/copy-status.ts';
import { isRouted } from '../rules/routed-copy.ts';
import { isCallable, stageToYieldTo } from '../plan/alternatives.ts';
import { isInQuarantine } from '../plan/copy-policy.ts';
import { findRemovalCause } from '../plan/evidence.ts';
import { offerOf, withheldBeside, type Better, type Fallback } from '../plan/offer.ts';
import type { ServicePlan } from '../plan/plan.ts';
import type { SyncState } from '../plan/state.ts';

export interface StandingSources {
  readonly state: SyncState;
  readonly held: HeldRemovals;
  readonly writer: { statusFor(copy: LocalCopy, service: Service): InstanceStatus };
}

export interface StandingReview {
  /** Whether one of them is as good as an offered copy. */
  readonly works: boolean;
  /** Those that have to leave the registry, and why. */
  readonly withheld: ReadonlyMap<LocalCopy, Reason>;
  /** Those that have to be registered again, and why. */
  readonly restored: ReadonlyMap<LostCopy, Reason>;
}

interface Standing extends LostCopy {
  /** Its site is known to have lost it. */
  readonly isMissing: boolean;
}

const nothing: StandingReview = { works: false, withheld: new Map(), restored: new Map() };

/** Also brings the lost copies of the service up to date. */
export function reviewStanding(sources: StandingSources, plan: ServicePlan): StandingReview {
  const { state } = sources;
  const { keyText, desired } = plan;
  const local = state.view.byKey(keyText);
  const restored = new Map<LostCopy, Reason>();
  const standing = local === undefined ? [] : standingIn(sources, plan, local);
  const lost = state.lost.of(keyText);
  if (standing.length + lost.length + desired.leftOut.length === 0) return nothing;
  const parked = parkWithheld(state, plan, local);
  for (const each of lost) {
    const reason = restoreReason(sources, each, plan);
    if (reason === undefined) continue;
    restored.set(each, reason);
    standing.push({ ...each, isMissing: isMissing(state, each.copy) });
  }
  const fallbacks = standing.map((each) => fallbackOf(sources, each));
  const works = standing.some(
    (each, index) =>
      !each.isMissing && fallbacks[index] === undefined && isCallable(each.copy.instance),
  );
  const service = standing[0]?.local.service;
  const betterFor =
    works || service === undefined
      ? (): Better => 'own-version'
      : state.alternatives.betterFor(keyText, service, desired.instances);
  // A pause must not leave a copy among instances of another environment or protocol.
  const barred = new Map(
    desired.leftOut.flatMap(({ code, copyId, reason }) =>
      code === 'barred' ? [[copyId, reason] as const] : [],
    ),
  );
  const withheld = new Map<LocalCopy, Reason>();
  for (const [index, each] of standing.entries()) {
    const fallback = fallbacks[index];
    const isRegistered = local?.copies.has(idOf(each)) === true;
    const reason =
      barred.get(idOf(each)) ??
      state.desired.bars.ofUnheard(each.copy, each.local) ??
      (fallback && withheldBeside(fallback, betterFor(stageToYieldTo(isRegistered))));
    if (reason === undefined) continue;
    state.lost.park(each, reason);
    parked.add(idOf(each));
    if (isRegistered) withheld.set(each.copy, reason);
  }
  for (const each of lost) {
    if (parked.has(idOf(each))) restored.delete(each);
    else if (!restored.has(each)) state.lost.delete(each);
  }
  return { works, withheld, restored };
}

function standingIn(
  { state, held }: StandingSources,
  plan: ServicePlan,
  local: LocalService,
): Standing[] {
  const { keyText, unwanted } = plan;
  const { peers, desired } = state;
  const copies = unwanted.flatMap(({ copy, cause, parked }) => {
    const stays =
      cause.kind === 'unproven' ||
      peers.isPaused(copy.stamp.originCluster) ||
      (cause.kind !== 'decision' && held.holding(copy.instance.instanceId) !== undefined);
    return stays && parked === undefined ? copy : [];
  });
  const hasPause = [...desired.withAliases(keyText)].some(({ peer }) =>
    peers.isPaused(peer.cluster),
  );
  for (const { contribution, copyId } of hasPause ? plan.desired.instances : []) {
    const copy = peers.isPaused(contribution.peer.cluster) ? local.copies.get(copyId) : undefined;
    if (copy !== undefined) copies.push(copy);
  }
  // Copies of a site that never connected may belong to another syncer (plan/orphaned-copies.ts).
  return copies
    .filter(({ stamp }) => peers.originOf(stamp.originCluster)?.lastHeardMs !== undefined)
    .map((copy) => ({ copy, local, isMissing: isMissing(state, copy) }));
}

/**
 * Parks the withheld copies of which there is a record, too: a restart or their registry may lose that. Returns their ids.
 * One whose original is not up would come back with an outdated status.
 */
function parkWithheld(
  { lost }: SyncState,
  plan: ServicePlan,
  local: LocalService | undefined,
): Set<string> {
  const ids = new Set<string>();
  for (const { code, copyId, reason, status } of plan.desired.leftOut) {
    if (code !== 'fallback' || status !== 'UP') continue;
    const copy = local?.copies.get(copyId);
    const known = local && copy ? { copy, local } : lost.get(plan.keyText, copyId);
    if (known === undefined) continue;
    lost.park(known, reason);
    ids.add(copyId);
  }
  return ids;
}

function isMissing({ peers }: SyncState, { stamp }: LocalCopy): boolean {
  const peer = peers.originOf(stamp.originCluster);
  const source = peer?.service(stamp.originService)?.instances.get(stamp.originInstance);
  return source?.unproven ?? peer?.position !== undefined;
}

function fallbackOf(
  { state, writer }: StandingSources,
  { copy, local }: LostCopy,
): Fallback | undefined {
  const { instanceId: copyId, endpoints } = copy.instance;
  const isDirect = !isRouted(copy.instance);
  const site = state.peers.presentNameOf(copy.stamp.originCluster);
  const status = writer.statusFor(copy, local.service);
  const isQuarantined =
    state.peers.all.get(site)?.isQuarantined === true || isInQuarantine(state, copy, local.service);
  const awaitsRoute =
    isDirect &&
    state.rules.hasVia &&
    state.peers.all.get(site)?.heardHere === false &&
    state.rules.importVerdict(local.service, site).via !== undefined;
  const offer = offerOf({
    outdated: awaitsRoute ? because('awaits-route', { cluster: site }) : undefined,
    quarantine:
      isQuarantined && status !== 'UP' ? because('in-quarantine', { cluster: site }) : undefined,
    status,
    address: state.addressFacts(site, {
      copyId,
      endpoints,
      isHostLocal: isDirect && hostLocalReason(endpoints) !== undefined,
      isAsRegistered: isDirect && state.rules.source.import.every((rule) => !rule.endpoints),
    }),
    unreachable: 'show',
    heedsStatus: heedsStatus(state.driver.kind),
  });
  return offer.kind === 'fallback' ? offer : undefined;
}

/**
 * Returns why a copy that is not in the registry must come back as it was; `undefined` if it is there, may go, or will be
 * written anew because its site still has it.
 */
function restoreReason(
  { state, held }: StandingSources,
  { copy, local, withheld }: LostCopy,
  { keyText, desired }: ServicePlan,
): Reason | undefined {
  const { stamp, instance } = copy;
  const { instanceId: id } = instance;
  const { originCluster: site } = stamp;
  const peer = state.peers.originOf(site);
  if (peer?.hasEnded === true) return undefined;
  if (state.view.byKey(keyText)?.copies.has(id) === true) return undefined;
  if (peer?.service(stamp.originService)?.instances.has(stamp.originInstance) === true) {
    // The present content has to wait for the end of a pause.
    return state.peers.isPaused(site) ? because('import-paused', { cluster: site }) : undefined;
  }
  const context = { state, desired, desiredState: state.desired, leftOut: undefined };
  const { kind, reason } = findRemovalCause(copy, local, context);
  // A follower does not see the leader give up a parked copy.
  const mayBeHeld = withheld === undefined || state.leads || held.get(id) !== undefined;
  const stays = kind === 'unproven' || (kind === 'absence' && mayBeHeld) || held.isKept(id);
  return stays ? reason : undefined;
}

function idOf({ copy }: LostCopy): string {
  return copy.instance.instanceId;
}
