// The history of a site in the reader's language.

import { formatDuration } from '../../proto/status/health.ts';
import type { Locale } from '../../proto/text/translate.ts';
import { language } from '../lib/language.svelte.ts';
import type { Mark, Summary, Total } from '../../proto/status/site-periods.ts';

const { t } = language;
const formats = {
  time: { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' },
  day: { month: 'short', day: 'numeric' },
} as const satisfies Record<string, Intl.DateTimeFormatOptions>;
const made = new Map<`${Locale} ${keyof typeof formats}`, Intl.DateTimeFormat>();

/** `18:00` or `16 Feb` */
export function formatTick(timeMs: number, kind: keyof typeof formats): string {
  const name = `${language.locale} ${kind}` as const;
  const format = made.get(name) ?? new Intl.DateTimeFormat(language.locale, formats[kind]);
  made.set(name, format);
  return format.format(timeMs);
}

/** `16 Feb 18:00` */
export function formatMoment(timeMs: number): string {
  return `${formatTick(timeMs, 'day')} ${formatTick(timeMs, 'time')}`;
}

/** `Silent` */
export function stateWord({ state }: Total): string {
  return t(`ui.site.past.${state}`);
}

/** `Silent 3 min 40 s`, with how often if that was more than once. */
export function totalText(total: Total): string {
  const duration = formatDuration(Math.max(1, Math.round(total.durationMs / 1_000)) * 1_000, t);
  return t('ui.site.total', { word: stateWord(total), duration, count: total.count });
}

/** `16 Feb 18:00: Silent 3 min 40 s` */
export function markText(mark: Mark): string {
  return t('ui.site.at', { time: formatMoment(mark.fromMs), text: totalText(mark) });
}

/** `1 silence, 1 pause` */
export function countsText({ problems, gaps, recordedMs }: Summary): string {
  if (recordedMs === 0) return t('ui.site.not-recorded');
  const counts = Map.groupBy([...problems, ...(gaps ? [gaps] : [])], ({ state }) =>
    ['silent', 'paused', 'away', 'unknown'].includes(state) ? state : 'other',
  );
  const parts = [...counts].map(([kind, totals]) =>
    t('ui.site.count', { kind, count: totals.reduce((sum, { count }) => sum + count, 0) }),
  );
  return parts.length === 0 ? t('ui.site.no-incident') : parts.join(t('ui.app.list-separator'));
}

/** Every state of a cell with its time, and the time that was not recorded. */
export function cellText({ totals, gaps, recordedMs, fromMs, toMs }: Summary): string {
  const gapMs = toMs - fromMs - recordedMs;
  if (recordedMs === 0) return t('ui.site.not-recorded');
  const gap =
    gapMs < 60_000 && gaps === undefined
      ? []
      : [`${t('ui.site.not-recorded')} ${formatDuration(gapMs, t)}`];
  const parts = totals.map((one) =>
    totalText(one.state === 'connected' ? { ...one, count: 1 } : one),
  );
  return [...parts, ...gap].join('\n');
}
