// The facts of one direction of a link, in words. What the other site does not report is unknown.

import type { Link, Peer } from '../../proto/gen/syncer/control/v1/control.ts';
import { formatDuration } from '../../proto/status/health.ts';
import type { Direction } from '../../proto/status/site-state.ts';
import { plainReason } from '../../proto/text/system-reason.ts';
import type { Locale, Translate } from '../../proto/text/translate.ts';
import type { Tone } from '../components/tone.ts';
import { formatBriefly, formatCount, formatDelay, formatLag } from '../lib/format.ts';
import type { Route } from '../lib/router.svelte.ts';

export const mainRows = ['compared', 'copies', 'delay', 'left-out'] as const;
export const detailRows = [
  'withheld',
  'not-imported',
  'p99',
  'measured',
  'round-trip',
  'connection',
  'received',
  'heard',
  'pending',
  'held',
  'kept-for',
  'clock',
  'reason',
] as const;
export type RowName = (typeof mainRows)[number] | (typeof detailRows)[number];

export interface Cell {
  readonly text: string;
  readonly tone?: Tone;
  /** In small type after the text. */
  readonly note?: string;
  readonly route?: Route | undefined;
}

export interface DirectionFacts {
  readonly link: Link | undefined;
  readonly direction: Direction;
  /** Only for the direction to this site. */
  readonly peer?: Peer | undefined;
  readonly exportRevision: number;
  readonly nowMs: number;
}

/** Returns the rows that are known. */
export function directionCells(
  facts: DirectionFacts,
  t: Translate,
  locale: Locale,
): Partial<Record<RowName, Cell>> {
  const { link, direction, peer, nowMs } = facts;
  if (link === undefined) return {};
  const cells: Partial<Record<RowName, Cell>> = {};
  const put = <T>(row: RowName, value: T | undefined, cell: (value: T) => string | Cell): void => {
    const made = value === undefined ? undefined : cell(value);
    if (made !== undefined) cells[row] = typeof made === 'string' ? { text: made } : made;
  };
  const here = (page: Route['page'], query = {}): Route | undefined =>
    peer && { page, query: { cluster: peer.cluster, ...query } };
  const ago = (ms: number): string => t('ui.time.ago', { duration: formatBriefly(nowMs - ms, t) });
  const instances = (count: number): string => t('ui.site.instances', { count });
  const delay = (ms: number): string => formatDelay(ms, locale);

  put('compared', link.provenEqualMs, (ms) => ({
    tone: direction.flows ? 'good' : 'unknown',
    text: t(direction.flows ? 'ui.column.equal' : 'ui.site.was-identical'),
    note: ago(ms),
  }));
  // The last report of a site that is not connected is outdated.
  const isOpen = link.transport !== '';
  const reported: Partial<Link> = isOpen || peer !== undefined ? link : {};
  const { differences = 0, unreachable = 0, unexported = 0, renamed = 0, leftOut } = reported;
  if (differences > 0) {
    cells.compared = { tone: 'warn', text: t('ui.site.differ', { count: differences }) };
  } else if (unexported > 0) {
    cells.compared = { tone: 'warn', text: t('ui.site.unexported', { count: unexported }) };
  } else if (unreachable > 0) {
    cells.compared = { tone: 'warn', text: t('ui.site.unreachable', { count: unreachable }) };
  } else if (renamed > 0) {
    cells.compared = { tone: 'off', text: t('ui.site.renamed', { count: renamed }) };
  }
  put('copies', link.instances, (count) => ({
    text: formatCount(count, locale),
    route: count > 0 ? here('instances') : undefined,
  }));
  // The delay of a link that carries nothing is that of an earlier time.
  const lag = direction.flows ? link.lag : undefined;
  put('delay', direction.lastDelay, ({ ms, atMs }) => ({ text: delay(ms), note: ago(atMs) }));
  put('delay', direction.delayMs, (ms) => `${delay(ms)} / ${delay(lag?.worstMs ?? ms)}`);
  // Rules apply at both ends. Each end links to what it can show or change.
  const withheld = peer === undefined ? link.withheld : peer.withheld;
  const total = (withheld ?? 0) + (leftOut ?? 0);
  const isWhole = withheld !== undefined && leftOut !== undefined;
  if (isWhole || total > 0) {
    const ours = peer === undefined ? withheld : leftOut;
    const route = here('instances', { state: 'left-out' }) ?? { page: 'rules', query: {} };
    const text = `${isWhole ? '' : '≥ '}${instances(total)}`;
    cells['left-out'] = { text, route: (ours ?? 0) > 0 ? route : undefined };
  }

  put('withheld', withheld, instances);
  put('not-imported', leftOut, instances);
  put('p99', lag?.p99Ms, (ms) => formatLag(ms, lag?.p99ErrorMs, locale));
  put('measured', lag, ({ samples, windowSeconds }) =>
    t('ui.site.measured', { samples, window: formatDuration(windowSeconds * 1_000, t) }),
  );
  put('round-trip', isOpen ? link.roundTripMs : undefined, delay);
  put('connection', link.transport, (how) =>
    how === ''
      ? t('ui.link.not-open')
      : t('ui.link.opened-by', { site: how === 'push' ? link.from : link.to }),
  );
  put('received', link.acknowledgedRevision, (revision) =>
    t('ui.link.acknowledged-value', { revision, newest: facts.exportRevision }),
  );
  put('heard', peer?.lastHeardMs, ago);
  put('pending', peer?.pending, (count) => formatCount(count, locale));
  put('held', peer?.held, (count) => ({
    text: formatCount(count, locale),
    route: count > 0 ? here('held') : undefined,
  }));
  put('kept-for', peer?.expiresAtMs, (ms) => formatDuration(ms - nowMs, t));
  put('clock', peer?.clockOffsetMs, (ms) =>
    t('ui.link.clock-value', {
      offset: formatDuration(Math.abs(ms), t),
      direction: ms < 0 ? 'behind' : 'ahead',
    }),
  );
  if (link.reason !== '') cells.reason = { text: plainReason(link.reason, t) };
  return cells;
}
