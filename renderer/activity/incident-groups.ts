// Folds the history: the same trouble at many sites at the same time is one entry, and so is a run of changes of leader.

import { isOpen } from '../../proto/status/open-incident.ts';
import type { Incident } from '../../proto/gen/syncer/control/v1/control.ts';
import { groupMany, nameSites, type Group } from '../../proto/status/causes.ts';
import type { Translate } from '../../proto/text/translate.ts';
import {
  describeIncident,
  isOfEndedSite,
  isTrouble,
  type IncidentWords,
} from './incident-words.ts';

const dayMs = 86_400_000;
/** The longest gap between the beginnings of two incidents of one group. */
const sitesGapMs = 60_000;
const leaderGapMs = 5 * 60_000;

/** Keeps the order of `incidents`. */
export function groupIncidents(incidents: readonly Incident[]): readonly Group<Incident>[] {
  const candidates = incidents
    .filter((one) => one.kind === 'leader' || (one.cluster !== '' && isTrouble(one)))
    .filter((one) => !isOfEndedSite(one))
    .sort((a, b) => a.fromMs - b.fromMs);
  const runs = new Map<Incident, Incident[]>();
  for (const same of Map.groupBy(candidates, (one) => `${one.kind} ${isOpen(one)}`).values()) {
    let run: Incident[] = [];
    for (const incident of same) {
      if (!continues(run, incident)) run = [];
      run.push(incident);
      runs.set(incident, run);
    }
  }
  return groupMany(incidents, (one) => runs.get(one) ?? one);
}

function continues(run: readonly Incident[], { kind, cluster, fromMs }: Incident): boolean {
  const gapMs = fromMs - (run.at(-1)?.fromMs ?? fromMs);
  if (kind === 'leader') return gapMs <= leaderGapMs;
  return gapMs <= sitesGapMs && run.every((one) => one.cluster !== cluster);
}

/** Returns how many problems have ended within a day. */
export function countRecent(incidents: readonly Incident[], nowMs: number): number {
  const recent = incidents.filter(
    (one) => !isOpen(one) && nowMs - one.lastMs < dayMs && isTrouble(one),
  );
  return groupIncidents(recent).length;
}

export function describeGroup(group: Group<Incident>, t: Translate, nowMs: number): IncidentWords {
  const first = group.reduce((a, b) => (b.fromMs < a.fromMs ? b : a));
  const words = describeIncident(first, t, nowMs);
  if (group.length === 1) return words;
  const { kind } = first;
  const title = t('ui.incident.group', { kind, count: group.length, open: isOpen(first) });
  if (kind === 'leader') return { ...words, tone: 'warn', title, detail: '' };
  const sites = group.map(({ cluster }) => cluster);
  return { ...words, title, detail: nameSites(sites, t) };
}
