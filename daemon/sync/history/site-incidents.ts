// Joins the incidents of the replicas into those of their site. Pure. What several have observed counts once.

import type { Counter, Incident, IncidentKind, Tally } from '../../model/incident.ts';

type Sighting = Incident & { readonly node: string };

/** Only one replica records each of these. */
const ofOneReplica: ReadonlySet<IncidentKind> = new Set([
  'restart',
  'failed',
  'changes',
  'leader',
  'configured',
]);
/** Each replica counts only what was done there. */
const summed: readonly Counter[] = ['removed', 'back', 'withheld', 'offered', 'approved', 'kept'];
/** Replicas notice the same event within this time. */
const sameEventMs = 10_000;

/** `parts` are by replica. Returns the newest first. */
export function siteIncidents(
  parts: ReadonlyMap<string, readonly Incident[]>,
  leader: string | undefined,
): readonly Incident[] {
  const all = [...parts]
    .flatMap(([node, incidents]) => incidents.map((incident) => ({ ...incident, node })))
    .sort((a, b) => a.fromMs - b.fromMs || a.id - b.id);
  const observed = all.filter(({ kind }) => !ofOneReplica.has(kind));
  const bySubject = Map.groupBy(
    observed,
    ({ kind, cluster, service = '' }) => `${kind} ${cluster} ${service}`,
  );
  const hasLeader = leader !== undefined && parts.has(leader);
  const events = [...bySubject.values()]
    .flatMap(sameEvents)
    // What a single follower has seen may be a fault of its own machine. Without a leader, nobody knows better.
    .filter(
      (group) =>
        group.length > 1 ||
        group.some(
          ({ following, by, toMs }) =>
            !following || by !== undefined || (!hasLeader && toMs === undefined),
        ),
    )
    .flatMap((group) => joined(group, leader));
  // The ids of the replicas collide, and the time is the same wherever one asks.
  let id = 0;
  return [...all.filter(({ kind }) => ofOneReplica.has(kind)), ...events]
    .sort((a, b) => a.fromMs - b.fromMs)
    .map((incident) => ({ ...incident, id: (id = Math.max(id + 1, Math.floor(incident.fromMs))) }))
    .reverse();
}

/** Takes the sightings of one subject, oldest first. */
function sameEvents(sightings: readonly Sighting[]): readonly (readonly Sighting[])[] {
  const groups: Sighting[][] = [];
  for (const sighting of sightings) {
    const last = groups.at(-1);
    const isSame = last?.every(
      ({ node, toMs = Infinity }) =>
        node !== sighting.node && sighting.fromMs <= toMs + sameEventMs,
    );
    if (isSame === true) last?.push(sighting);
    else groups.push([sighting]);
  }
  return groups;
}

function joined(group: readonly Sighting[], leader: string | undefined): readonly Incident[] {
  const endOf = ({ toMs }: Incident): number => toMs ?? Number.MAX_SAFE_INTEGER;
  // The leader decides whether it goes on. The first end counts, because a replica that was down notices it late.
  const base =
    group.find(({ node, toMs }) => node === leader && toMs === undefined) ??
    group.toSorted((a, b) => endOf(a) - endOf(b))[0];
  if (base === undefined) return [];
  const counters = { ...base.counters };
  // The number of removals that still wait follows from the counters of one replica.
  for (const counter of base.kind === 'held' && base.toMs === undefined ? [] : summed) {
    const tallies = group.flatMap((each) => each.counters[counter] ?? []);
    if (tallies.length > 0) counters[counter] = sumOf(tallies);
  }
  const by = group.find((each) => each.by !== undefined)?.by;
  const fromMs = Math.min(...group.map((each) => each.fromMs));
  return [{ ...base, fromMs, counters, ...(by !== undefined && { by }) }];
}

function sumOf(tallies: readonly Tally[]): Tally {
  return {
    count: tallies.reduce((sum, { count }) => sum + count, 0),
    firstMs: Math.min(...tallies.map(({ firstMs }) => firstMs)),
    lastMs: Math.max(...tallies.map(({ lastMs }) => lastMs)),
  };
}
