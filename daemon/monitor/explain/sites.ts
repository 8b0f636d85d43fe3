// Which sites have it: a line for this site, and for each that has it or does not know. The others are counted.

import type { Text, WhySite } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/status/health.ts';
import { routeText } from '../../../proto/status/site-state.ts';
import type { UnexportedService } from '../../model/consumer-view.ts';
import { isRegisteredTwice } from '../../model/move.ts';
import type { Decision } from '../../model/service-presence.ts';
import { isReserve } from '../../sync/plan/offer.ts';
import type { InstanceRow } from '../../sync/types.ts';
import { isCalled } from './absent.ts';
import { awaitsReplacement, registryProblem, type Site, type WhyFacts } from './facts.ts';
import { silentSince } from './present.ts';

type SiteLine = WhySite & { readonly text: Text };
type Counts = Readonly<Record<'count' | 'up' | 'leftOut' | 'fallbacks' | Decision, number>>;
const none: Counts = {
  count: 0,
  up: 0,
  leftOut: 0,
  fallbacks: 0,
  waiting: 0,
  keep: 0,
  approved: 0,
};

export function siteLines(facts: WhyFacts): SiteLine[] {
  const { cluster, sites, instances, traces, question, registry } = facts;
  const counts = new Map<string, Counts>();
  const blocked = Map.groupBy(
    instances.filter(
      ({ state, stateReason }) =>
        state === 'quarantined' && stateReason?.key.startsWith('reason.pool-') === true,
    ),
    ({ originCluster }) => originCluster,
  );
  const idOf = (row: InstanceRow): string => `${row.originCluster}\n${row.originInstanceId}`;
  const replacing = new Set(instances.filter(({ state }) => state === 'pending').map(idOf));
  let lost = 0;
  for (const row of instances) {
    const { originCluster, instance, state } = row;
    const decision = row.removal?.decision ?? (state === 'held' ? 'waiting' : undefined);
    if (row.hasLeft === true && decision === undefined) continue;
    if (awaitsReplacement(row) && replacing.has(idOf(row))) continue;
    if (state === 'native' && traces.get(row)?.lostMs !== undefined) {
      lost += 1;
      continue;
    }
    const before = counts.get(originCluster) ?? none;
    const { count, up, leftOut, fallbacks } = before;
    const isUp = instance.status === 'UP';
    counts.set(originCluster, {
      ...before,
      ...(decision !== undefined && { [decision]: before[decision] + 1 }),
      count: count + 1,
      fallbacks: fallbacks + Number(state === 'left-out' && isReserve(row.stateReason)),
      up: up + Number(isUp),
      leftOut: leftOut + Number(state === 'left-out' && !isRegisteredTwice(row.stateReason)),
    });
  }
  const countsOf = (name: string): Counts => counts.get(name) ?? none;
  const unexportedAt = (name: string, services: readonly UnexportedService[] = []) =>
    !counts.has(name) && services.some((each) => isCalled(question.name, each))
      ? textOf('why.site.keeps-back')
      : undefined;
  const lines = sites.flatMap((site) => {
    const text =
      lineOf(site, countsOf(site.cluster), blocked.get(site.cluster)?.length) ??
      unexportedAt(site.cluster, site.unexported?.services);
    return text === undefined ? [] : [{ cluster: site.cluster, text }];
  });
  const listed = new Set(lines.map((line) => line.cluster));
  const without = sites.filter((site) => !listed.has(site.cluster));
  const others =
    without.length > maxNamed
      ? [{ cluster: '', text: textOf('why.site.others', { count: without.length }) }]
      : without.map((site) => ({ cluster: site.cluster, text: textOf('why.site.none') }));
  const own =
    unexportedAt(cluster, registry.unexported) ??
    textOf(lost > 0 ? 'why.site.lost' : 'why.site.own', { ...countsOf(cluster), lost });
  const routes = new Map(sites.map((site) => [site.cluster, site.route]));
  const withRoute = (line: SiteLine): SiteLine => {
    const way = routes.get(line.cluster);
    const route = way && routeText(way);
    return route === undefined ? line : { ...line, route };
  };
  return [{ cluster, text: own }, ...[...lines, ...others].map(withRoute)];
}

/** How many sites without it are named. More are only counted. */
const maxNamed = 3;

/** Returns nothing for a site that answers and does not have it. */
function lineOf(site: Site, counts: Counts, blocked = 0): Text | undefined {
  if (site.withholds === true) return textOf('why.site.keeps-back');
  if (site.link !== 'connected') {
    const since = { elapsedSinceMs: silentSince(site) };
    return textOf('why.site.away', { link: site.link, since, count: counts.count });
  }
  if (site.excess !== undefined) return textOf('why.site.too-large');
  const how = registryProblem(site);
  if (site.isWhole === false && how !== 'paused') return textOf('why.site.not-read');
  if (how !== undefined) return textOf('why.site.unsure', { ...counts, how });
  if (counts.count === 0) return undefined;
  const { waiting: held, keep: kept, approved } = counts;
  const count = counts.count - held - kept - approved;
  if (count < counts.count) return textOf('why.site.held', { count, held, kept, approved });
  if (site.paused) return textOf('why.site.paused', { ...counts });
  // The status of these copies is ours, and says nothing about their originals.
  if (blocked > 0) return textOf('why.site.uncallable', { count: counts.count, blocked });
  if (counts.fallbacks === count) return textOf('why.site.fallback', { ...counts });
  return textOf(counts.leftOut > 0 ? 'why.site.left-out' : 'why.site.offers', { ...counts });
}
