// The plan for one service: the difference between what should be there and what is there. It has no side effects.

import { serviceCenterKind } from '../../model/frameworks.ts';
import { because } from '../../model/reason.ts';
import type { LocalCopy, LocalService } from '../local/local-view.ts';
import type { LostCopy } from '../local/lost-copies.ts';
import { absencePhase } from '../rules/absence.ts';
import { serviceContentHash } from '../rules/copy.ts';
import { isListOutdated } from './access-lists.ts';
import { contentOwner } from './conflicts.ts';
import { whenEmpty, withContracts, type EmptyService } from './contracts.ts';
import type { DesiredState } from './desired-state.ts';
import type { Contribution, DesiredInstance, DesiredService } from './desired.ts';
import { findRemovalCause } from './evidence.ts';
import type { RemovalCause } from './guard.ts';
import { desiredBesideOthers } from './other-writers.ts';
import type { SyncState } from './state.ts';

/** A copy that exists and is unwanted, and why. */
export interface Unwanted {
  readonly copy: LocalCopy;
  readonly cause: RemovalCause;
  /** Set if it is kept from callers, and so not in the registry. */
  readonly parked?: LostCopy;
}

/** A copy that is missing at its origin, with its service. */
export interface MissingCopy {
  readonly keyText: string;
  readonly unwanted: Unwanted;
}

export interface ServicePlan {
  readonly keyText: string;
  /** The service is missing, and has to be created from this. */
  readonly create: Contribution | undefined;
  /** A syncer made the service, and its content has to be updated from this. */
  readonly update: Contribution | undefined;
  /** A syncer made the service, and an application has registered in it since: it becomes native. */
  readonly release: boolean;
  /** A syncer made the service, it is empty, and no peer exports it any more, or its contracts are in the way. */
  readonly remove: boolean;
  readonly adds: readonly DesiredInstance[];
  readonly updates: readonly { readonly wanted: DesiredInstance; readonly actual: LocalCopy }[];
  readonly unchanged: readonly DesiredInstance[];
  readonly unwanted: readonly Unwanted[];
  readonly desired: DesiredService;
}

export interface PlanInput {
  readonly keyText: string;
  readonly local: LocalService | undefined;
  readonly desired: DesiredService;
  /** Services of peers that belong here, without excluded ones. */
  readonly contributions: readonly Contribution[];
  /** The site that the service was made from provably no longer exports it. */
  readonly abandoned: boolean;
  /** Set if a syncer made the service at a registry that stores contracts. */
  readonly contracts?: EmptyService | undefined;
  readonly keepsAccessLists?: boolean;
  /** Parked copies of which there is no record. They are judged like those in the registry. */
  readonly parked?: readonly LostCopy[];
  readonly cause: (copy: LocalCopy, local: LocalService) => RemovalCause;
}

/** Plans a service from what is known now; a preview passes its desired state, which may have other rules. */
export function computePlan(
  state: SyncState,
  keyText: string,
  preview?: DesiredState,
): ServicePlan {
  const desiredState = preview ?? state.desired;
  const local = state.view.byKey(keyText);
  const desired = desiredBesideOthers(state, keyText, desiredState, preview !== undefined);
  const leftOut = new Map(desired.leftOut.map((each) => [each.copyId, each]));
  const maker = local?.madeBy === undefined ? undefined : state.peers.all.get(local.madeBy);
  const offered = [...desiredState.withAliases(keyText)];
  const contracts =
    local?.madeBy === undefined || state.driver.kind !== serviceCenterKind
      ? undefined
      : whenEmpty(local, maker, {
          rules: desiredState.rules,
          isMoving: state.moves.isAnyKnown,
          offered,
        });
  return planService({
    keyText,
    local,
    desired,
    contributions: offered.filter(isWanted),
    contracts,
    keepsAccessLists: desiredState.keepsAccessLists(),
    parked: state.lost.parkedOf(keyText).filter(({ copy }) => !hasRecord(state, copy)),
    abandoned: maker?.provesAbsence === true || maker?.isClosed === true,
    cause: (copy, service) =>
      echoCause(state, copy) ??
      findRemovalCause(copy, service, {
        state,
        desired,
        desiredState,
        leftOut: leftOut.get(copy.instance.instanceId),
      }),
  });
}

