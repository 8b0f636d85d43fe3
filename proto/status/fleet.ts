// All sites of the pool: what has failed where, which sites need a person, their order, and the verdict on the whole. A
// manager has their reports for that. Any other site has only its own, and their heartbeats.

import type {
  Condition,
  ManagedSite,
  SiteReport,
  State,
  Text,
} from '../gen/syncer/control/v1/control.ts';
import { compareVersions } from '../versions.ts';
import { findCauses } from './causes.ts';
import { factsOf, isAbsence } from './conditions.ts';
import { describeCause, isAbout, type Failure } from './failures.ts';
import { standings, type FleetSite } from './fleet-site.ts';
import { textArgument, textOf } from './health.ts';
import { failureGroups, type Group } from './incidents.ts';
import { PoolFacts } from './pool-facts.ts';
import { compareTones, type SiteTone } from './site-kinds.ts';
import { asAway, siteReport } from './site-report.ts';
import { compareNames } from '../text/compare-names.ts';
import { warningHeadline, type StatusVerdict } from './verdict.ts';
import { isWorkstation } from './workstation.ts';

/** While this member has one of these conditions, the silence of the others says nothing about them. */
const unheeded = ['workstation-connecting', 'pool-expelled', 'name-refused'];

/**
 * Returns the sites, trouble first. The manager's `state` adds its own site, and those that it does not manage.
 * `isOutdated`: its daemon does not answer, so nothing is known.
 */
export function fleetSites(
  managedSites: readonly ManagedSite[],
  state?: State,
  isOutdated = false,
): readonly FleetSite[] {
  const own = state && ownSite(state);
  const all = [...managedSites, ...(own ? [own] : [])].map((one) =>
    isOutdated ? asAway(one) : one,
  );
  const byName = new Map(all.map((one) => [one.name, one]));
  const peers = new Map(state?.peers?.peers.map((peer) => [peer.cluster, peer]));
  const names = [...new Set([...byName.keys(), ...(state ? sitesOfPool(state, all, own) : [])])];
  const evidence = {
    names,
    managed: byName,
    own: own?.name,
    peers,
    members: state?.members,
    isDialable: state?.identity?.dialsOut === false,
    nowMs: Math.max(state?.nowMs ?? 0, ...all.map(({ seenMs }) => seenMs)),
  };
  const pool = new PoolFacts(evidence);
  const conditions = state?.summary?.conditions ?? [];
  const isBlind = isOutdated || conditions.some(({ code }) => unheeded.includes(code));
  const failures = (isBlind ? [] : findCauses(pool)).map((cause, rank) =>
    describeCause(cause, rank, evidence, conditions),
  );
  const alive = state?.members?.members.filter(({ status }) => status === 'alive') ?? [];
  const atSite = Map.groupBy(failures, ({ site }) => site);
  const worstAffecting = new Map(
    failures.toReversed().flatMap((one) => one.affected.map((name) => [name, one] as const)),
  );
  /** Whether the condition only repeats a failure. Each missing connection between two listed sites has one. */
  const isEffect = (one: Condition): boolean =>
    isAbsence(one) || one.code === 'unknown-copies'
      ? listed.has(one.subject)
      : (atSite.get(one.subject) ?? []).some((failure) => isAbout(one, failure));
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
      const problems = report?.conditions.filter((one) => !isEffect(one)) ?? [];
      const peer = peers.get(name);
      const isHeard = !isOutdated && peer?.link === 'connected';
      const heardMs = pool.lastHeardMs(name);
      // Gossip notices a failure late, so it only counts if nobody has a time.
      const isGossiped =
        heardMs === undefined && !peer && alive.some((one) => one.cluster === name);
      const [here, cause] = [atSite.get(name) ?? [], worstAffecting.get(name)];
      const facts = { name, isHeard, managed, problems, own: here, cause };
      const { standing, tone, text } = report ? judgeReport(report, facts) : judgeSilence(facts);
      const awaitsRestart =
        report?.awaitsRestart === true && ['well', 'affected'].includes(standing);
      const version = versionOf(name);
      return {
        name,
        isOwn: name === own?.name,
        managed,
        standing,
        needsYou: standing === 'troubled' || (standing === 'missed' && tone !== 'off'),
        tone,
        text: awaitsRestart ? textOf('fleet.awaits-restart', { text }) : text,
        failures: [...facts.own, ...(atSite.get('') ?? [])],
        seen: !isOutdated && (isGossiped || pool.isHeardByAny(name)) ? 'now' : heardMs,
        problems,
        version,
        isBehind: version !== '' && compareVersions(version, newest) < 0,
        isOnTrial: report?.onTrial === true,
      };
    })
    .sort(
      (a, b) =>
        standings.indexOf(a.standing) - standings.indexOf(b.standing) ||
        rankOf(a) - rankOf(b) ||
        compareTones(a.tone, b.tone) ||
        compareNames(a.name, b.name),
    );
}

