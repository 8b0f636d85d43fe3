// What other rules would remove: copies here, and our own services at other sites.

import type { RuleLoss } from '../../../proto/gen/syncer/control/v1/control.ts';
import { countOf } from '../../../proto/rules/losses.ts';
import { hasPausedExport } from '../../../proto/status/site-state.ts';
import type { GuardLimits, Rules } from '../../model/rules.ts';
import { serviceTitle } from '../../model/service.ts';
import type { Steps } from '../../support/steps.ts';
import type { SyncEngine } from '../../sync/types.ts';
import { judgeAbsences } from '../../sync/plan/guard.ts';
import type { ReplicaEngine } from '../../sync/engine.ts';

/** Returns the copies that `rules` would remove and the present rules would not, the most first. */
export function* lossesUnder(
  engine: Pick<SyncEngine, 'planInSteps'>,
  rules: Rules,
): Steps<RuleLoss[]> {
  const present = yield* engine.planInSteps();
  const going = new Set(present.items.map(({ action, instanceId }) => action + instanceId));
  const losses = new Map<string, RuleLoss>();
  const add = (service: string, site: string, count: number): void => {
    const id = `${site} ${service}`;
    losses.set(id, { service, cluster: site, count: (losses.get(id)?.count ?? 0) + count });
  };
  const { items, withdrawn = [] } = yield* engine.planInSteps(rules);
  for (const { action, instanceId, service, cluster, reason } of items) {
    if (action !== 'remove' || going.has(action + instanceId)) continue;
    // A copy that gets another name is not lost.
    if (reason.key === 'reason.place-later') continue;
    add(serviceTitle(service), cluster, 1);
  }
  for (const { service, count } of withdrawn) add(serviceTitle(service), '', count);
  return [...losses.values()].sort((a, b) => b.count - a.count);
}

/**
 * How long changed rules wait after a start until the registry has been read and the other sites have connected. It has
 * to be shorter than `startGraceMs` (sync/rules/absence.ts): the new rules may be there to keep the copies of a silent site.
 */
const timeoutMs = 30_000;

/** Returns whether `lossesUnder` knows the copies and what rules would do to them, or has waited long enough for it. */
export function knowsLosses(
  engine: Pick<ReplicaEngine, 'status' | 'viewed'>,
  nowMs: number,
): boolean {
  const { conditionSinceMs, peers } = engine.status();
  if (!engine.viewed) return nowMs - conditionSinceMs >= timeoutMs;
  return peers.every((peer) => {
    const { copies, link, isWhole, sinceMs } = peer;
    const isSilent = link !== 'connected' || peer.originHealth === 'unknown';
    const isAbsent = isSilent && nowMs - sinceMs >= timeoutMs;
    // Nothing arrives during a pause, however long the rules wait.
    const isPaused = peer.paused || hasPausedExport(peer);
    return copies === 0 || isWhole === true || isAbsent || isPaused;
  });
}

/**
 * Returns whether a person has to agree, because more copies of one site would go than the guard allows without proof.
 * Our services at other sites are judged together.
 */
export function isMassLoss(
  engine: Pick<SyncEngine, 'status'>,
  losses: readonly RuleLoss[],
  limits: GuardLimits,
): boolean {
  const { peers, exportedInstances } = engine.status();
  const copiesOf = new Map(peers.map(({ cluster, copies }) => [cluster, copies]));
  return [...new Set(losses.map(({ cluster }) => cluster))].some((site) => {
    const lost = countOf(losses.filter((loss) => loss.cluster === site));
    const copies = site === '' ? exportedInstances : (copiesOf.get(site) ?? 0);
    return judgeAbsences({ lost, copies, limits }) !== undefined;
  });
}
