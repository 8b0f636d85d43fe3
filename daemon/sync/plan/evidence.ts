// Gathers what is known about an unwanted copy; guard.ts weighs it.

import { hasPublicKey } from '../../model/frameworks.ts';
import { because } from '../../model/reason.ts';
import { instanceRecordKey } from '../../model/records.ts';
import { serviceTitle, addressText } from '../../model/service.ts';
import { isAlias, stampKeys } from '../../model/stamp.ts';
import { absencePhase, startGraceMs } from '../rules/absence.ts';
import { copyIdOf, endpointKeys, firstIdOf } from '../rules/copy.ts';
import { policyOf } from './copy-policy.ts';
import { isConfirmed, type Contribution, type DesiredService, type LeftOut } from './desired.ts';
import type { DesiredState } from './desired-state.ts';
import {
  awaiting,
  leftOutCause,
  removalCause,
  type RemovalEvidence,
  type RemovalCause,
  type Replacement,
} from './guard.ts';
import type { SyncState } from './state.ts';
import type { LocalCopy, LocalService } from '../local/local-view.ts';

interface EvidenceContext {
  readonly state: SyncState;
  /** What should be in the service. */
  readonly desired: DesiredService;
  readonly desiredState: DesiredState;
  /** Why the copy is not wanted although its peer exports the instance. */
  readonly leftOut: LeftOut | undefined;
}

/** Returns the reason to remove or keep a copy that is not wanted in `local`. */
export function findRemovalCause(
  copy: LocalCopy,
  local: LocalService,
  { state, desired, desiredState, leftOut }: EvidenceContext,
): RemovalCause {
  const { originCluster, originService, originInstance } = copy.stamp;
  if (originCluster === state.cluster) return { kind: 'unproven', reason: because('own-stamp') };
  const peer = state.peers.originOf(originCluster);
  if (peer === undefined) {
    return { kind: 'unproven', reason: because('cluster-unknown', { cluster: originCluster }) };
  }
  if (peer.closed !== undefined) {
    return { kind: 'decision', reason: because(peer.closed, { cluster: originCluster }) };
  }
  const source = peer.service(originService);
  const live = source?.instances.has(originInstance) === true;
  const contribution = source && desiredState.contributionOf(source);
  if (live && contribution && peer.cluster !== originCluster) {
    return renamedCause(copy, local, contribution, { state, desired, desiredState });
  }
  const excluded = leftOut ?? excludedBy(contribution);
  const successor = live ? atNewAddress(copy, local, desired) : undefined;
  if (live && contribution && excluded === undefined && !successor && isAlias(copy.instance)) {
    return aliasCause(copy, local, contribution, { state, desiredState });
  }
  const policy = policyOf(copy, local.service, peer, desiredState);
  const absence = absencePhase(policy, peer).phase;
  const key = instanceRecordKey({ serviceId: originService, instanceId: originInstance });
  const wasHeard = peer.lastHeardMs !== undefined;
  const isSilent = absence !== 'present' && peer.listeningForMs >= startGraceMs;
  const cause = removalCause({
    cluster: originCluster,
    leftOut: excluded,
    replacement:
      successor ??
      (live && contribution ? replacementOf(copy, contribution, state, desiredState) : undefined),
    // Copies of a site that never connected may belong to another syncer (orphaned-copies.ts).
    takenOver: wasHeard && isSilent ? takenOverBy(copy, local, desired) : undefined,
    live,
    removal: peer.removal(key),
    current: peer.hasLeft(key),
    provesAbsence: peer.provesAbsence,
    wasHeard,
    absence,
    policy: policy.kind,
  });
  // A rule may give many instances the address of one gateway.
  const isRewritten = (contribution?.verdict.endpoints.length ?? 0) > 0;
  return cause.kind === 'absence' && !isRewritten && hasReturned(copy, local, desired)
    ? { kind: 'decision', reason: because('registered-again', { cluster: originCluster }) }
    : cause;
}

/** Returns the reason to remove or keep a copy of a living instance, whose site has another name by now. */
function renamedCause(
  { stamp }: LocalCopy,
  local: LocalService,
  own: Contribution,
  { state, desired, desiredState }: Omit<EvidenceContext, 'leftOut'>,
): RemovalCause {
  const contribution =
    [...desiredState.withAliases(local.keyText)].find(({ source }) => source === own.source) ?? own;
  const { keyText, service, source, peer } = contribution;
  const instance = source.instances.get(stamp.originInstance);
  const copyId = instance === undefined ? '' : desiredState.copyId(contribution, instance);
  const leftOut = desired.leftOut.find((each) => each.copyId === copyId) ?? excludedBy(own);
  if (leftOut !== undefined) return leftOutCause(leftOut);
  return state.view.byKey(keyText)?.copies.has(copyId) === true
    ? {
        kind: 'decision',
        reason: because('renamed', { from: stamp.originCluster, to: peer.cluster }),
      }
    : awaiting({ keyText, where: serviceTitle(service), present: false });
}

/** For each plan, the wanted ids by `firstIdOf`. */
const wantedIds = new WeakMap<DesiredService, ReadonlyMap<string, string>>();

