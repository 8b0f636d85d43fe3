// All sites as a manager sees them: which of them need a person, their order, and the verdict on the whole. The page, the
// tray and the command line take these from here, so that they agree.

import type {
  Condition,
  ManagedSite,
  SiteReport,
  State,
  Text,
} from '../gen/syncer/control/v1/control.ts';
import { compareVersions } from '../versions.ts';
import { factsOf, having } from './conditions.ts';
import { textOf } from './health.ts';
import type { SiteTone } from './site-kinds.ts';
import { asAway, siteReport } from './site-report.ts';
import { compareNames, hasProblem, type SiteState } from './site-state.ts';
import type { StatusVerdict } from './verdict.ts';
import { isWorkstation } from './workstation.ts';

/** In the order of lists. */
const standings = [
  /** It reports a problem of its own. */
  'troubled',
  /** It does not report, and other sites warn about it. */
  'missed',
  'unknown',
  'paused',
  /** Its verdict only repeats that another site is down or paused. */
  'affected',
  'busy',
  'well',
  'unmanaged',
] as const;
export type Standing = (typeof standings)[number];

/** The worst first. */
const tones: readonly SiteTone[] = [
  'bad',
  'held',
  'silent',
  'warn',
  'unknown',
  'paused',
  'busy',
  'off',
  'good',
];

export interface FleetSite {
  readonly name: string;
  /** The manager itself, unless it is a workstation. */
  readonly isOwn: boolean;
  /** `undefined` for a site that has granted nothing. */
  readonly managed: ManagedSite | undefined;
  readonly standing: Standing;
  readonly needsYou: boolean;
  /** Of its own verdict. */
  readonly tone: SiteTone;
  readonly text: Text;
  /** Its present conditions, without those that have to be mended at another site. */
  readonly problems: readonly Condition[];
  /** Empty if it is not known. */
  readonly version: string;
  /** Whether another site runs a newer version. */
  readonly isBehind: boolean;
}

export interface OwnFacts {
  /** The state does not have the compatibility level. */
  readonly level?: string | undefined;
  /** Our daemon does not answer, so nothing is known. */
  readonly isOutdated?: boolean;
}

/** Returns the sites, trouble first. The manager's `state` adds its own site, and those that it does not manage. */
export function fleetSites(
  managedSites: readonly ManagedSite[],
  state?: State,
  { level = '', isOutdated = false }: OwnFacts = {},
): readonly FleetSite[] {
  const own = state && ownSite(state, level);
  const all = [...managedSites, ...(own ? [own] : [])].map((one) =>
    isOutdated ? asAway(one) : one,
  );
  const byName = new Map(all.map((one) => [one.name, one]));
  const names = [...new Set([...byName.keys(), ...(state ? sitesOfPool(state, all) : [])])];
  const blamed = blameOthers(byName, new Set(names));
  const missed = new Set([...blamed].map(({ subject }) => subject));
  const tagged = syncerVersions(state);
  const versionOf = (name: string) => byName.get(name)?.report?.version ?? tagged.get(name) ?? '';
  const newest = names.map(versionOf).sort(compareVersions).at(-1) ?? '';

  return names
    .map((name): FleetSite => {
      const managed = byName.get(name);
      const report = presentReport(managed);
      const problems = report?.conditions.filter((one) => !blamed.has(one)) ?? [];
      const silent = managed === undefined ? 'unmanaged' : 'unknown';
      const standing = report ? standingOf(report, problems) : missed.has(name) ? 'missed' : silent;
      const version = versionOf(name);
      return {
        name,
        isOwn: name === own?.name,
        managed,
        standing,
        needsYou: standing === 'troubled' || standing === 'missed',
        tone: standing === 'unmanaged' ? 'off' : toneOf(report),
        text: report?.verdict?.headline ?? silentText(managed, standing),
        problems,
        version,
        isBehind: version !== '' && compareVersions(version, newest) < 0,
      };
    })
    .sort(
      (a, b) =>
        standings.indexOf(a.standing) - standings.indexOf(b.standing) ||
        tones.indexOf(a.tone) - tones.indexOf(b.tone) ||
        compareNames(a.name, b.name),
    );
}

/** Returns the report of a site only while it is up to date. */
export function presentReport(site: ManagedSite | undefined): SiteReport | undefined {
  return site?.connected === true ? site.report : undefined;
}

/** Returns the verdict on the result of `fleetSites`. It is only good if every managed site says so itself. */
export function judgeFleet(sites: readonly FleetSite[]): StatusVerdict {
  const counted = sites.filter(({ standing }) => standing !== 'unmanaged');
  const [worst] = counted;
  if (worst === undefined)
    return { tone: 'off', headline: textOf('fleet.verdict.none'), detail: [] };
  const total = counted.length;
  const groups = Map.groupBy(sites, ({ standing }) =>
    standing === 'missed' ? 'troubled' : standing,
  );
  const [headline = worst.text, ...detail] = [...groups].map(
    ([standing, { length: count }], index) =>
      index === 0 && standing !== 'unmanaged'
        ? textOf(`fleet.verdict.${standing}`, { count, total, site: worst.name })
        : textOf('fleet.others', { standing, count }),
  );
  const tone = worst.needsYou && !isAlarming(worst.tone) ? 'warn' : worst.tone;
  if (counted.some(({ managed }) => managed?.connected === true)) {
    // A site that is alone has no problem, but it is not in sync either.
    return { tone, headline: tone === 'off' ? textOf('fleet.verdict.quiet') : headline, detail };
  }
  return { tone, headline: textOf('fleet.verdict.cut-off'), detail: [textOf('fleet.cut-off')] };
}

