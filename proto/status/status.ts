// The status of one site as people see it: its verdict, the state of each other site, and its open incidents. Every page,
// the tray, notifications, webhooks and commands show this result, and derive none of their own.

import type { Condition, State } from '../gen/syncer/control/v1/control.ts';
import { factsOf, having } from './conditions.ts';
import { failureBehind, isAbout, isLoss, isOfCopies, type Failure } from './failures.ts';
import { failuresOf, fleetSites, judgeFailures, judgeFleet } from './fleet.ts';
import type { FleetSite } from './fleet-site.ts';
import { textOf, type Overall } from './health.ts';
import {
  conditionIncident,
  failureIncident,
  fleetIncidents,
  groupIncidents,
  type OpenIncident,
} from './incidents.ts';
import type { SiteTone } from './site-kinds.ts';
import { hasProblem, siteStates, type SiteState } from './site-state.ts';
import { isStarting, judgeStatus, type StatusVerdict } from './verdict.ts';
import { isWorkstation } from './workstation.ts';

export interface Status {
  /** On this site, and the failures in its pool. */
  readonly own: StatusVerdict;
  /** The same, or that on all sites if only another one needs this manager. So it is only good if nothing needs a person. */
  readonly verdict: StatusVerdict;
  /** The verdict in one word, for scripts. It leaves out the warnings that are not about synchronisation. */
  readonly overall: Overall;
  /** Whether something is broken or waits for a decision, here or at another site. A lost site may come back by itself. */
  readonly needsPerson: boolean;
  readonly sites: readonly SiteState[];
  /** One for each failure, and one for each condition that no failure explains. */
  readonly incidents: readonly OpenIncident[];
  /** The failures among them. */
  readonly failures: readonly Failure[];
  /** How many incidents the list of all sites has, if the verdict is that on all sites. Otherwise 0. */
  readonly openElsewhere: number;
}

/**
 * `fleet` is what a manager knows of all sites. Without it, the causes follow from the heartbeats of the other sites.
 * `isOutdated`: the daemon does not answer, so every state is unknown.
 */
export function statusOf(state: State, fleet = fleetSites([], state), isOutdated = false): Status {
  const here = state.identity?.cluster ?? '';
  const observed = siteStates(state, isOutdated);
  const conditions = isOutdated ? [] : (state.summary?.conditions ?? []);
  // The conditions of a pause and of our own registry say more, and have the buttons.
  const failures = failuresOf(isOutdated ? [] : fleet).filter(
    (one) => isLoss(one) || (one.kind === 'registry' && one.site !== here),
  );
  const byCause = Map.groupBy(conditions, (one) => failureBehind(one, here, failures));
  const unexplained = byCause.get(undefined) ?? [];
  const peers = new Set(observed.map(({ name }) => name));
  const incidentOf = (failure: Failure): OpenIncident => {
    const condition = conditions.find((one) => isAbout(one, failure));
    const others = byCause.get(failure)?.filter((one) => one !== condition && isOfCopies(one));
    return {
      ...failureIncident(failure),
      condition,
      notes: others?.flatMap((one) => one.text ?? []),
    };
  };
  const byName = new Map(isOutdated ? [] : fleet.map((one) => [one.name, one]));

  const isManager = fleet.some(({ isOwn, managed }) => !isOwn && managed !== undefined);
  const judgesAll = isManager && (isWorkstation(state) || byName.get(here)?.isOwn === true);
  const judge = (judged: State, listed: readonly FleetSite[]) => {
    const own = judgeStatus(judged, observed, judgeFailures(failures));
    const whole = judgesAll && judgeFleet(listed);
    const isFineHere = isWorkstation(state)
      ? unexplained.every(({ severity }) => severity === 'info')
      : !hasProblem(own) && !isStarting(state);
    const isOfAll = whole && isFineHere && (isWorkstation(state) || hasProblem(whole));
    return { own, verdict: isOfAll ? whole : own };
  };
  const { own, verdict } = judge(state, fleet);
  const ofSync =
    verdict.tone === 'warn'
      ? judge(withoutSparing(state), fleet.filter(mattersToSync)).verdict
      : verdict;
  const overall = overallOf(state, ofSync, observed);
  const reported = judgesAll ? fleet.flatMap(({ problems }) => problems) : [];
  return {
    own,
    verdict,
    overall,
    needsPerson:
      overall === 'holding' ||
      [...conditions, ...reported].some(needsPerson) ||
      failures.some(({ kind, tone }) => kind === 'registry' && tone === 'bad'),
    sites: observed.map((site) => withCause(site, byName.get(site.name), here, failures)),
    incidents: [
      ...failures.map(incidentOf),
      ...unexplained.map((one) =>
        conditionIncident(one, peers.has(one.subject) ? one.subject : ''),
      ),
    ],
    failures,
    openElsewhere:
      verdict === own ? 0 : groupIncidents(fleetIncidents(fleet, failuresOf(fleet))).length,
  };
}

