// Counts, times and words of state in the language of the reader.

import { formatNumber } from '../../proto/text/formatters.ts';
import { formatDuration } from '../../proto/status/health.ts';
import type { Locale, MessageKey, Translate } from '../../proto/text/translate.ts';

export interface Formatter {
  readonly t: Translate;
  readonly locale: Locale;
  count(value: number): string;
  /** A duration, or "unknown" where it was not measured. */
  readonly duration: (ms: number | undefined) => string;
  /** How long ago, or "never". */
  ago(timeMs: number | undefined, nowMs: number): string;
  /** The time left until then, or `–` if there is none. */
  left(timeMs: number | undefined, nowMs: number): string;
  /** Local date and time to the second. */
  time(timeMs: number): string;
  percent(share: number | undefined): string;
  /** A state in words. Unknown states are returned unchanged. */
  state(word: string): string;
}

export function createFormatter(t: Translate, locale: Locale): Formatter {
  return {
    t,
    locale,
    count: (value) => formatNumber(value, locale),
    duration: (ms) => (ms === undefined ? t('cli.say.unknown') : formatDuration(ms, t)),
    ago: (timeMs, nowMs) =>
      timeMs === undefined
        ? t('cli.say.never')
        : t('cli.say.ago', { duration: formatDuration(roundDown(nowMs - timeMs), t) }),
    left: (timeMs, nowMs) =>
      timeMs === undefined ? '–' : formatDuration(roundDown(timeMs - nowMs), t),
    time(timeMs) {
      // Not `Intl.DateTimeFormat`, whose first use takes a tenth of a command's time.
      const local = new Date(timeMs - new Date(timeMs).getTimezoneOffset() * 60_000);
      return local.toISOString().slice(0, 19).replace('T', ' ');
    },
    percent: (share) =>
      // Rounded down, so that 99.96 % never shows as 100 %.
      share === undefined
        ? t('cli.say.unknown')
        : `${formatNumber(Math.floor(share * 1_000) / 10, locale)} %`,
    state: (word) => {
      const message = t(`cli.state.${word}` as MessageKey);
      return message.startsWith('%') ? word : message;
    },
  };
}

/** Ages and countdowns in whole seconds. */
function roundDown(ms: number): number {
  return ms < 1_000 ? Math.max(0, ms) : Math.floor(ms / 1_000) * 1_000;
}