function hasRecord({ peers }: SyncState, { stamp }: LocalCopy): boolean {
  const source = peers.originOf(stamp.originCluster)?.service(stamp.originService);
  return source?.instances.has(stamp.originInstance) === true;
}

/** A registry's own replication brings back the copies that another site has of our instances. They are duplicates. */
function echoCause({ cluster, driver }: SyncState, { stamp }: LocalCopy): RemovalCause | undefined {
  const isEcho = stamp.originCluster === cluster && driver.builtIn?.replication?.() !== undefined;
  return isEcho ? { kind: 'decision', reason: because('replicated-back') } : undefined;
}

/** Whether neither a rule nor the absence policy excludes this contribution. */
function isWanted({ verdict, peer }: Contribution): boolean {
  if (peer.isClosed) return false;
  return verdict.included && absencePhase(verdict.absence, peer).phase !== 'expired';
}

/** Compares what should be there with what is there. The write queue puts the steps in order. */
export function planService(input: PlanInput): ServicePlan {
  const { keyText, local, desired, contributions, contracts } = input;
  const adds: DesiredInstance[] = [];
  const updates: { wanted: DesiredInstance; actual: LocalCopy }[] = [];
  const unchanged: DesiredInstance[] = [];
  const wantedIds = new Set<string>();
  for (const wanted of desired.instances) {
    wantedIds.add(wanted.copyId);
    const actual = local?.copies.get(wanted.copyId);
    if (actual === undefined) adds.push(wanted);
    else if (actual.hash === wanted.hash) unchanged.push(wanted);
    else updates.push({ wanted, actual });
  }
  const unwanted: Unwanted[] = [];
  if (local !== undefined) {
    for (const copy of local.copies.values()) {
      if (wantedIds.has(copy.instance.instanceId)) continue;
      unwanted.push({ copy, cause: input.cause(copy, local) });
    }
  }
  for (const parked of input.parked ?? []) {
    const { copy } = parked;
    if (local?.copies.has(copy.instance.instanceId) === true) continue;
    unwanted.push({ copy, cause: input.cause(copy, local ?? parked.local), parked });
  }
  const owner = ownerOf(local, contributions);
  const ours = local?.madeBy !== undefined;
  const release = ours && local.natives.size > 0;
  const empty = local?.natives.size === 0 && local.copies.size === 0;
  const isUnused =
    contracts === 'goes'
      ? adds.length === 0
      : contracts !== 'stays' && input.abandoned && contributions.length === 0;
  const remove = ours && empty && isUnused;
  const content = owner && local && contracts ? withContracts(owner, local, contributions) : owner;
  return {
    keyText,
    create: local === undefined && adds.length > 0 ? owner : undefined,
    update:
      ours && !release && !remove && content !== undefined && differs(local, content, input)
        ? content
        : undefined,
    release,
    remove,
    adds,
    updates,
    unchanged: unchanged.length === desired.instances.length ? desired.instances : unchanged,
    unwanted,
    desired,
  };
}

/** Returns the contribution that provides the content of a service made by a syncer (conflicts.ts). */
function ownerOf(
  local: LocalService | undefined,
  contributions: readonly Contribution[],
): Contribution | undefined {
  const own = contributions.filter(({ aliasOf }) => aliasOf === undefined);
  const candidates = own.length > 0 ? own : contributions;
  const site = contentOwner(
    local?.madeBy,
    candidates.map(({ peer }) => peer.cluster),
  );
  // A rule may give two services of one site the same name: the first id decides.
  return candidates
    .filter(({ peer }) => peer.cluster === site)
    .sort((left, right) => (left.source.serviceId < right.source.serviceId ? -1 : 1))[0];
}

function differs(local: LocalService, owner: Contribution, input: PlanInput): boolean {
  return (
    (input.keepsAccessLists === true && isListOutdated(local.service, owner.service)) ||
    local.madeBy !== owner.peer.cluster ||
    serviceContentHash(local.service) !== serviceContentHash(owner.service)
  );
}
