// The facts for a decision about held removals, by site and by service. Each request takes a pass over the held
// copies, so nothing is kept up to date while nobody asks.

import { isLosing } from '../../../proto/control/held-facts.ts';
import type {
  HeldCopy,
  HeldCounts,
  HeldGroup,
  HeldService,
  HeldSite,
  ReviewHeldResponse,
  MissingService,
} from '../../../proto/gen/syncer/control/v1/held.ts';
import type { Incident } from '../../model/incident.ts';
import { withoutParameters, type Instance, type ServiceKey } from '../../model/service.ts';
import type { HeldRemoval } from '../../store/ports.ts';
import type { ProbeResult } from '../peers/prober.ts';
import { causeOfHeld } from './held-cause.ts';

type Listed = Pick<Instance, 'endpoints' | 'status'>;

interface ServiceHere {
  readonly service: Pick<ServiceKey, 'name' | 'app' | 'version'>;
  readonly natives: ReadonlyMap<string, Listed>;
  readonly copies: ReadonlyMap<string, { readonly instance: Listed }>;
}

export interface HeldSources {
  removals(): readonly HeldRemoval[];
  /** The services here that contain copies from a site. */
  servicesOf(site: string): Iterable<ServiceHere>;
  copiesOf(site: string): number;
  /** The instances in the registry of a site, if that is known. */
  listedAt?(site: string): number | undefined;
  /** What the registry here has lost, while the syncer waits for it. */
  awaited?():
    | { readonly instances: number; readonly services: readonly MissingService[] }
    | undefined;
  answerOf(copyId: string): ProbeResult | undefined;
  incidents(): readonly Incident[];
  /** What waits at each other site, by the origin of the copies; `undefined` if that is not known. */
  elsewhere(): ReadonlyMap<string, Readonly<Record<string, number>> | undefined>;
}

interface Filter {
  /** Empty: all. */
  readonly cluster: string;
  readonly text: string;
}

/** The held removals of one service of one site. */
interface Group {
  readonly row: HeldService & { readonly counts: HeldCounts };
  readonly removals: readonly HeldRemoval[];
  readonly here: ServiceHere | undefined;
  /** The instances of the service that are up here, held or not. */
  readonly up: number;
}

/** Returns the whole review, with all services that match. */
export function reviewHeld(sources: HeldSources, { cluster, text }: Filter): ReviewHeldResponse {
  const groups = groupsOf(sources, cluster);
  const sites = [...Map.groupBy(groups, ({ row }) => row.cluster)]
    .map(([name, some]) => reviewSite(sources, name, some))
    .sort((a, b) => b.counts.waiting - a.counts.waiting || a.cluster.localeCompare(b.cluster));
  const part = text.toLowerCase();
  const services = groups
    .filter((group) => group.removals.some((removal) => matches(group, removal, part)))
    .map(({ row }) => row);
  const others = [...sources.elsewhere()].sort(([a], [b]) => a.localeCompare(b));
  return {
    sites,
    services,
    total: services.length,
    elsewhere: others.flatMap(([site, held = {}]) =>
      Object.entries(held)
        .filter(([of, waiting]) => waiting > 0 && (cluster === '' || of === cluster))
        .map(([of, waiting]) => ({ site, cluster: of, waiting })),
    ),
    unknownAt: others.filter(([, held]) => held === undefined).map(([site]) => site),
  };
}

/** Returns the held copies that match, in the order of their services. `originServiceId` may be empty. */
export function heldCopies(
  sources: HeldSources,
  { cluster, text, originServiceId }: Filter & { readonly originServiceId: string },
): readonly HeldCopy[] {
  const part = text.toLowerCase();
  return groupsOf(sources, cluster)
    .filter(({ row }) => originServiceId === '' || row.originServiceId === originServiceId)
    .flatMap((group) =>
      group.removals
        .filter((removal) => matches(group, removal, part))
        .map(({ id, decision, heldSinceMs, keepUntilMs }) => ({
          id,
          cluster: group.row.cluster,
          service: group.row.name,
          endpoint: endpointOf(group, id),
          answer: sources.answerOf(id) ?? 'unknown',
          decision,
          heldSinceMs,
          keepUntilMs,
          leftUp: group.row.leftUp,
          isLast: group.up === Number(group.here?.copies.get(id)?.instance.status === 'UP'),
        })),
    );
}

/** Returns the ids of the removals that a group stands for. */
export function idsOfGroup(
  sources: HeldSources,
  group: HeldGroup,
  withKept = false,
): readonly string[] {
  const services = new Set(group.originServiceIds);
  const isMeant = ({ decision, originServiceId }: HeldRemoval): boolean =>
    services.size === 0
      ? decision === 'waiting' || (withKept && decision === 'keep')
      : decision !== 'approved' && services.has(originServiceId);
  return sources
    .removals()
    .filter((held) => held.cluster === group.cluster && held.heldSinceMs <= group.heldUntilMs)
    .filter(isMeant)
    .map(({ id }) => id);
}

