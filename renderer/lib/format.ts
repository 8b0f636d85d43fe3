// Figures and times in the reader's language. Nothing here knows where they come from.

import { formatMeasured } from '../../proto/status/health.ts';
import type { Locale, Translate } from '../../proto/text/translate.ts';

/** Caches formatters, because creating one costs a hundred times as much as using it. */
function madeOnce<Format>(make: (locale: Locale, kind: string) => Format) {
  const made = new Map<string, Format>();
  return (locale: Locale, kind: string): Format => {
    const name = `${locale} ${kind}`;
    const known = made.get(name);
    if (known !== undefined) return known;
    const format = make(locale, kind);
    made.set(name, format);
    return format;
  };
}

const counts = madeOnce((locale) => new Intl.NumberFormat(locale));
const shares = madeOnce(
  (locale) =>
    new Intl.NumberFormat(locale, {
      style: 'percent',
      maximumFractionDigits: 1,
      roundingMode: 'floor',
    }),
);
const quantities = madeOnce(
  (locale, unit) =>
    new Intl.NumberFormat(locale, {
      style: 'unit',
      unit,
      unitDisplay: 'short',
      maximumFractionDigits: 1,
    }),
);
const days = madeOnce((locale) => new Intl.DateTimeFormat(locale, { dateStyle: 'medium' }));
const clockTimes = madeOnce((locale, kind) => {
  const day = kind === 'today' ? {} : ({ month: 'short', day: 'numeric' } as const);
  return new Intl.DateTimeFormat(locale, {
    ...day,
    hour: '2-digit',
    minute: '2-digit',
    second: '2-digit',
    hourCycle: 'h23',
  });
});

/** As in the catalogues. `Intl` would write “sec”. */
const delayUnits = { en: { ms: 'ms', s: 's' }, 'zh-CN': { ms: '毫秒', s: '秒' } } as const;

/** `1,204` */
export function formatCount(value: number, locale: Locale): string {
  return counts(locale, '').format(value);
}

/** `99.2 %` of 0.992. Never rounded up, because 100 % means all. */
export function formatShare(value: number, locale: Locale): string {
  return shares(locale, '').format(value);
}

/** Time of day, with the date when it is not today's: `14:02:11`. */
export function formatTime(timeMs: number, nowMs: number, locale: Locale): string {
  const sameDay = new Date(timeMs).toDateString() === new Date(nowMs).toDateString();
  return clockTimes(locale, sameDay ? 'today' : 'other').format(timeMs);
}

/** `Mar 2, 2026` */
export function formatDay(timeMs: number, locale: Locale): string {
  return days(locale, '').format(timeMs);
}

/** For the hover text: the same instant in UTC, to the millisecond. */
export function formatUtc(timeMs: number): string {
  return new Date(timeMs).toISOString().replace('T', ' ').replace('Z', ' UTC');
}

/** A length of time in its largest unit alone, for a column: `9 min`, `12 h`, `3 d`. */
export function formatBriefly(durationMs: number, translate: Translate): string {
  const s = Math.max(0, Math.floor(durationMs / 1_000));
  if (s < 60) return translate('health.duration.seconds', { s });
  if (s < 3_600) return translate('ui.time.minutes', { min: Math.floor(s / 60) });
  if (s < 86_400) return translate('ui.time.hours', { h: Math.floor(s / 3_600) });
  return translate('ui.time.days', { d: Math.floor(s / 86_400) });
}

/** `84 ms`, `1.3 s`: a delay to two figures that matter. */
export function formatDelay(valueMs: number, locale: Locale): string {
  const inSeconds = Math.round(valueMs) >= 1_000;
  const figure = counts(locale, '').format(
    inSeconds ? Math.round(valueMs / 100) / 10 : Math.round(valueMs),
  );
  return `${figure} ${delayUnits[locale][inSeconds ? 's' : 'ms']}`;
}

/** The same with what it may be off by, as it was measured. */
export function formatLag(valueMs: number, errorMs: number | undefined, locale: Locale): string {
  return formatMeasured(valueMs, errorMs, (ms) => formatDelay(ms, locale));
}

/** `0.3 kB`, `1.2 MB` */
export function formatBytes(bytes: number, locale: Locale): string {
  const units = ['kilobyte', 'megabyte', 'gigabyte'] as const;
  const thousands = Math.floor(Math.log10(Math.max(1_000, bytes)) / 3);
  const step = Math.min(units.length, thousands);
  return quantities(locale, units[step - 1] ?? 'kilobyte').format(bytes / 1_000 ** step);
}
