// Prints the state of the daemon for `syncer status`.

import { countedAt } from '../../proto/status/counted-here.ts';
import type {
  Condition,
  Figures,
  Link,
  Peer,
  Pool,
  Registry,
  State,
  Text,
} from '../../proto/gen/syncer/control/v1/control.ts';
import { oldDelay, type OldDelay } from '../../proto/status/delay.ts';
import {
  formatMeasured,
  renderSentence,
  renderText,
  textOf,
  timeOfDay,
} from '../../proto/status/health.ts';
import {
  groupIncidents,
  nameSites,
  type Group,
  type OpenIncident,
} from '../../proto/status/incidents.ts';
import { readLoadValues } from '../../proto/status/read-load.ts';
import { ownRouteText, type SiteState } from '../../proto/status/site-state.ts';
import type { Status } from '../../proto/status/status.ts';
import { plainReason } from '../../proto/text/system-reason.ts';
import type { MessageKey } from '../../proto/text/translate.ts';
import type { SiteTone } from '../../proto/status/site-kinds.ts';
import { printCalls } from './calls/view.ts';
import type { Session } from './session.ts';
import { markOf } from './style.ts';
import type { Cell, Column } from './table.ts';
import { isWorkstation } from '../../proto/status/workstation.ts';

/** Prints the whole state. */
export function printState(session: Session, state: State, status: Status): void {
  printSentence(session, state, status);
  printFacts(session, state);
  printPeers(session, state, status);
  printStreams(session, state);
  printObjectives(session, state.identity?.cluster ?? '', state.peers?.peers ?? []);
  const calls = state.peers?.calls;
  if (calls !== undefined && calls.sites.length > 0) {
    session.line();
    printCalls(session, calls);
  }
  const groups = incidentGroups(session, status);
  if (groups.length > 0) session.line();
  for (const group of groups) printGroup(session, group, state.nowMs);
}

export function incidentGroups(
  { wide }: Session,
  { incidents }: Status,
): readonly Group<OpenIncident>[] {
  const groups = groupIncidents(incidents);
  return wide ? groups.flat().map((one) => [one]) : groups;
}

export function printGroup(
  session: Session,
  [first, ...others]: Group<OpenIncident>,
  nowMs: number,
): void {
  const { failure, condition, notes = [] } = first;
  if (failure !== undefined) {
    const said = [condition?.text ?? [], notes]
      .flat()
      .map((one) => renderText(one, session.t, nowMs));
    const text = [renderSentence([failure.headline], session.t, nowMs), ...said].join(' ');
    session.paragraph(text, '  ', markFor(session, failure.tone));
    session.paragraph(renderText(failure.remedy, session.t, nowMs), '    ', '  → ');
  } else if (condition !== undefined) printCondition(session, condition, nowMs);
  if (others.length === 0) return;
  const sites = others.map(({ site }) => site);
  session.paragraph(
    session.t('cli.status.grouped', { names: nameSites(sites, session.t) }),
    '  ',
    '  ',
  );
}

/** Prints the figures, the registry and the pool. */
export function printFacts(
  session: Session,
  { identity, figures, registry, pool, nowMs }: State,
): void {
  const isSite = !isWorkstation({ registry });
  if (isSite && figures !== undefined) printFigures(session, figures, registry);
  if (isSite && registry !== undefined) printRegistry(session, registry, nowMs);
  if (pool !== undefined) printPool(session, pool);
  const route = ownRouteText(identity);
  if (route === undefined) return;
  session.paragraph(
    session.t('cli.status.route', { route: session.renderText(route) }),
    '  ',
    '  ',
  );
}

/** Prints the sentence that sums it up. It names no cause and no managed site's problem, so these come first. */
export function printSentence(session: Session, state: State, status: Status): void {
  if (state.summary === undefined) return;
  const { verdict } = status;
  const first = verdict.headline.key.startsWith('fleet.') ? [[verdict.headline]] : [];
  const text = [...first, state.summary.sentence].map((one) =>
    renderSentence(one, session.t, state.nowMs),
  );
  session.paragraph(text.join(' '), '  ', markFor(session, verdict.tone));
}