function groupsOf(sources: HeldSources, wanted: string): readonly Group[] {
  return [...Map.groupBy(sources.removals(), ({ cluster }) => cluster)]
    .filter(([site]) => wanted === '' || site === wanted)
    .flatMap(([site, removals]) => groupsOfSite(sources, site, removals))
    .sort(
      ({ row: a }, { row: b }) =>
        Number(isLosing(b)) - Number(isLosing(a)) ||
        b.counts.waiting - a.counts.waiting ||
        a.name.localeCompare(b.name) ||
        a.version.localeCompare(b.version),
    );
}

function groupsOfSite(
  sources: HeldSources,
  site: string,
  all: readonly HeldRemoval[],
): readonly Group[] {
  const byId = new Map(all.map((removal) => [removal.id, removal]));
  const places = new Map<
    string,
    { readonly here: ServiceHere; up: number; leaving: number; keptUp: number }
  >();
  for (const here of sources.servicesOf(site)) {
    const place = { here, up: 0, leaving: 0, keptUp: 0 };
    for (const { status } of here.natives.values()) if (status === 'UP') place.up += 1;
    for (const [id, { instance }] of here.copies) {
      const removal = byId.get(id);
      if (removal !== undefined) places.set(removal.originServiceId, place);
      if (instance.status !== 'UP') continue;
      place.up += 1;
      if (removal !== undefined) place[removal.decision === 'keep' ? 'keptUp' : 'leaving'] += 1;
    }
  }
  return [...Map.groupBy(all, ({ originServiceId }) => originServiceId)].map(
    ([originServiceId, removals]) => {
      const { here, up = 0, leaving = 0, keptUp = 0 } = places.get(originServiceId) ?? {};
      const { name = originServiceId, app = '', version = '' } = here?.service ?? {};
      const counts = countsOf(sources, removals);
      const row = {
        cluster: site,
        originServiceId,
        name,
        app,
        version,
        counts,
        leftUp: up - leaving,
        keptUp,
      };
      return { row, removals, here, up };
    },
  );
}

function countsOf(sources: HeldSources, removals: readonly HeldRemoval[]): HeldCounts {
  const counts = { waiting: 0, kept: 0, approved: 0, answering: 0, notAnswering: 0 };
  for (const { id, decision } of removals) {
    counts[decision === 'keep' ? 'kept' : decision] += 1;
    const answer = decision === 'waiting' ? sources.answerOf(id) : undefined;
    if (answer !== undefined) counts[answer === 'open' ? 'answering' : 'notAnswering'] += 1;
  }
  return counts;
}

function reviewSite(
  sources: HeldSources,
  site: string,
  groups: readonly Group[],
): HeldSite & { readonly counts: HeldCounts } {
  const sum = (name: keyof HeldCounts): number =>
    groups.reduce((total, { row }) => total + row.counts[name], 0);
  const waiting = sum('waiting');
  let [firstHeldMs, lastHeldMs] = [Infinity, 0];
  for (const { heldSinceMs, decision } of groups.flatMap(({ removals }) => removals)) {
    lastHeldMs = Math.max(lastHeldMs, heldSinceMs);
    // Copies that were kept long ago may have had another cause.
    if (waiting === 0 || decision === 'waiting') firstHeldMs = Math.min(firstHeldMs, heldSinceMs);
  }
  return {
    cluster: site,
    counts: {
      waiting,
      kept: sum('kept'),
      approved: sum('approved'),
      answering: sum('answering'),
      notAnswering: sum('notAnswering'),
    },
    copies: sources.copiesOf(site),
    listed: sources.listedAt?.(site),
    services: groups.filter(({ row }) => row.counts.waiting > 0).length,
    losing: groups.filter(({ row }) => isLosing(row)).length,
    losingWithKept: groups.filter(({ row }) => isLosing(row, true)).length,
    firstHeldMs,
    lastHeldMs,
    ...causeOfHeld(site, firstHeldMs, sources.incidents()),
  };
}

function endpointOf({ here }: Group, id: string): string {
  return withoutParameters(here?.copies.get(id)?.instance.endpoints[0] ?? '');
}

function matches(group: Group, { id, originInstanceId }: HeldRemoval, part: string): boolean {
  if (part === '') return true;
  const { name, app, originServiceId } = group.row;
  return [name, app, originServiceId, id, originInstanceId, endpointOf(group, id)].some((field) =>
    field.toLowerCase().includes(part),
  );
}
