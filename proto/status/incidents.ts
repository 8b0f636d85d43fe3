// The one grouping of incidents under their causes, for open ones and for the history. One failure is one incident for
// people, however many sites feel it. Scripts, metrics and webhooks still get a condition for each site.

import type { Condition, Incident, Text } from '../gen/syncer/control/v1/control.ts';
import type { Translate } from '../text/translate.ts';
import type { Failure } from './failures.ts';
import type { ConditionFacts } from './condition-facts.ts';
import { factsOf, isAbsence, isRetirement, severityOf } from './conditions.ts';
import type { FleetSite } from './fleet-site.ts';
import { textArgument, textOf } from './health.ts';
import { siteTones, type SiteTone } from './site-kinds.ts';
import type { SiteState } from './site-state.ts';
import { compareNames } from '../text/compare-names.ts';

export type Group<Item> = readonly [Item, ...Item[]];

export interface OpenIncident {
  /** Many incidents with the same one are folded. */
  readonly cause: string;
  readonly tone: SiteTone;
  readonly word: Text;
  /** The site that it is about. Empty for this site, and for several. */
  readonly site: string;
  readonly failure?: Failure;
  /** Beside a failure, it is what this site says about the failed one. */
  readonly condition?: Condition | undefined;
  /** What a failure has done to the copies here. */
  readonly notes?: readonly Text[] | undefined;
  /** In the list of all sites, the one that reports the condition. */
  readonly at?: FleetSite;
}

/** Returns the incidents, the most urgent first, with those folded that have the same cause. */
export function groupIncidents(incidents: readonly OpenIncident[]): readonly Group<OpenIncident>[] {
  const sorted = incidents.toSorted((a, b) => rankOf(a) - rankOf(b));
  return fold(
    sorted,
    ({ cause }) => cause,
    ({ at }) => at !== undefined,
  );
}

/** Puts the items with the same key at the place of their first one. Two rows are read faster than a folded one. */
function fold<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => unknown,
  foldsPair: (item: Item) => boolean = () => false,
): readonly Group<Item>[] {
  const byKey = Map.groupBy(items, keyOf);
  return items.flatMap((item): Group<Item>[] => {
    const same = byKey.get(keyOf(item)) ?? [];
    if (same.length < (same.some(foldsPair) ? 2 : 3)) return [[item]];
    return same[0] === item ? [[item, ...same.slice(1)]] : [];
  });
}

/** Lost sites come first, then errors, what waits for a decision, and services. Stops and pauses were intended. */
function rankOf({ failure, condition, tone }: OpenIncident): number {
  if (failure !== undefined) return tone === 'bad' || tone === 'silent' ? 0 : 6;
  const isError = condition?.severity === 'error';
  return 1 + [isError, tone === 'held', tone === 'silent', tone === 'bad', true].indexOf(true);
}

export function failureIncident(failure: Failure): OpenIncident {
  const { kind, site, isolated, tone, word } = failure;
  const cause = isolated.length > 0 ? `${kind} ${site}` : kind;
  return { cause, tone, word, site, failure };
}

/** By the badge of a condition, or else by its severity. */
const looks = {
  held: { tone: 'held', word: textOf('health.site.word.held') },
  requested: { tone: 'held', word: textOf('ui.calls.requested') },
  'nothing-up': { tone: 'bad', word: textOf('ui.overview.nothing-up-word') },
  'link-broken': { tone: 'warn', word: textOf('ui.overview.link-broken') },
  error: { tone: 'bad', word: textOf('ui.state.error') },
  warning: { tone: 'warn', word: textOf('ui.state.warning') },
  info: { tone: 'off', word: textOf('ui.state.info') },
} satisfies Record<string, Pick<OpenIncident, 'tone' | 'word'>>;

/** `site` is the subject of the condition, if that is another site. */
export function conditionIncident(condition: Condition, site = ''): OpenIncident {
  const { badge = severityOf(condition), siteState: usual = 'unknown' } = factsOf(condition);
  const siteState = isRetirement(condition) ? 'retired' : usual;
  const look =
    badge === 'site'
      ? { tone: siteTones[siteState], word: textOf(`health.site.word.${siteState}`) }
      : looks[badge];
  const cause = `${causeKey(condition)}${site === '' ? ` ${condition.subject}` : ''}`;
  return { cause, ...look, site, condition };
}

/** Whether the incident is about that site, or cuts it off. */
export function concernsSite({ failure, condition }: OpenIncident, site: string): boolean {
  if (failure === undefined) return condition?.subject.split(', ').includes(site) === true;
  return [failure.site, ...failure.others, ...failure.isolated].includes(site);
}

/** The empty place in the topology already says that this site is alone, and what is `pinned` stands on every page. */
export function listingOf({ condition }: OpenIncident): ConditionFacts['listing'] {
  return condition && factsOf(condition).listing;
}

export function causeKey(condition: Condition): string {
  return factsOf(condition).cause ?? condition.code;
}