function markFor({ style }: Session, state: SiteTone): string {
  const { mark, tone } = markOf(markedAs[state]);
  return `${style.paint(mark, tone)} `;
}

function printFigures(session: Session, figures: Figures, registry: State['registry']): void {
  const { t, words } = session;
  const counted = (count: number): string =>
    countedAt({ registry }, count) === undefined ? t('cli.say.unknown') : words.count(count);
  session.line();
  session.paragraph(
    t('cli.status.counts', {
      exported: counted(figures.exportedInstances),
      imported: counted(figures.foreignInstances),
      services: counted(figures.foreignServices),
      held: figures.held,
    }),
    '  ',
  );
  session.paragraph(
    t('cli.status.work', {
      leases: figures.leasesKept,
      share: words.percent(figures.leasesInTimeShare),
      waiting: figures.queueWaiting + figures.queueInFlight,
      known: figures.etaMs === undefined ? 'no' : 'yes',
      eta: words.duration(figures.etaMs),
    }),
    '  ',
  );
}

function printRegistry(session: Session, registry: Registry, nowMs: number): void {
  const { t, words } = session;
  session.paragraph(
    t('cli.status.registry', {
      kind: registry.kind,
      // Drivers say so in English.
      version: ['', 'unknown'].includes(registry.version) ? t('cli.say.unknown') : registry.version,
      address: registry.address,
      state: words.state(registry.state),
      since: words.duration(nowMs - registry.sinceMs),
    }),
    '  ',
  );
  session.paragraph(
    session.renderText(textOf('cli.status.reading', readLoadValues(registry))),
    '  ',
  );
  const { driver, 'driver-faults': count, 'driver-last-fault': fault } = registry.findings;
  if (driver !== undefined && fault !== undefined) {
    const text = t('cli.status.driver-faults', { driver, count: count ?? '', fault });
    session.paragraph(text, '  ', `${session.style.paint('!', 'warning')} `);
  }
}

/** Prints who may take part in the pool. An open pool needs a person's attention. */
function printPool(session: Session, { standing, sites, waiting }: Pool): void {
  const { t, style } = session;
  const isOpen = standing === 'open' || standing === 'closing';
  const count = standing === 'closing' ? waiting.length : sites.length;
  const text = t(`cli.pool.${standing}` as MessageKey, { count, names: waiting.join(', ') });
  session.paragraph(text, '  ', isOpen ? `${style.paint('!', 'warning')} ` : '  ');
}

function printPeers(session: Session, state: State, { sites }: Status): void {
  const { nowMs } = state;
  const peers = sites.flatMap((site) => (site.peer ? { ...site.peer, ...site } : []));
  if (peers.length === 0) return;
  const { t, words } = session;
  session.line();
  session.table(peers, [
    ...siteColumns(session, state),
    { title: t('cli.column.pending'), align: 'right', cell: (peer) => words.count(peer.pending) },
    { title: t('cli.column.held'), align: 'right', cell: (peer) => words.count(peer.held) },
    {
      title: t('cli.column.heard'),
      spare: true,
      cell: (peer) => words.ago(peer.lastHeardMs, nowMs),
    },
    {
      title: t('cli.column.gone-in'),
      cell: (peer) => words.left(peer.expiresAtMs, nowMs),
    },
    {
      title: t('cli.column.instances'),
      align: 'right',
      wide: true,
      cell: (peer) => words.count(peer.instances),
    },
    {
      title: t('cli.column.round-trip'),
      wide: true,
      cell: (peer) => words.duration(peer.roundTripMs),
    },
    {
      title: t('cli.column.clock'),
      wide: true,
      cell: (peer) => signed(peer.clockOffsetMs, words.duration),
    },
    ...routeColumn(session, sites),
  ]);
}

