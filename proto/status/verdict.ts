// The state of this site in one headline, with its cause or consequence and the one thing to do about it. People see it
// through status.ts.

import type { Condition, Peer, State, Text } from '../gen/syncer/control/v1/control.ts';
import { chooseAction, type Action } from './actions.ts';
import { concerns, factsOf, faultHeadline, having } from './conditions.ts';
import { compareTones, type SiteTone } from './site-kinds.ts';
import { textArgument, textOf } from './health.ts';
import { outageWords } from './outages.ts';
import { hasProblem, isCounted, siteStates, worstFirst, type SiteState } from './site-state.ts';
import { isWorkstation } from './workstation.ts';

export interface StatusVerdict {
  readonly tone: SiteTone;
  readonly headline: Text;
  /** Whole sentences. */
  readonly detail: readonly Text[];
  readonly action?: Action | undefined;
}

/**
 * Returns the verdict. A service with nothing up comes first, except for what may be its cause or waits for a decision.
 * `failing` is the verdict on the failures in the pool.
 */
export function judgeStatus(
  state: State,
  sites = siteStates(state),
  failing?: StatusVerdict,
): StatusVerdict {
  const verdict = syncVerdict(state, sites, failing);
  const outages = outageWords(state.summary?.conditions ?? []);
  if (outages === undefined) return verdict;
  const { headline, named, only } = outages;
  if (['bad', 'held', 'silent'].includes(verdict.tone)) {
    return { ...verdict, detail: [...verdict.detail, ...named.slice(0, 1)] };
  }
  const action = (only && chooseAction(only)) ?? { do: 'services', site: '' };
  const others = sites.some(hasProblem)
    ? [textOf('health.sentence.whole', { clauses: verdict.headline })]
    : [];
  return { tone: 'bad', headline, detail: [...named, ...others], action };
}

export function isStarting({ summary, registry }: State): boolean {
  return summary === undefined || registry?.reason === 'starting';
}

/** First what stops this site, then what waits for a person, then what mends itself. */
function syncVerdict(
  state: State,
  sites: readonly SiteState[],
  failing: StatusVerdict | undefined,
): StatusVerdict {
  const conditions = state.summary?.conditions ?? [];
  if (isWorkstation(state)) return workstationVerdict(conditions);
  const find = (code: string) => conditions.find((one) => one.code === code);
  if (isStarting(state)) {
    const detail = [textOf('health.verdict.starting-detail')];
    return { tone: 'busy', headline: textOf('health.verdict.starting'), detail };
  }
  const fault =
    conditions.find(having('area', 'registry')) ??
    conditions.find((one) => one.severity === 'error' && factsOf(one).area !== 'peer');
  if (fault !== undefined) {
    const verdict = about(fault, fault.severity === 'error' ? 'bad' : 'warn', faultHeadline(fault));
    if (fault.code !== 'registry-unreachable') return verdict;
    // Its own text would repeat the headline.
    const detail = {
      ...textOf('health.verdict.registry-detail'),
      arguments: fault.text?.arguments ?? [],
    };
    return { ...verdict, detail: [detail] };
  }
  const peers = state.peers?.peers ?? [];
  if (peers.some(({ held }) => held > 0)) return heldVerdict(peers);
  const heldThere = find('held-there');
  if (heldThere !== undefined) return about(heldThere, 'held', textOf('health.verdict.held-there'));
  const halt = find('withdrawn') ?? find('paused-all');
  if (halt !== undefined) {
    const word = halt.code === 'withdrawn' ? 'withdrawn' : 'paused';
    return about(halt, 'paused', textOf(`health.verdict.${word}`, directionOf(halt)));
  }
  const observed = sitesVerdict(sites.filter(isCounted), conditions);
  return failing && compareTones(failing.tone, observed.tone) <= 0 ? failing : observed;
}

/** It is never green, which would seem to be about the sites. */
function workstationVerdict(conditions: readonly Condition[]): StatusVerdict {
  const fault = conditions.find(({ severity }) => severity !== 'info');
  if (fault !== undefined)
    return about(fault, fault.severity === 'error' ? 'bad' : 'warn', faultHeadline(fault));
  const detail = conditions.filter(having('listing', 'usual')).flatMap(({ text }) => text ?? []);
  return { tone: 'off', headline: textOf('health.sentence.workstation'), detail };
}

/** What a pause stops. */
function directionOf(pause: Condition | undefined): { readonly direction: string } {
  return { direction: textArgument(pause?.text, 'direction') ?? 'import' };
}

function about(condition: Condition, tone: SiteTone, headline: Text): StatusVerdict {
  const action = chooseAction(condition);
  const detail = [
    ...(condition.text === undefined ? [] : [condition.text]),
    ...(action?.do === 'stop-waiting' ? [textOf('health.verdict.stop-waiting-detail')] : []),
  ];
  return { tone, headline, detail, action };
}

/** Returns the headline of a warning that says more than how many sites are in sync. */
export function warningHeadline(condition: Condition): Text | undefined {
  const { code, severity, subject, text } = condition;
  if (code === 'invisible-copies') {
    const headline = textOf('health.verdict.invisible', { service: subject, others: 0 });
    return { ...headline, arguments: [...headline.arguments, ...(text?.arguments ?? [])] };
  }
  const hasHeadline = severity !== 'error' && factsOf(condition).headline !== undefined;
  return hasHeadline ? faultHeadline(condition) : undefined;
}

