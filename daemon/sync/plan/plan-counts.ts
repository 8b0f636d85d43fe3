// Counts, for each site, how many of its instances look different to consumers here than at the origin. The plans
// already contain this, so it costs no request to the registry.

import type { DifferenceFigures } from '../../model/import-report.ts';
import { unreachableReason, type DesiredInstance } from './desired.ts';
import type { ServicePlan } from './plan.ts';

/**
 * A plan, and by copy id since when each instance has been different here or left out, in monotonic milliseconds. What
 * was left out before this process planned it for the first time has no entry.
 */
export interface DatedPlan {
  readonly plan: ServicePlan;
  readonly since: ReadonlyMap<string, number>;
}

/**
 * A write that has been due for this long counts as a difference, which a person may have to look at. Before, the site is
 * only catching up (`catchingUpAfterMs`).
 */
const differentAfterMs = 5_000;

const nothing: ReadonlyMap<string, number> = new Map();

/** Returns `since` of a `DatedPlan`. `before` is the previous one of the same service. */
export function differingSince(
  plan: ServicePlan,
  before: DatedPlan | undefined,
  nowMs: number,
): ReadonlyMap<string, number> {
  const { adds, updates, unwanted, desired } = plan;
  if (adds.length + updates.length + unwanted.length + desired.leftOut.length === 0) return nothing;
  const since = new Map<string, number>();
  const note = (id: string): void => void since.set(id, before?.since.get(id) ?? nowMs);
  for (const { copyId } of adds) note(copyId);
  for (const { wanted } of updates) note(wanted.copyId);
  for (const { copy } of unwanted) note(copy.instance.instanceId);
  if (before === undefined || desired.leftOut.length === 0) return since;
  const leftOutBefore = new Set(before.plan.desired.leftOut.map(({ copyId }) => copyId));
  for (const { copyId } of desired.leftOut) {
    if (before.since.has(copyId) || !leftOutBefore.has(copyId)) note(copyId);
  }
  return since;
}

export interface PlanCounts {
  /** Writes that are due. */
  pending: number;
  /** Since when the oldest of them has been due, monotonic. */
  pendingSinceMs: number;
  /** Copies that are missing at their origin. */
  missing: number;
  unproven: number;
  unreadable: number;
  excluded: number;
  conflicts: number;
  /** Copies that nobody can reach. */
  unreachable: number;
  /** Copies that are kept from callers. */
  withheld: number;
}

/** Whether connecting to a copy has failed. */
export type IsUnreachable = (copy: DesiredInstance) => boolean;

export function sumOf(all: Iterable<PlanCounts>): PlanCounts {
  const sum = { ...none };
  for (const count of all) {
    sum.pending += count.pending;
    sum.pendingSinceMs = Math.min(sum.pendingSinceMs, count.pendingSinceMs);
    sum.missing += count.missing;
    sum.unproven += count.unproven;
    sum.unreadable += count.unreadable;
    sum.excluded += count.excluded;
    sum.conflicts += count.conflicts;
    sum.unreachable += count.unreachable;
    sum.withheld += count.withheld;
  }
  return sum;
}

/** Returns the counts of a plan, by site. */
export function countPlan(
  { plan, since }: DatedPlan,
  isUnreachable: IsUnreachable,
): ReadonlyMap<string, PlanCounts> {
  const { adds, updates, unchanged, unwanted, desired } = plan;
  const unreachableCopies = unchanged.filter(
    (wanted) => wanted.isHostLocal || isUnreachable(wanted),
  );
  if (since.size + desired.leftOut.length + unreachableCopies.length === 0) return noCounts;
  const counts = new Map<string, PlanCounts>();
  const of = (site: string): PlanCounts => {
    let count = counts.get(site);
    if (count === undefined) counts.set(site, (count = { ...none }));
    return count;
  };
  const due = (site: string, id: string): void => {
    const count = of(site);
    count.pending += 1;
    count.pendingSinceMs = Math.min(count.pendingSinceMs, since.get(id) ?? Infinity);
  };
  for (const { contribution, copyId } of adds) due(contribution.peer.cluster, copyId);
  for (const { wanted } of updates) due(wanted.contribution.peer.cluster, wanted.copyId);
  for (const { copy, cause, parked } of unwanted) {
    const { originCluster } = copy.stamp;
    if (parked !== undefined) of(originCluster).withheld += 1;
    if (cause.kind === 'tombstone' || cause.kind === 'decision') {
      due(originCluster, copy.instance.instanceId);
    } else if (cause.kind === 'unproven') of(originCluster).unproven += 1;
    else of(originCluster).missing += 1;
  }
  for (const { contribution } of unreachableCopies) of(contribution.peer.cluster).unreachable += 1;
  for (const leftOut of desired.leftOut) {
    const { contribution, code } = leftOut;
    const count = of(contribution.peer.cluster);
    if (code === 'import-rule') count.excluded += 1;
    if (code === 'conflict') count.conflicts += 1;
    if (code === 'unreadable') count.unreadable += 1;
    if (code === 'fallback') count.withheld += 1;
    if (unreachableReason(leftOut) !== undefined) count.unreachable += 1;
  }
  return counts;
}

const noCounts: ReadonlyMap<string, PlanCounts> = new Map();
const none: PlanCounts = {
  pending: 0,
  pendingSinceMs: Infinity,
  missing: 0,
  unproven: 0,
  unreadable: 0,
  excluded: 0,
  conflicts: 0,
  unreachable: 0,
  withheld: 0,
};

/** Returns how many instances of a peer look different to consumers here. */
export function differenceFigures(
  counts: PlanCounts,
  at: { readonly isPaused: boolean; readonly provesAbsence: boolean; readonly nowMs: number },
): DifferenceFigures {
  const { pending, pendingSinceMs, missing, unproven, unreadable } = counts;
  const { excluded, conflicts, unreachable } = counts;
  const isDue = at.isPaused || at.nowMs - pendingSinceMs >= differentAfterMs;
  return {
    differences: (isDue ? pending : 0) + missing + unreadable + (at.provesAbsence ? unproven : 0),
    leftOut: excluded + conflicts,
    unreachable,
  };
}