/** Returns the columns with which a table of sites begins. */
export function siteColumns(session: Session, state: State): Column<SiteState>[] {
  const { t, words } = session;
  const copies = ({ peer }: SiteState): string => {
    const count = countedAt(state, peer?.copies);
    return count === undefined ? '–' : words.count(count);
  };
  return [
    { title: t('cli.column.cluster'), cell: ({ name }) => name },
    { title: t('cli.column.state'), cell: (site) => siteCell(session, site) },
    { title: t('cli.column.copies'), align: 'right', cell: copies },
  ];
}

interface Routed {
  readonly route?: Text | undefined;
}

/** Returns a column with the route of each site, or none if all sites are simply dialled. */
export function routeColumn(session: Session, sites: readonly Routed[]): Column<Routed>[] {
  if (sites.every(({ route }) => route === undefined)) return [];
  const cell = ({ route }: Routed): string =>
    route === undefined ? '–' : session.renderText(route);
  return [{ title: session.t('cli.column.route'), cell }];
}

function printStreams(session: Session, state: State): void {
  const { nowMs, summary } = state;
  const streams = state.links?.links ?? [];
  if (streams.length === 0) return;
  const isOfGoSyncer = ({ from }: Link): boolean =>
    summary?.conditions.some(({ code, subject }) => code === 'go-syncer' && subject === from) ===
    true;
  const { t, words } = session;
  session.line();
  session.table(streams, [
    { title: t('cli.column.link'), cell: (stream) => `${stream.from} → ${stream.to}` },
    { title: t('cli.column.state'), cell: (stream) => stateCell(session, stream.state) },
    {
      title: t('cli.column.delay'),
      align: 'right',
      cell: (stream) => delay(session, stream, nowMs),
    },
    {
      title: t('cli.column.p99'),
      align: 'right',
      wide: true,
      cell: (stream) => figure(session, stream, 'p99'),
    },
    {
      title: t('cli.column.worst'),
      spare: true,
      align: 'right',
      cell: (stream) => figure(session, stream, 'worst'),
    },
    {
      title: t('cli.column.equal'),
      cell: (stream) => equalCell(session, stream, nowMs, isOfGoSyncer(stream)),
    },
    {
      title: t('cli.column.acknowledged'),
      align: 'right',
      wide: true,
      cell: (stream) =>
        stream.acknowledgedRevision === undefined ? '–' : words.count(stream.acknowledgedRevision),
    },
    { title: t('cli.column.reason'), wide: true, cell: (stream) => plainReason(stream.reason, t) },
  ]);
}

/**
 * Returns the median delay. It is `–` for a stream that only the other side measures, and "unknown
 * since" for a broken stream, whose figures are outdated.
 */
function delay(session: Session, stream: Link, nowMs: number): Cell | string {
  const { t } = session;
  if (stream.lag === undefined) return '–';
  const old = oldDelay(stream.lag, nowMs);
  if (stream.state === 'connected' && old !== undefined) return oldDelayCell(session, old, nowMs);
  if (stream.state === 'connected' && stream.lag.p50Ms !== undefined) {
    return figure(session, stream, 'p50');
  }
  if (stream.state === 'connected' || stream.state === 'refused') {
    return { text: t('cli.say.unknown'), tone: 'quiet' };
  }
  const time = timeOfDay(stream.sinceMs, t, nowMs, '-second');
  return { text: t('cli.say.unknown-since', { time }), tone: 'warning' };
}

export function oldDelayCell({ words }: Session, { ms, atMs }: OldDelay, nowMs: number): Cell {
  return { text: `${words.duration(ms)} (${words.ago(atMs, nowMs)})`, tone: 'quiet' };
}