/** Gives each site that looks fine from here the state that it reports itself, if that is worse. */
export function withReports(
  sites: readonly SiteState[],
  fleet: readonly FleetSite[],
): readonly SiteState[] {
  const byName = new Map(fleet.map((one) => [one.name, one]));
  return sites.map((site) => {
    const own = byName.get(site.name);
    if (hasProblem(site) || (own?.standing !== 'troubled' && own?.standing !== 'paused'))
      return site;
    const tone = hasProblem(own) ? own.tone : 'warn';
    const kind = tone === 'paused' ? 'paused-there' : tone === 'bad' ? 'error' : 'warning';
    const text = textOf('fleet.reports', { verdict: own.text });
    return { ...site, kind, tone, word: textOf(`health.site.word.${kind}`), text };
  });
}

/** Returns the oldest version among the syncers of each site, as gossip has them. */
export function syncerVersions(state: State | undefined): ReadonlyMap<string, string> {
  const members = Map.groupBy(state?.members?.members ?? [], ({ cluster }) => cluster);
  return new Map(
    [...members].map(([site, all]) => {
      const running = all.filter(({ status }) => status === 'alive');
      const versions = (running.length > 0 ? running : all).map(
        ({ tags }) => tags['syncer-version'] ?? '',
      );
      return [site, versions.sort(compareVersions)[0] ?? ''];
    }),
  );
}

function ownSite(state: State, level: string): ManagedSite | undefined {
  if (state.identity === undefined || isWorkstation(state)) return undefined;
  const report = siteReport(state, level);
  return {
    name: state.identity.cluster,
    role: 'administrator',
    connected: true,
    seenMs: state.nowMs,
    trustedSyncers: [],
    report,
  };
}

/** Members that no site follows are workstations. A name that is only in a report may be made up. */
function sitesOfPool({ pool }: State, all: readonly ManagedSite[]): readonly string[] {
  const followed = new Set<string>();
  // Each site lists all others, so there may be tens of thousands of entries.
  for (const { report } of all) {
    for (const { site, state } of report?.peers ?? []) if (state !== 'retired') followed.add(site);
  }
  return pool?.sites.filter((name) => followed.has(name)) ?? [];
}

/** Whether the condition says that its subject is silent or stopped. */
export function isAbsence(condition: Condition): boolean {
  const { cause, siteState } = factsOf(condition);
  return cause === 'outage' || siteState === 'stopped';
}

/** Whether the condition only repeats a fault of a registry that is among those of its subject. */
export function repeatsRegistry(
  { code }: Condition,
  ofSubject: readonly Condition[] = [],
): boolean {
  return code === 'peer-origin-unknown' && ofSubject.some(having('area', 'registry'));
}

/**
 * Returns the conditions whose cause is at the site that they are about. When one machine is off, all others warn, but
 * only that one needs a person. If it still reports, the fault is on the way, and counts for whoever has it.
 */
function blameOthers(
  managed: ReadonlyMap<string, ManagedSite>,
  names: ReadonlySet<string>,
): ReadonlySet<Condition> {
  const reports = [...managed.values()].flatMap((one) => presentReport(one) ?? []);
  const warnings = reports
    .flatMap(({ conditions }) => conditions)
    .filter(
      (one) => names.has(one.subject) && (isAbsence(one) || one.code === 'peer-origin-unknown'),
    );
  return new Set(
    [...Map.groupBy(warnings, ({ subject }) => subject)].flatMap(([name, about]) => {
      const site = managed.get(name);
      if (site === undefined) return about.length >= Math.max(2, reports.length) ? about : [];
      return about.filter(
        (one) => !site.connected || repeatsRegistry(one, site.report?.conditions),
      );
    }),
  );
}

function toneOf(report: SiteReport | undefined): SiteTone {
  return tones.find((tone) => tone === report?.verdict?.tone) ?? 'unknown';
}

function isAlarming(tone: SiteTone): boolean {
  return tones.indexOf(tone) < tones.indexOf('unknown');
}

function standingOf(report: SiteReport, problems: readonly Condition[]): Standing {
  const tone = toneOf(report);
  const isAffected = problems.length < report.conditions.length;
  const hasWork =
    report.held + report.moreConditions > 0 || !problems.every(having('effect', 'delays'));
  if (hasWork || (isAlarming(tone) && report.conditions.length === 0)) return 'troubled';
  const sees = (kind: string) => report.peers.some(({ state }) => state === kind);
  if (report.paused || sees('paused')) return 'paused';
  if (tone === 'paused') return sees('paused-there') ? 'affected' : 'paused';
  if (isAffected) return 'affected';
  if (tone === 'unknown') return 'unknown';
  return tone === 'good' || tone === 'off' ? 'well' : 'busy';
}

function silentText(managed: ManagedSite | undefined, standing: Standing): Text {
  if (standing === 'missed') return textOf('fleet.missed');
  if (managed === undefined) return textOf('fleet.unmanaged');
  return textOf('fleet.away', { was: managed.lastVerdict?.tone ?? 'unknown' });
}
