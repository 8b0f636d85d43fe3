// Tells another site which services have all their copies here. It names the exceptions, which are usually few.

import type { WithheldOfService } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { textArgument } from '../../../proto/status/health.ts';
import { maxGaps, serviceDigest, type Coverage } from '../../model/import-report.ts';
import type { ConsumerViews } from '../measure/consumer-views.ts';
import type { PeerState } from '../peers/peer-state.ts';
import { isReserve } from '../plan/offer.ts';
import type { PlanIndex } from '../plan/plan-index.ts';
import type { ServicePlan } from '../plan/plan.ts';
import type { Plans, PlanSummary } from '../plan/plans.ts';
import type { SyncState } from '../plan/state.ts';

/** In a larger pool a site only learns about its own services, because every report would name every site. */
const maxOrigins = 24;

/** A service of a site, and whether rules leave out all its instances. */
interface Gap {
  readonly digest: number;
  isLeftOut: boolean;
  /** Set if fallbacks are withheld, and the other copies are as planned. */
  rest?: Omit<WithheldOfService, 'service'> | undefined;
}

const indexes = new WeakMap<Plans, PlanIndex<PlanSummary, readonly Gap[]>>();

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
    const leftOut: number[] = [];
    const incomplete = new Set<number>();
    const withheld: WithheldOfService[] = [];
    const isTooMany = (): boolean => leftOut.length + incomplete.size > maxGaps;
    // A site without counts has nothing that differs.
    for (const gaps of plans.counts.has(cluster) ? gapsOf(plans, state.cluster, cluster) : []) {
      for (const { digest, isLeftOut, rest } of gaps) {
        if (isLeftOut) leftOut.push(digest);
        else incomplete.add(digest);
        if (rest !== undefined) withheld.push({ service: digest, ...rest });
      }
      if (isTooMany()) return [];
    }
    const { impairedServices } = consumerViews.countsOf(cluster);
    for (const serviceId of impairedServices) incomplete.add(serviceDigest(serviceId));
    return isTooMany() ? [] : [{ cluster, leftOut, incomplete: [...incomplete], withheld }];
  });
  return { origins };
}

/** Returns the gaps of a site, plan by plan. */
function gapsOf(plans: Plans, here: string, site: string): Iterable<readonly Gap[]> {
  const index = indexes.get(plans) ?? plans.index(({ plan }) => gapsOfPlan(plan, here));
  indexes.set(plans, index);
  index.update();
  return index.bySite.get(site)?.values() ?? [];
}

const noGaps: ReadonlyMap<string, readonly Gap[]> = new Map();

function gapsOfPlan(
  { adds, updates, unchanged, unwanted, desired }: ServicePlan,
  here: string,
): ReadonlyMap<string, readonly Gap[]> {
  const marked = unchanged.filter(({ quarantined }) => quarantined);
  const waiting = [...adds, ...updates.map(({ wanted }) => wanted), ...marked];
  if (waiting.length + unwanted.length + desired.leftOut.length === 0) return noGaps;
  const bySite = new Map<string, Map<string, Gap>>();
  const note = (site: string, serviceId: string, isLeftOut: boolean): Gap => {
    const gaps = bySite.get(site) ?? new Map<string, Gap>();
    const gap = gaps.get(serviceId) ?? { digest: serviceDigest(serviceId), isLeftOut };
    gap.isLeftOut &&= isLeftOut;
    bySite.set(site, gaps.set(serviceId, gap));
    return gap;
  };
  const copied = Map.groupBy(desired.instances, ({ contribution }) => contribution);
  for (const { contribution, code, reason } of desired.leftOut) {
    // Its twin is a native here, so nothing is lacking. At a third site, the reader must not count two copies.
    if (code === 'twin' && textArgument(reason, 'cluster') === here) continue;
    if (code === 'other-tool') continue;
    const isFallback = code === 'fallback' || isReserve(reason);
    const isLeftOut = code === 'import-rule' && !isFallback && !copied.has(contribution);
    const gap = note(contribution.peer.cluster, contribution.source.serviceId, isLeftOut);
    if (!isFallback || gap.rest !== undefined) continue;
    const copies = copied.get(contribution) ?? [];
    gap.rest = { copies: copies.length, up: copies.filter(({ status }) => status === 'UP').length };
  }
  for (const { contribution } of waiting) {
    note(contribution.peer.cluster, contribution.source.serviceId, false).rest = undefined;
  }
  for (const { copy } of unwanted) {
    note(copy.stamp.originCluster, copy.stamp.originService, false).rest = undefined;
  }
  return new Map([...bySite].map(([site, gaps]) => [site, [...gaps.values()]]));
}