/** Returns the report of a site only while it is up to date. */
export function presentReport(site: ManagedSite | undefined): SiteReport | undefined {
  return site?.connected === true ? site.report : undefined;
}

/** Returns the failures at all sites, the worst first. */
export function failuresOf(sites: readonly FleetSite[]): readonly Failure[] {
  const byRank = new Map(sites.flatMap(({ failures }) => failures.map((one) => [one.rank, one])));
  return [...byRank.values()].sort((a, b) => a.rank - b.rank);
}

/** Returns the failure at another site, its relay, that keeps the site from the pool. */
export function failureIsolating(sites: readonly FleetSite[], name: string): Failure | undefined {
  return failuresOf(sites).find(({ site, isolated }) => site !== '' && isolated.includes(name));
}

export function headlineOfGroup([first, ...others]: Group<Failure>): Text {
  if (others.length === 0) return first.headline;
  return textOf('fleet.many', { kind: first.kind, count: others.length + 1 });
}

/** More than two would not fit below a headline. */
const also = (groups: readonly Group<Failure>[]): Text[] =>
  groups.slice(0, 2).map((group) => textOf('fleet.also', { text: headlineOfGroup(group) }));

/** Returns the verdict that names the worst failure, and then further ones and the `rest`, or else its remedy. */
export function judgeFailures(
  failures: readonly Failure[],
  ...rest: readonly Text[]
): StatusVerdict | undefined {
  const [first, ...further] = failureGroups(failures);
  if (first === undefined) return undefined;
  const [{ tone, site, remedy }] = first;
  const detail = [...also(further), ...rest];
  return {
    tone,
    headline: headlineOfGroup(first),
    detail: detail.length > 0 || first.length > 1 ? detail : [remedy],
    ...(first.length === 1 && { action: { do: 'site', site } }),
    ...(tone === 'silent' && { action: { do: 'diagnose', site: '' } }),
  };
}

/** Returns the verdict on the result of `fleetSites`. It is only good if every managed site says so itself. */
export function judgeFleet(sites: readonly FleetSite[]): StatusVerdict {
  const counted = sites.filter(({ standing }) => standing !== 'unmanaged');
  const [worst] = counted;
  if (worst === undefined)
    return { tone: 'off', headline: textOf('fleet.verdict.none'), detail: [] };
  const failures = failuresOf(sites);
  const others = counted.filter(
    ({ needsYou, failures: own }) => needsYou && !own.some(needsPerson),
  );
  const [other] = others;
  const rest = other
    ? [textOf('fleet.also-needs', { count: others.length, site: other.name })]
    : [];
  const failing = judgeFailures(failures, ...rest);
  if (failing?.tone === 'silent') return failing;
  if (failing && compareTones(failing.tone, other?.tone ?? 'good') <= 0) return failing;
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
      detail: failing ? also(failureGroups(failures)) : detail,
    };
  // A site that is alone has no problem, but it is not in sync either.
  return {
    tone,
    headline:
      worst.standing === 'well' && tone === 'off' ? textOf('fleet.verdict.quiet') : headline,
    detail,
  };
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
  const facts = { role: 'administrator', connected: true, trustedSyncers: [] };
  return { name: state.identity.cluster, ...facts, seenMs: state.nowMs, report: siteReport(state) };
}

