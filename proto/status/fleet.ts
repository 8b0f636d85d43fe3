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
import { factsOf, isAbsence } from './conditions.ts';
import { findCauses } from './fleet-causes.ts';
import { describeCause, groupFailures, headlineOfGroup, type Failure } from './fleet-failures.ts';
import { textOf } from './health.ts';
import type { SiteTone } from './site-kinds.ts';
import { asAway, siteReport } from './site-report.ts';
import { compareNames, hasProblem, type SiteState } from './site-state.ts';
import { warningHeadline, type StatusVerdict } from './verdict.ts';
import { isWorkstation } from './workstation.ts';

/** In the order of lists. */
const standings = [
  /** It does not report, and is offline or stopped. */
  'missed',
  /** It reports a problem of its own. */
  'troubled',
  'unknown',
  'paused',
  /** It has no problem but the effects of a failure elsewhere. */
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

/** How many further failures the verdict names. */
const maxAlso = 2;

export interface FleetSite {
  readonly name: string;
  /** The manager itself, unless it is a workstation. */
  readonly isOwn: boolean;
  /** `undefined` for a site that has granted nothing. */
  readonly managed: ManagedSite | undefined;
  readonly standing: Standing;
  readonly needsYou: boolean;
  /** Of its own worst problem. */
  readonly tone: SiteTone;
  readonly text: Text;
  /** Those that are mended here. A manager that is cut off has no site, so each one has that failure. */
  readonly failures: readonly Failure[];
  /** Its present conditions, without those that have to be mended at another site. */
  readonly problems: readonly Condition[];
  /** Empty if it is not known. */
  readonly version: string;
  /** Whether another site or the manager runs a newer version. */
  readonly isBehind: boolean;
  /** Whether it goes back to its former version, unless a manager confirms this one. */
  readonly isOnTrial: boolean;
}

export interface OwnFacts {
  /** Our daemon does not answer, so nothing is known. */
  readonly isOutdated?: boolean;
}

/** Returns the sites, trouble first. The manager's `state` adds its own site, and those that it does not manage. */
export function fleetSites(
  managedSites: readonly ManagedSite[],
  state?: State,
  { isOutdated = false }: OwnFacts = {},
): readonly FleetSite[] {
  const own = state && ownSite(state);
  const all = [...managedSites, ...(own ? [own] : [])].map((one) =>
    isOutdated ? asAway(one) : one,
  );
  const byName = new Map(all.map((one) => [one.name, one]));
  const names = [...new Set([...byName.keys(), ...(state ? sitesOfPool(state, all) : [])])];
  const evidence = {
    names,
    managed: byName,
    own: own?.name,
    members: state?.members,
    isDialable: state?.identity?.dialsOut === false,
  };
  const isConnecting = state?.summary?.conditions.some(
    ({ code }) => code === 'workstation-connecting',
  );
  const causes = isOutdated || isConnecting === true ? [] : findCauses(evidence);
  const failures = causes.map((cause, rank) => describeCause(cause, rank, evidence));
  const atSite = Map.groupBy(failures, ({ site }) => site);
  const worstAffecting = new Map(
    failures.toReversed().flatMap((one) => one.affected.map((name) => [name, one] as const)),
  );
  const listed = new Set(names);
  const tagged = syncerVersions(state);
  const versionOf = (name: string) => byName.get(name)?.report?.version ?? tagged.get(name) ?? '';
  // A workstation is no site, but it has the server file of its own version.
  const newest =
    [...names.map(versionOf), state?.identity?.version ?? ''].sort(compareVersions).at(-1) ?? '';

  return names
    .map((name): FleetSite => {
      const managed = byName.get(name);
      const report = presentReport(managed);
      const problems = report?.conditions.filter((one) => !isEffect(one, listed, atSite)) ?? [];
      const facts = {
        managed,
        problems,
        own: atSite.get(name) ?? [],
        cause: worstAffecting.get(name),
      };
      const { standing, tone, text } = report ? judgeReport(report, facts) : judgeSilence(facts);
      const awaitsRestart =
        report?.awaitsRestart === true && ['well', 'affected'].includes(standing);
      const version = versionOf(name);
      return {
        name,
        isOwn: name === own?.name,
        managed,
        standing,
        needsYou: standing === 'troubled' || standing === 'missed',
        tone,
        text: awaitsRestart ? textOf('fleet.awaits-restart', { text }) : text,
        failures: [...facts.own, ...(atSite.get('') ?? [])],
        problems,
        version,
        isBehind: version !== '' && compareVersions(version, newest) < 0,
        isOnTrial: report?.onTrial === true,
      };
    })
    .sort(
      (a, b) =>
        standings.indexOf(a.standing) - standings.indexOf(b.standing) ||
        tones.indexOf(a.tone) - tones.indexOf(b.tone) ||
        rankOf(a) - rankOf(b) ||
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
  const failures = groupFailures(sites);
  const [first, ...further] = failures;
  const others = counted.filter(
    ({ needsYou, failures: own }) => needsYou && !own.some(needsPerson),
  );
  const [other] = others;
  const also = (groups: typeof failures): Text[] =>
    groups.slice(0, maxAlso).map((group) => textOf('fleet.also', { text: headlineOfGroup(group) }));
  if (first !== undefined && tones.indexOf(first[0].tone) <= tones.indexOf(other?.tone ?? 'good')) {
    const rest = other && textOf('fleet.also-needs', { count: others.length, site: other.name });
    const detail = [...also(further), ...(rest ? [rest] : [])];
    return {
      tone: first[0].tone,
      headline: headlineOfGroup(first),
      detail: detail.length > 0 || first.length > 1 ? detail : [first[0].remedy],
    };
  }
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
  const { tone } = other ?? worst;
  if (!counted.some(({ managed }) => managed?.connected === true))
    return { tone, headline: textOf('fleet.verdict.cut-off'), detail: [] };
  if (other !== undefined)
    return {
      tone: isAlarming(tone) ? tone : 'warn',
      headline,
      detail: first ? also(failures) : detail,
    };
  // A site that is alone has no problem, but it is not in sync either.
  return {
    tone,
    headline:
      worst.standing === 'well' && tone === 'off' ? textOf('fleet.verdict.quiet') : headline,
    detail,
  };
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

function ownSite(state: State): ManagedSite | undefined {
  if (state.identity === undefined || isWorkstation(state)) return undefined;
  const report = siteReport(state);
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

/** Whether the condition only repeats a failure. Each missing connection between two listed sites has one. */
function isEffect(
  condition: Condition,
  listed: ReadonlySet<string>,
  failures: ReadonlyMap<string, readonly Failure[]>,
): boolean {
  const { code, subject } = condition;
  if (isAbsence(condition) || code === 'unknown-copies') return listed.has(subject);
  const has = (...kinds: readonly Failure['kind'][]): boolean =>
    failures.get(subject)?.some(({ kind }) => kinds.includes(kind)) === true;
  if (code === 'peer-origin-unknown') return has('registry');
  return (
    (code === 'calls-down' || code === 'export-unread') &&
    has('offline', 'stopped', 'link', 'handshake', 'requests')
  );
}

const needsPerson = ({ kind }: Failure): boolean => kind !== 'paused' && kind !== 'cut-off';

function rankOf({ failures }: FleetSite): number {
  return failures[0]?.rank ?? Number.MAX_SAFE_INTEGER;
}

function toneOf(report: SiteReport | undefined): SiteTone {
  return tones.find((tone) => tone === report?.verdict?.tone) ?? 'unknown';
}

function isAlarming(tone: SiteTone): boolean {
  return tones.indexOf(tone) < tones.indexOf('unknown');
}

interface SiteFacts {
  readonly managed: ManagedSite | undefined;
  readonly problems: readonly Condition[];
  /** The failures at this site. */
  readonly own: readonly Failure[];
  /** The worst failure elsewhere that affects it. */
  readonly cause: Failure | undefined;
}

type Judgement = Pick<FleetSite, 'standing' | 'tone' | 'text'>;

/** A site's own verdict may be about another site, so its own problem comes first here. */
function judgeReport(report: SiteReport, { problems, own, cause }: SiteFacts): Judgement {
  const said = {
    tone: toneOf(report),
    text: report.verdict?.headline ?? textOf('health.verdict.away'),
  };
  const failure = own.find(needsPerson);
  if (failure !== undefined)
    return { standing: 'troubled', tone: failure.tone, text: failure.state };
  const isAffected = cause !== undefined || problems.length < report.conditions.length;
  const problem = problems.find((one) => factsOf(one).effect !== 'delays');
  // A report leaves out absent sites first.
  const hasUnlisted = report.moreConditions > 0 && !report.conditions.some(isAbsence);
  const isAboutProblem = isAffected ? ['bad', 'held'].includes(said.tone) : isAlarming(said.tone);
  if (problem !== undefined && !isAboutProblem) {
    const text = warningHeadline(problem) ?? problem.text ?? said.text;
    return { standing: 'troubled', tone: problem.severity === 'error' ? 'bad' : 'warn', text };
  }
  const isAlarmed = isAlarming(said.tone) && !isAffected && report.conditions.length === 0;
  if (problem !== undefined || report.held > 0 || hasUnlisted || isAlarmed)
    return { standing: 'troubled', ...said };
  const [pause] = own;
  // Its own verdict also has the direction of a pause of all sites.
  if (pause !== undefined && !(report.paused && said.tone === 'paused'))
    return { standing: 'paused', tone: 'paused', text: pause.state };
  const isPausedThere = report.peers.some(({ state }) => state === 'paused-there');
  if (said.tone === 'paused' && (report.paused || !isPausedThere))
    return { standing: 'paused', ...said };
  if (isAffected || said.tone === 'paused') {
    const text = cause?.site ? textOf('fleet.affected', { site: cause.site }) : said.text;
    return { standing: 'affected', tone: 'off', text };
  }
  if (said.tone === 'unknown') return { standing: 'unknown', ...said };
  return { standing: said.tone === 'good' || said.tone === 'off' ? 'well' : 'busy', ...said };
}

function judgeSilence({ managed, own: [failure], cause }: SiteFacts): Judgement {
  if (failure !== undefined) return { standing: 'missed', tone: failure.tone, text: failure.state };
  if (managed === undefined)
    return { standing: 'unmanaged', tone: 'off', text: textOf('fleet.unmanaged') };
  const text = cause?.site
    ? textOf('fleet.behind', { site: cause.site })
    : textOf('fleet.away', { was: managed.lastVerdict?.tone ?? 'unknown' });
  return { standing: 'unknown', tone: 'unknown', text };
}
