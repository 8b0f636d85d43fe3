// Tells another site which services have all their copies here. It names the exceptions, which are usually few.

import { textArgument } from '../../../proto/health.ts';
import { maxGaps, serviceDigest, type Coverage } from '../../model/import-report.ts';
import type { ConsumerViews } from '../measure/consumer-views.ts';
import type { PeerState } from '../peers/peer-state.ts';
import type { ServicePlan } from '../plan/plan.ts';
import type { Plans } from '../plan/plans.ts';
import type { SyncState } from '../plan/state.ts';

/** In a larger pool a site only learns about its own services, because every report would name every site. */
const maxOrigins = 24;

interface Gaps {
  readonly leftOut: number[];
  readonly incomplete: number[];
}

/** A service of a site, and whether rules leave out all its instances. */
type PlanGaps = readonly { site: string; digest: number; isLeftOut: boolean }[];

const byPlan = new WeakMap<ServicePlan, PlanGaps>();
/** `Plans.counts` is a new object after every change of a plan. */
const byCounts = new WeakMap<object, ReadonlyMap<string, Gaps>>();

interface CoverageSources {
  readonly state: SyncState;
  readonly plans: Plans;
  readonly consumerViews: Pick<ConsumerViews, 'countsOf'>;
}

export function coverageFor(
  { state, plans, consumerViews }: CoverageSources,
  reader: PeerState,
): Coverage {
  const { peers, isAnswering } = state;
  const known = peers.all.size > maxOrigins ? [reader] : [...peers.all.values()];
  const origins = known.flatMap((peer) => {
    const { cluster, provesAbsence, isClosed, health } = peer;
    // Nobody else may learn what a site offers to this one alone.
    if (peer !== reader && health.limited === true) return [];
    if (!isAnswering || !provesAbsence || isClosed) return [];
    // A site without counts has nothing that differs, which saves a pass over all plans.
    const gaps = plans.counts.has(cluster) ? gapsOf(plans, state.cluster).get(cluster) : undefined;
    const { leftOut = [], incomplete: unwritten = [] } = gaps ?? {};
    const impaired = consumerViews.countsOf(cluster).impairedServices.map(serviceDigest);
    const incomplete = [...new Set([...unwritten, ...impaired])];
    return leftOut.length + incomplete.length > maxGaps ? [] : [{ cluster, leftOut, incomplete }];
  });
  return { origins };
}

function gapsOf(plans: Plans, here: string): ReadonlyMap<string, Gaps> {
  const cached = byCounts.get(plans.counts);
  if (cached !== undefined) return cached;
  const found = new Map<string, Gaps>();
  for (const { plan } of plans.all()) {
    let gaps = byPlan.get(plan);
    if (gaps === undefined) byPlan.set(plan, (gaps = gapsOfPlan(plan, here)));
    for (const { site, digest, isLeftOut } of gaps) {
      const ofSite = found.get(site) ?? { leftOut: [], incomplete: [] };
      found.set(site, ofSite);
      (isLeftOut ? ofSite.leftOut : ofSite.incomplete).push(digest);
    }
  }
  byCounts.set(plans.counts, found);
  return found;
}

const noGaps: PlanGaps = [];

function gapsOfPlan(
  { adds, updates, unchanged, unwanted, desired }: ServicePlan,
  here: string,
): PlanGaps {
  const marked = unchanged.filter(({ wanted }) => wanted.quarantined);
  const waiting = [...adds, ...[...updates, ...marked].map(({ wanted }) => wanted)];
  if (waiting.length + unwanted.length + desired.leftOut.length === 0) return noGaps;
  const gaps = new Map<string, PlanGaps[number]>();
  const note = (site: string, serviceId: string, isLeftOut: boolean): void => {
    const name = `${site}\n${serviceId}`;
    const gap = gaps.get(name);
    if (gap === undefined) gaps.set(name, { site, digest: serviceDigest(serviceId), isLeftOut });
    else gap.isLeftOut &&= isLeftOut;
  };
  const copied = new Set(desired.instances.map(({ contribution }) => contribution));
  for (const { contribution, code, reason } of desired.leftOut) {
    // Its twin is a native here, so nothing is lacking. At a third site, the reader must not count two copies.
    if (code === 'twin' && textArgument(reason, 'cluster') === here) continue;
    if (code === 'other-tool') continue;
    const isLeftOut = code === 'import-rule' && !copied.has(contribution);
    note(contribution.peer.cluster, contribution.source.serviceId, isLeftOut);
  }
  for (const { contribution } of waiting) {
    note(contribution.peer.cluster, contribution.source.serviceId, false);
  }
  for (const { copy } of unwanted) note(copy.stamp.originCluster, copy.stamp.originService, false);
  return [...gaps.values()];
}