/** Members that no site follows are workstations. A name that is only in a report may be made up. */
function sitesOfPool(
  { pool }: State,
  all: readonly ManagedSite[],
  own: ManagedSite | undefined,
): readonly string[] {
  const followed = new Set<string>();
  // Each site lists all others, so there may be tens of thousands of entries.
  for (const { report } of all) {
    for (const { site, state } of report?.peers ?? []) if (state !== 'retired') followed.add(site);
  }
  const ours = own?.report?.peers.filter(({ state }) => state !== 'expelled') ?? [];
  return [...(pool?.sites ?? []), ...ours.map(({ site }) => site)].filter((name) =>
    followed.has(name),
  );
}

const needsPerson = ({ kind }: Failure): boolean => kind !== 'paused' && kind !== 'cut-off';

const rankOf = ({ failures }: FleetSite): number => failures[0]?.rank ?? Number.MAX_SAFE_INTEGER;

const isAlarming = (tone: SiteTone): boolean => compareTones(tone, 'unknown') < 0;

interface SiteFacts {
  readonly name: string;
  /** Whether its stream to this site is up. */
  readonly isHeard: boolean;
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
    tone: (report.verdict?.tone ?? 'unknown') as SiteTone,
    text: report.verdict?.headline ?? textOf('health.verdict.away'),
  };
  const failure = own.find(needsPerson);
  if (failure !== undefined)
    return { standing: 'troubled', tone: failure.tone, text: failure.state };
  const isAboutFailure = said.text.key.startsWith('fleet.');
  const isAffected =
    cause !== undefined || isAboutFailure || problems.length < report.conditions.length;
  const problem = problems.find((one) => factsOf(one).effect !== 'delays');
  // A report leaves out absent sites first.
  const hasUnlisted = report.moreConditions > 0 && !report.conditions.some(isAbsence);
  const isAboutProblem =
    !isAboutFailure && (isAffected ? ['bad', 'held'].includes(said.tone) : isAlarming(said.tone));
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
    const site = cause?.site ?? lostIn(said.text);
    const text = site ? textOf('fleet.affected', { site }) : said.text;
    return { standing: 'affected', tone: 'off', text };
  }
  if (said.tone === 'unknown') return { standing: 'unknown', ...said };
  return { standing: said.tone === 'good' || said.tone === 'off' ? 'well' : 'busy', ...said };
}

/** Returns the lost site that a headline names. A site may tell of it before its own stream from there counts as silent. */
function lostIn(headline: Text): string | undefined {
  const inner = headline.arguments.find(({ name }) => name === 'title')?.value;
  const title = inner?.$case === 'inner' ? inner.inner : headline;
  const isLost = /^fleet\.failure\.(?:offline|stopped)\./.test(title.key);
  return isLost ? textArgument(title, 'site') : undefined;
}

function judgeSilence({ name, isHeard, managed, own: [failure], cause }: SiteFacts): Judgement {
  const { onTrial, version = '' } = managed?.report ?? {};
  const withTrial = (text: Text): Text =>
    onTrial === true ? textOf('fleet.away-on-trial', { text, version }) : text;
  if (failure !== undefined)
    return { standing: 'missed', tone: failure.tone, text: withTrial(failure.state) };
  const relay = cause?.isolated.includes(name) === true ? cause.site : undefined;
  if (relay && isHeard)
    return { standing: 'affected', tone: 'off', text: textOf('fleet.affected', { site: relay }) };
  if (managed === undefined && relay === undefined)
    return { standing: 'unmanaged', tone: 'off', text: textOf('fleet.unmanaged') };
  const text = relay
    ? textOf('fleet.behind', { site: relay })
    : textOf(isHeard ? 'fleet.unreported' : 'fleet.away', {
        was: managed?.lastVerdict?.tone ?? 'unknown',
      });
  return { standing: 'unknown', tone: 'unknown', text: withTrial(text) };
}
