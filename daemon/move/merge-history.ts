// Merges the stored incidents, site history and objectives of an old site with those of its successor. Pure. Both ran
// during the move, and what both recorded counts once.

import { snapshotKey } from '../config/live/change-recorder.ts';
import type { Incident, IncidentKind } from '../model/incident.ts';
import { callPortsPrefix } from '../store/leader-values.ts';
import { change, clip, decodeTrack, encodeTrack, fill } from '../sync/measure/state-track.ts';
import { inheritedPort } from '../sync/routes/port-table.ts';

type State = ReadonlyMap<string, string>;

export interface MovedSites {
  readonly from: string;
  readonly to: string;
  /** When the successor began to record. */
  readonly startMs: number;
}

/** Two daemons notice the same event within this time. */
export const sameEventMs = 10_000;

const incidentKey = /^incident(-\d+)?\//;
const trackPrefix = 'site-history/states/';
const samplePrefix = 'site-history/samples/';
const untilKey = 'site-history/until';
const objectivePrefix = 'objective/';
const aliveKey = 'alive';

/** Returns the small values of the successor, with the history in those of the old site. */
export function mergeHistory(old: State, own: State, sites: MovedSites): State {
  const merged = new Map([...own].filter(([key]) => !incidentKey.test(key)));
  // The successor takes over the ports and the file of the old site, which is no change that anybody could undo.
  merged.delete(snapshotKey);
  for (const [index, { prefix, ...incident }] of mergeIncidents(old, own, sites).entries()) {
    merged.set(`${prefix}${index + 1}`, JSON.stringify({ ...incident, id: index + 1 }));
  }
  for (const [key, value] of old) {
    if (key.startsWith(trackPrefix) && key !== trackPrefix + sites.to) {
      const ownKey = key === trackPrefix + sites.from ? trackPrefix + sites.to : key;
      merged.set(ownKey, mergeTrack(value, Number(old.get(untilKey) ?? 0), own.get(ownKey)));
    } else if (key.startsWith(callPortsPrefix) && /\/\d+$/.test(key)) {
      // Consumers of the old registry may still call its ports.
      merged.set(key, inheritedPort(value, own.get(key)));
    } else if (key.startsWith(samplePrefix) && !own.has(key)) {
      merged.set(key, renamedSample(value, sites));
    } else if (
      key.startsWith(objectivePrefix) &&
      !key.startsWith(`${objectivePrefix}${sites.to}/`)
    ) {
      // A day has only totals, and their sum would count the time of the move twice.
      if (measuredMs(value) > measuredMs(own.get(key))) merged.set(key, value);
    } else if ((key === untilKey || key === aliveKey) && !own.has(key)) merged.set(key, value);
  }
  return merged;
}

function measuredMs(day: string | undefined): number {
  return Number(day?.split(' ')[1] ?? 0);
}

function mergeTrack(old: string, untilMs: number, own: string | undefined): string {
  const track = decodeTrack(own);
  const { spans } = change(decodeTrack(old), undefined, Math.floor(untilMs / 1_000));
  const start = (track.spans[0] ?? track.open)?.from ?? Infinity;
  const before = clip(spans, 0, start);
  const [first, ...rest] = track.spans;
  // A state that lasted when the successor started has begun only once.
  const goesOn = first && before.some(({ state, to }) => state === first.state && to === start);
  const later =
    goesOn === true ? [{ ...first, count: Math.max(0, first.count - 1) }, ...rest] : track.spans;
  return encodeTrack(fill({ ...track, spans: later }, before));
}

/** The old site's figures about itself become those of the successor, and replace those of the link to it. */
function renamedSample(text: string, { from, to }: MovedSites): string {
  const [oldName, newName] = [`${JSON.stringify(from)} `, `${JSON.stringify(to)} `];
  return text
    .split('\n')
    .filter((line) => !line.startsWith(newName))
    .map((line) => (line.startsWith(oldName) ? newName + line.slice(oldName.length) : line))
    .join('\n');
}

/** An incident as sync/history/decision-log.ts stores it, with the prefix of its key. */
type Stored = Omit<Incident, 'counters'> & {
  readonly deeds: Incident['counters'];
  readonly prefix: string;
};

/** The successor has its own record of these, as restarts and as incidents of its registry. */
const absences: ReadonlySet<IncidentKind> = new Set(['silent', 'away', 'origin']);

/** Returns them oldest first. */
function mergeIncidents(old: State, own: State, sites: MovedSites): readonly Stored[] {
  const endMs = Number.parseInt(old.get(aliveKey) ?? '0', 10);
  const unmatched = new Set(incidentsIn(own));
  const carried = incidentsIn(old)
    .filter(({ kind, cluster }) => cluster !== sites.to || !absences.has(kind))
    .map((incident): Stored => {
      const twin = [...unmatched].find((each) => isSame(incident, each, sites));
      if (twin === undefined) return ended(incident, endMs);
      unmatched.delete(twin);
      const fromMs = Math.min(incident.fromMs, twin.fromMs);
      const by = incident.by === undefined ? {} : { by: incident.by };
      return { ...twin, ...by, fromMs, deeds: { ...incident.deeds, ...twin.deeds } };
    });
  const all = [...carried, ...unmatched];
  // Only the last incident about a subject is ever ended, so an open one must follow the others.
  const rankOf = (one: Stored): number =>
    one.toMs === undefined
      ? Math.max(...all.filter((each) => haveOneSubject(one, each)).map(({ fromMs }) => fromMs)) + 1
      : one.fromMs;
  return all.toSorted((one, other) => rankOf(one) - rankOf(other));
}

function incidentsIn(state: State): readonly Stored[] {
  return [...state]
    .flatMap(([key, value]) => {
      const [prefix] = incidentKey.exec(key) ?? [];
      return prefix === undefined ? [] : [{ ...(JSON.parse(value) as Stored), prefix }];
    })
    .sort((one, other) => one.id - other.id);
}

function haveOneSubject(one: Stored, other: Stored): boolean {
  return one.kind === other.kind && one.cluster === other.cluster && one.service === other.service;
}

function isSame(old: Stored, own: Stored, { from, startMs }: MovedSites): boolean {
  const [oldEndMs, ownEndMs] = [old.toMs ?? Infinity, own.toMs ?? Infinity];
  const overlap = Math.max(old.fromMs, own.fromMs) <= Math.min(oldEndMs, ownEndMs) + sameEventMs;
  // Changes from before the move are not in the successor's counts.
  if (!overlap || (old.kind === 'changes' ? old.fromMs : oldEndMs) < startMs) return false;
  if (old.kind === 'registry') return own.kind === 'origin' && own.cluster === from;
  // Each registry refuses writes for its own reasons.
  return old.kind !== 'failed' && haveOneSubject(old, own);
}

/** Nobody is left to end an incident of the old site, or to decide on its held removals. */
function ended(incident: Stored, endMs: number): Stored {
  if (incident.toMs !== undefined) return incident;
  const toMs = Math.max(incident.fromMs, endMs);
  const { held, approved, kept } = incident.deeds;
  if (held === undefined) return { ...incident, toMs };
  const count = held.count - (approved?.count ?? 0) - (kept?.count ?? 0);
  const settled = { count, firstMs: toMs, lastMs: toMs };
  return { ...incident, toMs, deeds: { ...incident.deeds, settled } };
}