export function heldVerdict(peers: readonly Peer[]): StatusVerdict {
  const holding = peers.filter(({ held }) => held > 0);
  const count = holding.reduce((sum, { held }) => sum + held, 0);
  const values = { count, sites: holding.length, site: holding[0]?.cluster ?? '' };
  return {
    tone: 'held',
    headline: textOf('health.verdict.held', values),
    detail: [textOf('health.verdict.held-detail', values)],
    action: { do: 'review', site: '' },
  };
}

function sitesVerdict(
  sites: readonly SiteState[],
  conditions: readonly Condition[],
): StatusVerdict {
  // Nobody waits for sites that were stopped on purpose.
  const expected = sites.filter(({ tone }) => tone !== 'off');
  const good = expected.filter(({ kind }) => kind === 'in-sync');
  const counts = { good: good.length, total: sites.length };
  const unhealthy = worstFirst(expected.filter(hasProblem));
  const [worst] = unhealthy;
  if (worst !== undefined) return problemVerdict(worst, unhealthy.length, counts, conditions);
  const error = conditions.find(({ severity }) => severity === 'error');
  if (error !== undefined) return about(error, 'bad', faultHeadline(error));
  const warnings = conditions.filter(({ severity }) => severity !== 'info');
  for (const one of warnings) {
    const headline = warningHeadline(one);
    if (headline !== undefined) return about(one, 'warn', headline);
  }
  const warning = warnings.find((one) => factsOf(one).effect !== 'delays');
  if (warning !== undefined) {
    const key = good.length < sites.length ? 'health.sentence.partly' : 'health.verdict.warning';
    return about(warning, 'warn', textOf(key, counts));
  }
  if (good.length < expected.length || warnings.length > 0) {
    const detail = [warnings[0]?.text ?? textOf('health.verdict.partly-detail', counts)];
    return { tone: 'busy', headline: textOf('health.verdict.catching-up'), detail };
  }
  if (good.length < sites.length)
    return { tone: 'off', headline: textOf('health.sentence.partly', counts), detail: [] };
  if (sites.length === 0) {
    const detail = [textOf('health.verdict.alone-detail')];
    return { tone: 'off', headline: textOf('health.verdict.alone'), detail };
  }
  const headline = textOf('health.verdict.in-sync', { count: good.length });
  return { tone: 'good', headline, detail: inSyncDetail(good) };
}

/** Whether the condition is why the site is in its state. Others about the same site, such as its clock, are not. */
function explains(condition: Condition, { name, kind }: SiteState): boolean {
  // The site's own report tells the states of its registry apart.
  const declared =
    kind === 'registry-down' || kind === 'registry-incomplete' ? 'registry-unknown' : kind;
  return concerns(condition, name) && factsOf(condition).siteState === declared;
}

/** Returns the headline that a condition gives its site, if it explains the state of that site. */
export function siteHeadline(condition: Condition, sites: readonly SiteState[]): Text | undefined {
  const { subject } = condition;
  const site = sites.find(
    (one) => one.name === subject && hasProblem(one) && explains(condition, one),
  );
  return (
    site && textOf('health.verdict.site', { site: subject, kind: site.kind.replaceAll('-', '_') })
  );
}

function problemVerdict(
  worst: SiteState,
  unhealthy: number,
  counts: Readonly<Record<'good' | 'total', number>>,
  conditions: readonly Condition[],
): StatusVerdict {
  const { name: site, tone, kind } = worst;
  const cause = conditions.find((one) => explains(one, worst));
  if (cause !== undefined && unhealthy === 1 && (kind === 'error' || kind === 'warning')) {
    const headline =
      factsOf(cause).headline === undefined ? siteHeadline(cause, [worst]) : undefined;
    return about(cause, tone, headline ?? faultHeadline(cause));
  }
  // The page of this site lists what it cannot export.
  const shown = cause?.subject ?? site;
  const action: Action =
    tone === 'silent'
      ? { do: 'diagnose', site: '' }
      : { do: kind === 'paused' ? 'resume' : 'site', site: shown };
  const detail = [cause?.text ?? textOf('health.verdict.site-detail', { site, state: worst.text })];
  const values = { site, kind: kind.replaceAll('-', '_'), ...directionOf(cause), ...counts };
  const headline = textOf(
    unhealthy === 1 ? 'health.verdict.site' : 'health.sentence.partly',
    values,
  );
  return { tone, headline, detail, action };
}

function inSyncDetail(sites: readonly SiteState[]): readonly Text[] {
  const missing = sites.reduce(
    (sum, { peer }) => sum + (peer?.differences ?? 0) + (peer?.leftOut ?? 0),
    0,
  );
  const proven = sites.flatMap(({ peer }) => peer?.provenEqualMs ?? []);
  const since = { elapsedSinceMs: Math.min(...proven) };
  return [
    textOf('health.verdict.in-sync-detail', { missing }),
    ...(proven.length < sites.length ? [] : [textOf('health.verdict.compared', { since })]),
  ];
}
