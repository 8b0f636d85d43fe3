// The live picture of the demo, as lines of text.

import { formatDuration } from '../../../proto/status/health.ts';
import type { Translate } from '../../../proto/text/translate.ts';
import type { Style } from '../style.ts';
import { pad, truncate } from '../width.ts';
import type { StepResult } from './steps.ts';

export interface PictureSite {
  readonly cluster: string;
  readonly url: string;
  readonly native: number;
}

/** Lines beside those of the steps. */
const otherLines = 8;

/** Returns the picture: two sites, the delay of each direction, the last steps, and `notes` below them. */
export function demoPicture(
  sites: readonly [PictureSite, PictureSite],
  steps: readonly StepResult[],
  notes: readonly string[],
  t: Translate,
  style: Style,
  size: { readonly columns: number; readonly rows: number },
): readonly string[] {
  const [left, right] = sites;
  const column = Math.min(40, Math.floor((size.columns - 2) / 2));
  const fit = (text: string): string => truncate(text, size.columns - 1);
  const row = (a: string, b: string): string =>
    fit(`  ${pad(truncate(a, column - 1), column, 'left')}${b}`);
  return [
    style.paint(t('cli.demo.title'), 'strong'),
    '',
    style.paint(row(left.cluster, right.cluster), 'strong'),
    row(left.url, right.url),
    row(
      t('cli.demo.native', { count: left.native }),
      t('cli.demo.native', { count: right.native }),
    ),
    row(
      directionText(right.cluster, left.cluster, steps, t),
      directionText(left.cluster, right.cluster, steps, t),
    ),
    '',
    ...steps
      .slice(-Math.max(1, size.rows - otherLines - notes.length))
      .map((step) => fit(`  ${stepRow(step, t)}`)),
    '',
    ...notes,
  ];
}

/** Returns one step as a sentence. */
export function stepText(step: StepResult, t: Translate): string {
  const result =
    step.delayMs === undefined
      ? t('cli.demo.never', { to: step.to })
      : t('cli.demo.readable', { to: step.to, ms: Math.round(step.delayMs) });
  return `${timeOf(step)}  ${t('cli.demo.step', { what: whatOf(step, t), result })}`;
}

/** Returns one step as a short line. The delay comes first, so that it is never cut. */
function stepRow(step: StepResult, t: Translate): string {
  const delay = step.delayMs === undefined ? '–' : formatDuration(Math.round(step.delayMs), t);
  return `${timeOf(step)}  ${pad(delay, 8, 'right')}  ${whatOf(step, t)}`;
}

const timeOf = ({ timeMs }: StepResult): string => new Date(timeMs).toTimeString().slice(0, 8);
const whatOf = ({ kind, instance, from }: StepResult, t: Translate): string =>
  t(`cli.demo.${kind}`, { instance, from });

/** What became of all steps. */
export function summaryOf(steps: readonly StepResult[]): {
  readonly crossed: number;
  readonly medianMs: number | undefined;
  /** Infinite if a change never arrived. */
  readonly worstMs: number;
} {
  const delays = steps.map(({ delayMs }) => delayMs);
  return {
    crossed: delays.filter((delay) => delay !== undefined).length,
    medianMs: median(delays),
    worstMs: Math.max(...delays.map((delay) => delay ?? Number.POSITIVE_INFINITY)),
  };
}

/** Returns the same as a sentence. */
export function summaryText(steps: readonly StepResult[], t: Translate): string {
  const { crossed, medianMs, worstMs } = summaryOf(steps);
  return t('cli.demo.summary', {
    crossed,
    count: steps.length,
    median: Math.round(medianMs ?? 0),
    worst: Number.isFinite(worstMs) ? Math.round(worstMs) : '–',
  });
}

/** Returns the median of the measured delays, or `undefined` without any. */
function median(delays: readonly (number | undefined)[]): number | undefined {
  const measured = delays.filter((delay) => delay !== undefined).sort((a, b) => a - b);
  return measured[Math.floor(measured.length / 2)];
}

function directionText(
  from: string,
  to: string,
  steps: readonly StepResult[],
  t: Translate,
): string {
  const delays = steps.filter((step) => step.from === from).map(({ delayMs }) => delayMs);
  const ms = median(delays);
  return ms === undefined
    ? t('cli.demo.unmeasured', { from, to })
    : t('cli.demo.measured', { from, to, ms: Math.round(ms) });
}
