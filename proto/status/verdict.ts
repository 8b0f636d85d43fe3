// The state of this site in one headline, with its cause or consequence and the one thing to do about it. The page, the
// tray and the command line all show these words.

import type { Condition, Peer, State, Text } from '../gen/syncer/control/v1/control.ts';
import { oneWayCodes, textArgument, textOf, uncallableCodes } from './health.ts';
import { outageWords } from './outages.ts';
import {
  hasProblem,
  isCounted,
  siteStates,
  worstFirst,
  type SiteState,
  type SiteTone,
} from './site-state.ts';

/** What a person can do about a condition or a verdict. */
export interface Action {
  readonly do:
    | 'review'
    | 'resume'
    | 'stop-waiting'
    | 'diagnose'
    | 'site'
    | 'sites'
    | 'service'
    | 'services'
    | 'dismiss'
    | 'retire'
    | 'expel'
    | 'accept'
    | 'reopen'
    | 'allow-calls'
    | 'confirm-rules'
    | 'rules'
    | 'add-rule'
    | 'exclude'
    | 'move'
    | 'syncers'
    | 'settings';
  /** Empty: all sites, or none. */
  readonly site: string;
  /** The service, or the section of the settings. */
  readonly query?: Readonly<Record<string, string>>;
}

export interface StatusVerdict {
  readonly tone: SiteTone;
  readonly headline: Text;
  /** Whole sentences. */
  readonly detail: readonly Text[];
  readonly action?: Action | undefined;
}