/** Returns the copy that replaces this one in its own service, because its address has changed. */
function atNewAddress(
  { instance }: LocalCopy,
  { keyText, service, copies }: LocalService,
  desired: DesiredService,
): Replacement | undefined {
  const ids =
    wantedIds.get(desired) ??
    new Map(desired.instances.map(({ copyId }) => [firstIdOf(copyId), copyId]));
  wantedIds.set(desired, ids);
  const copyId = ids.get(firstIdOf(instance.instanceId));
  if (copyId === undefined) return undefined;
  const where = `${serviceTitle(service)}, instance ${copyId}`;
  return { keyText, where, present: copies.has(copyId) };
}

/** For each plan, by `placeOf`: how many more copies are wanted than unwanted. */
const balances = new WeakMap<DesiredService, ReadonlyMap<string, number>>();

/** Whether the site of a missing instance lists another one at its address, whose copy is here. */
function hasReturned(copy: LocalCopy, local: LocalService, desired: DesiredService): boolean {
  if (copy.instance.endpoints.length === 0) return false;
  let balance = balances.get(desired);
  if (balance === undefined) {
    const wanted = new Set(desired.instances.filter(isConfirmed).map(({ copyId }) => copyId));
    const counts = new Map<string, number>();
    for (const [id, each] of local.copies) {
      const place = placeOf(each);
      counts.set(place, (counts.get(place) ?? 0) + (wanted.has(id) ? 1 : -1));
    }
    balances.set(desired, (balance = counts));
  }
  return (balance.get(placeOf(copy)) ?? -1) >= 0;
}

function placeOf({ stamp, instance }: LocalCopy): string {
  return `${stamp.originCluster}\n${addressText(instance)}`;
}

/** Returns the reason to remove or keep an alias of a living instance, whose spelling no site is known to use. */
function aliasCause(
  copy: LocalCopy,
  local: LocalService,
  contribution: Contribution,
  { state, desiredState }: Pick<EvidenceContext, 'state' | 'desiredState'>,
): RemovalCause {
  const { view, peers } = state;
  // After a restart, the site that uses the spelling may not have sent its export yet.
  for (const { copies } of view.versionsOf(local.keyText)) {
    for (const { stamp } of copies.values()) {
      const peer = peers.all.get(stamp.originCluster);
      if (peer?.provesAbsence === true || peer?.isClosed === true) continue;
      return { kind: 'unproven', reason: because('unproven', { cluster: stamp.originCluster }) };
    }
  }
  const replacement = replacementOf(copy, contribution, state, desiredState);
  const copyId = copyIdOf(copy.instance, copy.stamp);
  const isAwaited =
    !replacement.present &&
    desiredState
      .desired(contribution.keyText, view)
      .instances.some((each) => firstIdOf(each.copyId) === copyId);
  return isAwaited
    ? awaiting(replacement)
    : { kind: 'decision', reason: because('spelling-unused', { name: local.service.name }) };
}

/** Returns where a misplaced copy belongs, for an instance that is still exported. */
function replacementOf(
  { stamp, instance }: LocalCopy,
  contribution: Contribution,
  { view, alternatives }: SyncState,
  desiredState: DesiredState,
): Replacement {
  const { keyText, service, source } = contribution;
  // The id depends on other sites (kept-ids.ts), and on the addresses that the copy has had.
  const keepsId = stampKeys.adopted in instance.properties && !hasPublicKey(instance);
  const original = keepsId ? undefined : source.instances.get(stamp.originInstance);
  const copyId =
    original === undefined
      ? copyIdOf(instance, stamp)
      : desiredState.copyId(contribution, original);
  const title = serviceTitle(service);
  const where = instance.instanceId === copyId ? title : `${title}, instance ${copyId}`;
  const present =
    view.byKey(keyText)?.copies.has(copyId) === true || alternatives.doesWithout(keyText, copyId);
  return { keyText, where, present };
}

function excludedBy(contribution: Contribution | undefined): RemovalEvidence['leftOut'] {
  if (contribution === undefined || contribution.verdict.included) return undefined;
  return {
    code: 'import-rule',
    reason: because('excluded', { rule: contribution.verdict.ruleName }),
  };
}

/**
 * Returns the site that took over an instance of a silent site: it exports one with the same endpoint, whose copy
 * is already here. This happens when a site is renamed, or an application moves while we are away.
 */
function takenOverBy(
  copy: LocalCopy,
  local: LocalService,
  { instances }: DesiredService,
): { readonly cluster: string; readonly endpoint: string } | undefined {
  const endpoints = new Set(endpointKeys(copy.instance));
  for (const wanted of instances) {
    const there = local.copies.get(wanted.copyId);
    if (there === undefined || !isConfirmed(wanted)) continue;
    const { cluster } = wanted.contribution.peer;
    const endpoint = endpointKeys(there.instance).find((each) => endpoints.has(each));
    if (endpoint !== undefined && cluster !== copy.stamp.originCluster)
      return { cluster, endpoint };
  }
  return undefined;
}