export function failureGroups(failures: readonly Failure[]): readonly Group<Failure>[] {
  return fold(failures, (one) => failureIncident(one).cause);
}

export interface Reported {
  readonly site: FleetSite;
  readonly condition: Condition;
}

/** Returns the conditions of the sites, without those that repeat another. `last` includes sites that are away. */
export function reportedConditions(
  sites: readonly FleetSite[],
  which: 'present' | 'last' = 'present',
): readonly Reported[] {
  const all = sites.flatMap((site) => {
    const isOld = which === 'last' && site.managed?.connected === false;
    const old = site.managed?.report?.conditions.filter((one) => isOld && !isAbsence(one)) ?? [];
    return [...site.problems, ...old].map((condition) => ({ site, condition }));
  });
  const heldFrom = new Set(sites.flatMap(({ problems }) => problems.flatMap(heldOrigins)));
  return all.filter(
    ({ site, condition }) => condition.code !== 'held-there' || !heldFrom.has(site.name),
  );
}

/** Returns the sites whose copies wait for a decision, if that is the condition. */
export function heldOrigins({ code, subject }: Condition): readonly string[] {
  return code === 'held-removals' ? subject.split(', ') : [];
}

/** Returns the incidents of all sites. A site that reports the failure of its registry has a condition, which says more. */
export function fleetIncidents(
  sites: readonly FleetSite[],
  failures: readonly Failure[],
): readonly OpenIncident[] {
  const reporting = new Set(sites.flatMap(({ name, managed }) => (managed?.connected ? name : [])));
  const ofFailures = failures
    .filter(({ kind, site }) => kind !== 'registry' || !reporting.has(site))
    .map(failureIncident);
  const ofSites = reportedConditions(sites).map(({ site: at, condition }) => {
    const { area, siteState } = factsOf(condition);
    // Each site has its own addresses, syncers and files, so only a subject that they share tells two incidents apart.
    const subject = area === 'outage' || siteState !== undefined ? condition.subject : '';
    const cause = `${causeKey(condition)} ${subject}`;
    return { ...conditionIncident(condition, at.name), cause, at };
  });
  return [...ofFailures, ...ofSites];
}

/** Returns `a, b, c and 4 more.` */
export function nameSites(names: readonly string[], t: Translate, limit = 8): string {
  const sorted = [...new Set(names)].sort(compareNames);
  return t('health.group.names', {
    named: sorted.slice(0, limit).join(t('health.group.separator')),
    more: Math.max(0, sorted.length - limit),
  });
}

export type Relayed = readonly Pick<SiteState, 'name' | 'relay'>[];

export interface Recorded extends Incident {
  /** Whether its site only fell silent because its relay did, whose incident leads the group. */
  readonly isEffect?: boolean;
}

/** A site that was retired may never return, and needs nobody's attention. */
export function isOpen({ toMs, kind, cluster }: Incident): boolean {
  return toMs === undefined && !(kind === 'closed' && cluster !== '');
}

export function isTrouble({ kind }: Incident): boolean {
  return !['joined', 'leader', 'configured', 'changes'].includes(kind);
}

/** The longest gap between the beginnings of two incidents of one group. */
const sitesGapMs = 60_000;
const leaderGapMs = 5 * 60_000;

/**
 * Folds the history, and keeps its order. A relay and the sites behind it are one entry. So is the same trouble at many
 * sites at the same time, and a run of changes of leader.
 */
export function groupHistory(
  incidents: readonly Incident[],
  sites: Relayed = [],
): readonly Group<Recorded>[] {
  const relays = new Map(sites.map(({ name, relay }) => [name, relay]));
  const absences = incidents.filter(({ kind }) => kind === 'silent' || kind === 'away');
  const bySite = Map.groupBy(absences, ({ cluster }) => cluster);
  const causeOf = (one: Incident): Incident | undefined =>
    bySite
      .get(one.kind === 'silent' ? (relays.get(one.cluster) ?? '') : '')
      ?.find((it) => isOpen(it) === isOpen(one) && Math.abs(it.fromMs - one.fromMs) <= sitesGapMs);
  const effects = Map.groupBy(incidents, causeOf);
  const causes = effects.get(undefined) ?? [];
  const candidates = causes
    .filter((one) => one.kind === 'leader' || (one.cluster !== '' && isTrouble(one)))
    // A site that was expelled or renamed was not stopped.
    .filter((one) => textArgument(one.text[0], 'ended') !== 'true' && !effects.has(one))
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
  return fold(causes, (one) => runs.get(one) ?? one).map((group) => [
    ...group,
    ...(effects.get(group[0]) ?? []).map((one) => ({ ...one, isEffect: true })),
  ]);
}

function continues(run: readonly Incident[], { kind, cluster, fromMs }: Incident): boolean {
  const gapMs = fromMs - (run.at(-1)?.fromMs ?? fromMs);
  if (kind === 'leader') return gapMs <= leaderGapMs;
  return gapMs <= sitesGapMs && run.every((one) => one.cluster !== cluster);
}