/** Returns the verdict. A service with nothing up comes first, except for what may be its cause or waits for a decision. */
export function judgeStatus(state: State, sites = siteStates(state)): StatusVerdict {
  const verdict = syncVerdict(state, sites);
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

/** First what stops this site, then what waits for a person, then what mends itself. */
function syncVerdict(state: State, sites: readonly SiteState[]): StatusVerdict {
  const conditions = state.summary?.conditions ?? [];
  const find = (code: string) => conditions.find((one) => one.code === code);
  if (state.summary === undefined || state.summary.overall === 'starting') {
    const detail = [textOf('health.verdict.starting-detail')];
    return { tone: 'busy', headline: textOf('health.verdict.starting'), detail };
  }
  const fault =
    conditions.find(({ code }) => code.startsWith('registry-')) ??
    conditions.find(({ code, severity }) => severity === 'error' && !code.startsWith('peer-'));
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
  return sitesVerdict(sites.filter(isCounted), conditions);
}

/** Returns what resolves or explains a condition, if the page or the tray has anything for it. */
export function chooseAction({ code, subject, severity, text }: Condition): Action | undefined {
  switch (code) {
    case 'service-down': {
      const parts = ['app', 'name', 'environment', 'tenant', 'id'].map(
        (one) => [one, textArgument(text, one) ?? ''] as const,
      );
      return { do: 'service', site: '', query: Object.fromEntries(parts) };
    }
    case 'more-services-down':
      return { do: 'services', site: '' };
    case 'withdrawn':
      return { do: 'reopen', site: '' };
    case 'calls-unavailable':
    case 'pool-expelled':
    case 'pool-waiting':
      return { do: 'sites', site: '' };
    case 'invisible-copies':
    case 'services-merged':
      return { do: 'add-rule', site: '', query: { offer: subject } };
    case 'peer-key-changed':
      return { do: 'accept', site: subject, query: { peer: subject } };
    case 'successor-not-granted':
    case 'successor-without-rules':
      return { do: 'rules', site: '' };
    case 'second-daemon-down':
    case 'second-daemon-trouble':
      return { do: 'move', site: '' };
    case 'notify-failing':
      return { do: 'settings', site: '', query: { section: 'alerts' } };
    case 'calls-requested':
    case 'calls-unlisted':
      return { do: 'allow-calls', site: subject };
    case 'calls-no-ports':
      return { do: 'settings', site: '', query: { key: 'calls.ports' } };
    case 'calls-unbound':
    case 'calls-loopback':
      return { do: 'settings', site: '', query: { key: 'calls.advertise' } };
    case 'calls-unsupported':
    case 'calls-waiting':
    case 'calls-down':
    case 'calls-failing':
    case 'calls-blocked':
    case 'peer-stopped':
    case 'unreachable-copies':
      return { do: 'site', site: subject };
    case 'held-removals':
    case 'held-there':
      return { do: 'review', site: '' };
    case 'paused-all':
    case 'peer-paused':
      return { do: 'resume', site: subject };
    case 'registry-waiting-for-owners':
    case 'registry-suspicious-loss':
      return { do: 'stop-waiting', site: '' };
    case 'no-leader':
    case 'leader-unstable':
    case 'follower-view':
    case 'etcd-away':
    case 'waits-for-single':
    case 'replica-failed':
      return { do: 'syncers', site: '' };
    case 'peer-origin-unknown':
    case 'peer-too-large':
    case 'peer-quarantined':
    case 'peer-marked':
    case 'refused-there':
    case 'backlog-there':
    case 'link-between':
    case 'writes-refused':
    case 'impaired-copies':
    case 'impaired-there':
    case 'renamed-copies':
    case 'unexported-there':
    case 'inside-only-there':
      return { do: 'site', site: subject };
    case 'unexported-services':
    case 'inside-only-services':
      return { do: 'site', site: '' };
    case 'private-copies':
      return subject === '' ? undefined : { do: 'site', site: subject };
    default:
      if (code.startsWith('calls-'))
        return { do: subject === '' ? 'settings' : 'site', site: subject };
      if (severity === 'info') return undefined;
      return { do: code.startsWith('config-') ? 'settings' : 'diagnose', site: '' };
  }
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

/** Branches of `health.verdict.fault`. Only one says that the registry does not answer. */
const topics: readonly (readonly [RegExp, string])[] = [
  [/^registry-unreachable$/, 'registry_down'],
  [/^registry-refused-rights$/, 'registry_refuses'],
  [/^registry-(waiting-for-owners|suspicious-loss|differing-nodes)$/, 'registry_incomplete'],
  [/^registry-replaced$/, 'registry_replaced'],
  [/^registry-/, 'registry'],
  [/^no-leader$/, 'no_leader'],
  [/^etcd-away$/, 'etcd'],
  [/^join-/, 'join'],
  [/^pool-expelled$/, 'expelled'],
  [/^pool-waiting$/, 'invitation'],
  [/^(peer-)?name-|^pool-name-conflict$/, 'name'],
  [/^leases-late$/, 'leases'],
  [/^store-trouble$/, 'store'],
  [/^certificate-/, 'certificate'],
];

export function faultHeadline({ code }: Condition): Text {
  const topic = topics.find(([pattern]) => pattern.test(code))?.[1] ?? 'other';
  return textOf('health.verdict.fault', { topic });
}

/** Returns the headline of a warning that says more than how many sites are in sync. */
export function warningHeadline({ code, subject, text }: Condition): Text | undefined {
  switch (code) {
    case 'leader-unstable':
      return textOf('health.verdict.fault', { topic: 'leader_unstable' });
    case 'follower-view':
      return textOf('health.verdict.fault', { topic: 'leader_silent' });
    case 'invisible-copies': {
      const headline = textOf('health.verdict.invisible', { service: subject, others: 0 });
      return { ...headline, arguments: [...headline.arguments, ...(text?.arguments ?? [])] };
    }
    default:
      return undefined;
  }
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
  if (worst !== undefined)
    return problemVerdict(worst, unhealthy, counts, expected.length, conditions);
  const error = conditions.find(({ severity }) => severity === 'error');
  if (error !== undefined) return about(error, 'bad', faultHeadline(error));
  const warnings = conditions.filter(({ severity }) => severity !== 'info');
  for (const one of warnings) {
    const headline = warningHeadline(one);
    if (headline !== undefined) return about(one, 'warn', headline);
  }
  const [warning] = warnings;
  if (good.length < expected.length) {
    const detail = [warning?.text ?? textOf('health.verdict.partly-detail', counts)];
    const headline = textOf('health.verdict.catching-up');
    return { tone: 'busy', headline, detail };
  }
  if (warning !== undefined) {
    const key = good.length < sites.length ? 'health.sentence.partly' : 'health.verdict.warning';
    return about(warning, 'warn', textOf(key, counts));
  }
  if (good.length < sites.length) return stoppedVerdict(sites, good.length);
  if (sites.length === 0) {
    const detail = [textOf('health.verdict.alone-detail')];
    return { tone: 'off', headline: textOf('health.verdict.alone'), detail };
  }
  const headline = textOf('health.verdict.in-sync', { count: good.length });
  return { tone: 'good', headline, detail: inSyncDetail(good) };
}

/** A short stop of a site is maintenance. That of most sites is a warning at once, unless they have announced its end. */
function stoppedVerdict(sites: readonly SiteState[], good: number): StatusVerdict {
  const total = sites.length;
  const unannounced = sites.filter(({ kind }) => kind === 'left').length;
  const calm = good === 0 ? 'off' : 'good';
  return {
    tone: unannounced > Math.max(1, total / 2) ? 'warn' : calm,
    headline:
      good === 0
        ? textOf('health.verdict.all-stopped')
        : textOf('health.sentence.partly', { good, total }),
    detail: [textOf('health.verdict.stopped-detail', { count: total - good })],
  };
}

/** The conditions that explain the state of a site. Others about the same site, such as its clock, do not. */
const causes: Partial<Record<SiteState['kind'], readonly string[]>> = {
  refused: ['peer-too-large'],
  silent: ['peer-silent', 'peer-overdue'],
  unreachable: ['peer-connecting', 'unknown-copies', 'clocks-apart'],
  unheard: ['peer-unheard'],
  stopped: ['peer-stopped'],
  'registry-down': ['peer-origin-unknown'],
  'registry-incomplete': ['peer-origin-unknown'],
  'registry-unknown': ['peer-origin-unknown'],
  'refused-there': ['refused-there'],
  'one-way': oneWayCodes,
  foreign: ['peer-foreign-version'],
  differs: [...uncallableCodes, 'writes-refused', 'impaired-copies', 'unexported-there'],
  'differs-there': ['impaired-there', 'unexported-services', 'calls-unlisted'],
  paused: ['peer-paused'],
  'paused-there': ['paused-there'],
  unknown: ['peer-stale'],
};

/** Returns the headline that a condition gives its site, if it explains the state of that site. */
export function siteHeadline(
  { code, subject }: Condition,
  sites: readonly SiteState[],
): Text | undefined {
  const site = sites.find(({ name, kind }) => name === subject && causes[kind]?.includes(code));
  return (
    site && textOf('health.verdict.site', { site: subject, kind: site.kind.replaceAll('-', '_') })
  );
}

/** The time is that since when all of them have been stopped. */
export function stoppedHeadline(stops: readonly Condition[]): Text {
  const [site = '', second = ''] = stops.map(({ subject }) => subject);
  const time = { atMs: Math.max(...stops.map(({ sinceMs = 0 }) => sinceMs)) };
  return textOf('health.verdict.stopped', { site, second, more: stops.length - 1, time });
}

function problemVerdict(
  worst: SiteState,
  unhealthy: readonly SiteState[],
  counts: Readonly<Record<'good' | 'total', number>>,
  running: number,
  conditions: readonly Condition[],
): StatusVerdict {
  const { name: site, tone, kind } = worst;
  const cause = conditions.find(
    ({ subject, code }) => (subject === site || subject === '') && causes[kind]?.includes(code),
  );
  // The page of this site lists what it cannot export.
  const shown = cause?.code === 'unexported-services' ? '' : site;
  const action: Action =
    tone === 'silent'
      ? { do: 'diagnose', site: '' }
      : { do: kind === 'paused' ? 'resume' : 'site', site: shown };
  const detail = [cause?.text ?? textOf('health.verdict.site-detail', { site, state: worst.text })];
  if (kind === 'stopped') {
    const stops = conditions.filter(({ code }) => code === 'peer-stopped');
    if (stops.length > 2) {
      const since = textOf('health.sentence.whole', { clauses: stoppedHeadline(stops) });
      return { tone, headline: textOf('health.sentence.partly', counts), detail: [since] };
    }
    const texts = stops.flatMap(({ text }) => text ?? []);
    return { tone, headline: stoppedHeadline(stops), detail: texts, action };
  }
  const silent = unhealthy.filter((one) => one.tone === 'silent');
  if (tone === 'silent' && silent.length > 1) {
    const values = {
      count: silent.length,
      total: counts.total,
      all: String(silent.length === running),
      copies: silent.reduce((sum, { peer }) => sum + (peer?.copies ?? 0), 0),
    };
    const headline = textOf('health.verdict.silent', values);
    return { tone, headline, detail: [textOf('health.verdict.silent-detail', values)], action };
  }
  const headline =
    unhealthy.length === 1
      ? textOf('health.verdict.site', {
          site,
          kind: kind.replaceAll('-', '_'),
          ...directionOf(cause),
        })
      : textOf('health.sentence.partly', counts);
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

/** Returns the page for an action, as it stands after `#/`. The overview has the buttons of those that send a request. */
export function routeOfAction(action: Action): string {
  switch (action.do) {
    case 'review':
      return 'held';
    case 'diagnose':
      return 'diagnostics';
    case 'site':
      return `site?${new URLSearchParams({ name: action.site }).toString()}`;
    case 'services':
      return 'services?view=attention';
    case 'syncers':
      return 'replicas';
    case 'add-rule':
    case 'exclude':
      return routeOfAction({ ...action, do: 'rules' });
    case 'sites':
      return 'clusters';
    case 'service':
    case 'settings':
    case 'rules':
    case 'move':
      return action.query === undefined
        ? action.do
        : `${action.do}?${new URLSearchParams(action.query).toString()}`;
    case 'dismiss':
    case 'retire':
    case 'expel':
    case 'accept':
    case 'reopen':
    case 'allow-calls':
    case 'confirm-rules':
    case 'resume':
    case 'stop-waiting':
      return 'overview';
  }
}
