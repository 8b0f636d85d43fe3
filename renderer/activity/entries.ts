// Entries of the activity log: those that belong to an incident, and the columns of exports.

import type { Activity, Incident } from '../../proto/gen/syncer/control/v1/control.ts';
import { changeClauses } from '../../proto/rules/change-text.ts';
import { renderSentence, renderText, textArgument } from '../../proto/status/health.ts';
import { actionsByReason, shownAction } from '../../proto/text/shown-action.ts';
import type { Translate } from '../../proto/text/translate.ts';
import type { ExportColumn } from '../components/export-list.ts';

/** What belongs to each kind of incident: actions, and for removals the keys of their reasons. */
const partsOf: Readonly<Record<string, readonly string[]>> = {
  silent: ['silent', 'quarantined', 'quarantine-ended', 'heard', 'reason.policy-over'],
  away: ['left', 'quarantined', 'quarantine-ended', 'heard', 'reason.policy-over'],
  paused: ['paused', 'resumed'],
  closed: ['retired', 'withdrawn', 'reopened', 'heard', 'reason.retired', 'reason.withdrawn'],
  registry: ['registry-away', 'registry-waits', 'wait-ended', 'registry-back'],
  origin: ['origin-away', 'origin-waits', 'origin-back'],
  held: ['held', 'kept', 'approved', 'settled', 'reason.person-approved'],
  restart: ['stop', 'restart', 'left-pool', 'started'],
  failed: ['failed', 'refused'],
  down: ['down', 'down-ended'],
  joined: ['joined'],
  leader: ['lead-taken', 'lead-moved'],
  configured: ['configured'],
};
const ofProblems: ReadonlySet<string> = new Set(Object.values(partsOf).flat());

/** Who asked for a hand-over is recorded once that has succeeded, within this time. */
const handOverMs = 10_000;

/** Returns the time before which all entries of an incident were recorded. */
export function endOf({ kind, lastMs }: Incident): number {
  return lastMs + (kind === 'leader' ? handOverMs : 1);
}

/** Whether an entry tells of this incident, and not of something else at the same time. */
export function belongsTo(
  { kind, fromMs }: Incident,
  { action, reason, timeMs }: Activity,
): boolean {
  if (timeMs < fromMs) return false;
  const part = action === 'removed' ? (reason?.key ?? '') : action;
  // Copies are withheld and offered again during an absence, but also without one.
  const isOfFallback = Object.hasOwn(actionsByReason, shownAction({ action, reason }));
  if (isOfFallback) return ['silent', 'away', 'changes'].includes(kind);
  return partsOf[kind]?.includes(part) ?? !ofProblems.has(part);
}

export function entryColumns(t: Translate): readonly ExportColumn<Activity>[] {
  return [
    { id: 'time', title: t('ui.activity.column.time'), value: (row) => new Date(row.timeMs) },
    { id: 'action', title: t('ui.column.action'), value: (row) => row.action },
    { id: 'site', title: t('ui.column.cluster'), value: (row) => row.cluster },
    { id: 'service', title: t('ui.column.service'), value: (row) => row.service },
    { id: 'instance', title: t('ui.column.instance'), value: (row) => row.instance },
    {
      id: 'endpoint',
      title: t('ui.activity.column.address'),
      value: (row) => textArgument(row.reason, 'endpoint'),
    },
    { id: 'by', title: t('ui.activity.column.by'), value: (row) => row.by?.name },
    {
      id: 'reason',
      title: t('ui.activity.column.reason'),
      value: ({ reason, change, timeMs }) =>
        change
          ? renderSentence(changeClauses(change), t, timeMs)
          : reason && renderText(reason, t, timeMs),
    },
  ];
}

export function incidentColumns(t: Translate): readonly ExportColumn<Incident>[] {
  return [
    { id: 'from', title: t('ui.activity.column.began'), value: (row) => new Date(row.fromMs) },
    {
      id: 'to',
      title: t('ui.activity.column.ended'),
      value: ({ toMs }) => (toMs === undefined ? undefined : new Date(toMs)),
    },
    { id: 'kind', title: t('ui.activity.column.kind'), value: (row) => row.kind },
    { id: 'site', title: t('ui.column.cluster'), value: (row) => row.cluster },
    // The columns beside it have the date.
    {
      id: 'text',
      title: t('ui.activity.incidents'),
      value: (row) => renderSentence(row.text, t, row.fromMs),
    },
  ];
}