function needsPerson(condition: Condition): boolean {
  const facts = factsOf(condition);
  return condition.severity === 'error' || facts.effect === 'holds' || facts.needsPerson === true;
}

const sparesSync = having('effect', 'spares');

function withoutSparing(state: State): State {
  const { summary } = state;
  const conditions = summary?.conditions.filter((one) => !sparesSync(one)) ?? [];
  return { ...state, summary: summary && { ...summary, conditions } };
}

function mattersToSync({ tone, failures, problems }: FleetSite): boolean {
  const isOnlyWarned = tone === 'warn' && problems.length > 0 && problems.every(sparesSync);
  return !isOnlyWarned || failures.length > 0;
}

function overallOf(state: State, { tone }: StatusVerdict, sites: readonly SiteState[]): Overall {
  const isConnecting = state.summary?.conditions.some(
    ({ code }) => code === 'workstation-connecting',
  );
  if (isStarting(state) || isConnecting === true) return 'starting';
  if (state.registry?.state === 'unknown') return 'unknown';
  const isAlone = isWorkstation(state) || sites.every((site) => site.tone === 'off');
  if (isAlone && (tone === 'off' || tone === 'good')) return 'alone';
  return overallByTone[tone] ?? 'degraded';
}

export const overallByTone: Partial<Record<SiteTone, Overall>> = {
  good: 'in-sync',
  busy: 'catching-up',
  held: 'holding',
  paused: 'paused',
  // A site is away for an announced time, which must not alarm a script.
  off: 'paused',
};

/** Gives a site the state that the list of all sites has for it, wherever that says more than the stream from it. */
function withCause(
  site: SiteState,
  listed: FleetSite | undefined,
  here: string,
  failures: readonly Failure[],
): SiteState {
  if (listed === undefined) return site;
  const { name, peer } = site;
  const isHeard = peer?.link === 'connected';
  const failure = failures.find((one) => one.site === name);
  if (failure !== undefined) {
    // Only this site's own words have the announced end of a stop.
    if (failure.tone === 'off') return site;
    const kind = hasProblem(site) || !isHeard ? site.kind : 'warning';
    return { ...site, kind, tone: failure.tone, word: failure.word, text: failure.state };
  }
  const line = failures.find((one) => !isHeard && one.site === here && one.others.includes(name));
  if (line !== undefined) return { ...site, tone: line.tone, word: line.word, text: line.word };
  const cause =
    failures.find(({ isolated }) => isolated.includes(name)) ??
    failures.find((one) => !isHeard && [one.site, ...one.others].includes(site.relay ?? name));
  const { standing, tone, text } = listed;
  if (standing === 'troubled' || standing === 'paused') {
    if (hasProblem(site)) return site;
    const worse = hasProblem(listed) ? tone : 'warn';
    const kind = worse === 'paused' ? 'paused-there' : worse === 'bad' ? 'error' : 'warning';
    const word = textOf(`health.site.word.${kind}`);
    return { ...site, kind, tone: worse, word, text: textOf('fleet.reports', { verdict: text }) };
  }
  if (cause === undefined || (isHeard && hasProblem(site))) return site;
  const word = textOf(standing === 'affected' ? 'fleet.affected-word' : 'health.site.word.unknown');
  if (standing === 'affected' || standing === 'unknown')
    return { ...site, cause, tone, word, text };
  const behind = textOf('fleet.behind', { site: site.relay ?? cause.site });
  return { ...site, cause, tone: 'unknown', word, text: behind };
}

/** Returns a condition whose remedy names the failure behind it, for readers who see no other condition beside it. */
export function withFailure<One extends Omit<Condition, 'incident'>>(
  condition: One,
  state: State,
  { failures }: Status,
): One {
  const here = state.identity?.cluster ?? '';
  const failure = failureBehind({ ...condition, incident: [] }, here, failures);
  if (failure === undefined) return condition;
  const { headline: detail, remedy } = failure;
  return { ...condition, remedy: textOf('fleet.reason', { detail, remedy }) };
}