/** "Equal" only if consumers find the same at both sites. `syncer diff` lists the differences. */
function equalCell(
  session: Session,
  stream: Link,
  nowMs: number,
  isOfGoSyncer: boolean,
): Cell | string {
  const { t, words } = session;
  const { differences = 0, unreachable = 0, leftOut = 0, provenEqualMs } = stream;
  if (differences > 0)
    return { text: t('cli.say.differ', { count: differences }), tone: 'warning' };
  const { unexported = 0, renamed = 0 } = stream;
  if (unexported > 0) {
    return { text: t('cli.say.unexported', { count: unexported }), tone: 'warning' };
  }
  if (unreachable > 0) {
    return { text: t('cli.say.unreachable', { count: unreachable }), tone: 'warning' };
  }
  if (isOfGoSyncer) return { text: t('cli.say.unknown'), tone: 'quiet' };
  if (stream.lag === undefined && provenEqualMs === undefined) return '–';
  const ago = words.ago(provenEqualMs, nowMs);
  if (leftOut === 0 && renamed > 0) return t('cli.say.but-renamed', { ago, count: renamed });
  return leftOut === 0 ? ago : t('cli.say.but-left-out', { ago, count: leftOut });
}

function figure(session: Session, stream: Link, name: 'p50' | 'p99' | 'worst'): string {
  const ms = stream.state === 'connected' ? stream.lag?.[`${name}Ms`] : undefined;
  if (ms === undefined) return '–';
  return formatMeasured(ms, stream.lag?.[`${name}ErrorMs`], session.words.duration);
}

/** The objectives for streams to this site, and how well they are met. */
function printObjectives(session: Session, own: string, peers: readonly Peer[]): void {
  const { t, words } = session;
  for (const { cluster, objective } of peers) {
    if (objective === undefined) continue;
    const { share, withinMs, days, achieved, budgetMs, leftMs } = objective;
    const text = t('cli.status.objective', {
      from: cluster,
      to: own,
      percent: 100 * share,
      days,
      within: words.duration(withinMs),
      known: achieved === undefined ? 'no' : 'yes',
      // Rounded down: 98.999 % must not read as 99 %.
      achieved: (Math.floor((achieved ?? 0) * 10_000) / 100).toFixed(2),
      missed: leftMs < 0 ? 'yes' : 'no',
      left: words.duration(Math.abs(leftMs)),
      budget: words.duration(budgetMs),
    });
    session.paragraph(text, '  ', `${leftMs < 0 ? session.style.paint('!', 'warning') : ' '} `);
  }
}

/** Prints what is wrong, and its remedy. */
export function printCondition(
  session: Session,
  { severity, text, remedy }: Condition,
  nowMs: number,
): void {
  const { mark, tone } = markOf(severity);
  const say = (one: Text): string => renderText(one, session.t, nowMs);
  if (text !== undefined) session.paragraph(say(text), '  ', `${session.style.paint(mark, tone)} `);
  if (remedy !== undefined) session.paragraph(say(remedy), '    ', '  → ');
}

/** A state as a cell: its mark, its word, its colour. */
export function stateCell(session: Session, state: string): Cell {
  const { mark, tone } = markOf(state);
  return { text: `${mark} ${session.words.state(state)}`, tone };
}

/** The state whose mark a site of each tone gets. */
const markedAs: Readonly<Record<SiteTone, string>> = {
  good: 'in-sync',
  busy: 'catching-up',
  warn: 'degraded',
  held: 'held',
  bad: 'refused',
  silent: 'silent',
  paused: 'paused',
  unknown: 'unknown',
  off: 'left',
};

/** The worst of a site's stream, registry and removals, in the words of the page. */
export function siteCell(session: Session, site: Pick<SiteState, 'tone' | 'word'>): Cell {
  const { mark, tone } = markOf(markedAs[site.tone]);
  return { text: `${mark} ${session.renderText(site.word)}`, tone };
}

function signed(ms: number | undefined, duration: (ms: number | undefined) => string): string {
  if (ms === undefined) return duration(ms);
  return `${ms < 0 ? '−' : '+'}${duration(Math.abs(ms))}`;
}

/** On a terminal, an endpoint goes without its query. A narrow column would keep that, and cut out the address. */
export function endpointCell({ io, wide }: Session, endpoint: string): string {
  return io.isTerminal && !wide ? endpoint.replace(/\?.*/s, '') : endpoint;
}
