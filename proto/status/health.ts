// The health of a syncer, as shown by the command line, the tray and the page. The daemon determines the conditions
// (daemon/monitor/health) and sends texts by their keys, so that each reader sees them in their own language.

import type { Argument, Text } from '../gen/syncer/control/v1/control.ts';
import { redact } from '../text/redact.ts';
import type { MessageKey, MessageParameters, Translate } from '../text/translate.ts';

/** The overall state in one word. Each has its own icon and text. */
export type Overall =
  | 'starting'
  | 'in-sync'
  | 'catching-up'
  | 'degraded'
  | 'holding'
  | 'paused'
  | 'alone'
  /** The registry does not answer, or not completely. */
  | 'unknown';

/** A value of a text: plain, a length of time, or an instant, shown as time since, until, or of day. */
export type TextValue =
  | string
  | number
  | { readonly durationMs: number }
  | { readonly elapsedSinceMs: number }
  | { readonly remainingUntilMs: number }
  | { readonly atMs: number }
  /** The same, to the second. */
  | { readonly atSecondMs: number }
  /** A text of its own, in the same language. */
  | Text;

/** Returns a text by its key, filled with `values`, to be rendered where it is read. */
export function textOf(key: MessageKey, values: Readonly<Record<string, TextValue>> = {}): Text {
  return { key, arguments: textArguments(values) };
}

/** Returns `values` as they travel. */
export function textArguments(values: Readonly<Record<string, TextValue>>): Argument[] {
  return Object.entries(values).map(([name, value]) => ({ name, value: caseOf(value) }));
}

/** Returns the value that fills `wanted`, where that is a text. */
export function textArgument(text: Text | undefined, wanted: string): string | undefined {
  const value = text?.arguments.find(({ name }) => name === wanted)?.value;
  return value?.$case === 'text' ? value.text : undefined;
}

/** What a stored incident, or a daemon of version 0.5.0, may lack, by the key of the text. */
export const laterParameters: Readonly<Record<string, MessageParameters>> = {
  'errors.registry.replaced.text': { whose: 'none' },
  'errors.registry.replaced.remedy': { whose: 'none' },
  'health.remedy.peer-left': { retired: 'false', paused: 'false' },
  'health.text.peer-left': { retired: 'false' },
  'health.remedy.queue-backlog': { refused: 'no' },
  'reason.trial-undone': { fields: 'none' },
  'reason.view-fields-missing': { later: 'none' },
  'health.remedy.peer-foreign-version': { why: 'other' },
  'health.remedy.pool-waiting': { mode: 'other' },
  'health.sentence.catching-up': { aged: 'no', age: '' },
  'health.sentence.paused': { direction: 'import' },
  'health.text.state-restored': { managers: 'none' },
  'health.text.paused-all': { direction: 'import' },
  'health.text.peer-paused': { direction: 'import' },
  'health.text.paused-there': { direction: 'import' },
  'health.clause.paused-there': { direction: 'import' },
  'incident.away': { ended: 'false' },
  'incident.paused': { direction: 'import' },
  'incident.changes': { rewritten: 0, replaced: 0, withheld: 0, offered: 0 },
  'incident.restart': { node: 'none' },
  'why.site.held': { kept: 0, approved: 0 },
  'why.text.expired': { link: 'silent' },
  'why.text.held': { listed: 'false' },
  'why.text.paused': { listed: 'false' },
  'why.text.silent': { link: 'silent' },
  'why.text.unreachable': { own: 'false' },
  'why.chain.works': { isDialled: 'false' },
};

/** Returns the text in the translator's language; instants are counted from `nowMs`. */
export function renderText(text: Text, translate: Translate, nowMs: number): string {
  const parameters = parametersOf(text.arguments, translate, nowMs);
  return translate(text.key as MessageKey, { ...laterParameters[text.key], ...parameters });
}

/** Returns the clauses as one sentence. */
export function renderSentence(
  clauses: readonly Text[],
  translate: Translate,
  nowMs: number,
): string {
  const rendered = clauses.map((clause) => renderText(clause, translate, nowMs));
  const joined = rendered.join(translate('health.sentence.separator'));
  return translate('health.sentence.whole', { clauses: joined });
}

/** Returns the parameters that `arguments` stand for. */
export function parametersOf(
  list: readonly Argument[],
  translate: Translate,
  nowMs: number,
): MessageParameters {
  let namedMs = nowMs;
  return Object.fromEntries(
    list.map(({ name, value }) => {
      const plain = plainValue(value, translate, nowMs, namedMs);
      if (value?.$case === 'atMs') namedMs = value.atMs;
      if (value?.$case === 'atSecondMs') namedMs = value.atSecondMs;
      return [name, plain];
    }),
  );
}

const secondMs = 1_000;
const minuteMs = 60 * secondMs;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;

/** Returns a length of time in its two largest units (`84 ms`, `1.6 s`, `41 s`, `9 min 19 s`, `3 d 4 h`). */
export function formatDuration(durationMs: number, translate: Translate): string {
  const ms = Math.max(0, durationMs);
  if (ms < secondMs) return translate('health.duration.milliseconds', { ms: Math.round(ms) });
  if (ms < minuteMs) {
    // A delay of 1.9 s is not one of 1 s; instants come here in whole seconds.
    const s = ms < 10 * secondMs ? Math.round(ms / 100) / 10 : Math.floor(ms / secondMs);
    return translate('health.duration.seconds', { s });
  }
  if (ms < hourMs) {
    const min = Math.floor(ms / minuteMs);
    return translate('health.duration.minutes', {
      min,
      s: Math.floor((ms % minuteMs) / secondMs),
    });
  }
  if (ms < dayMs) {
    const h = Math.floor(ms / hourMs);
    return translate('health.duration.hours', { h, min: Math.floor((ms % hourMs) / minuteMs) });
  }
  const d = Math.floor(ms / dayMs);
  return translate('health.duration.days', { d, h: Math.floor((ms % dayMs) / hourMs) });
}

type ArgumentValue = Argument['value'];

function caseOf(value: TextValue): ArgumentValue {
  if (typeof value === 'string') return { $case: 'text', text: redact(value) };
  if (typeof value === 'number') return { $case: 'number', number: value };
  if ('durationMs' in value) return { $case: 'durationMs', durationMs: value.durationMs };
  if ('elapsedSinceMs' in value) {
    return { $case: 'elapsedSinceMs', elapsedSinceMs: value.elapsedSinceMs };
  }
  if ('atMs' in value) return { $case: 'atMs', atMs: value.atMs };
  if ('key' in value) return { $case: 'inner', inner: value };
  if ('atSecondMs' in value) return { $case: 'atSecondMs', atSecondMs: value.atSecondMs };
  return { $case: 'remainingUntilMs', remainingUntilMs: value.remainingUntilMs };
}

/** `namedMs` is the last time in the text, or now. Its date is not repeated. */
function plainValue(
  value: ArgumentValue,
  translate: Translate,
  nowMs: number,
  namedMs: number,
): string | number {
  if (value === undefined) return '';
  switch (value.$case) {
    case 'text':
      return value.text;
    case 'number':
      return value.number;
    case 'durationMs':
      return formatDuration(value.durationMs, translate);
    case 'elapsedSinceMs':
      return instantDistance(nowMs - value.elapsedSinceMs, translate);
    case 'remainingUntilMs':
      return instantDistance(value.remainingUntilMs - nowMs, translate);
    case 'inner':
      return renderText(value.inner, translate, nowMs);
    case 'atMs':
      return timeOfDay(value.atMs, translate, namedMs);
    case 'atSecondMs':
      return timeOfDay(value.atSecondMs, translate, namedMs, '-second');
  }
}

/** A date without a year is taken for the nearest one. */
const nearMs = 180 * dayMs;

/** Returns `04:55`, and `Dec 21 04:55` where that is not today, by the clock of the reader; the year if it is far. */
export function timeOfDay(
  atMs: number,
  translate: Translate,
  nowMs: number,
  to: '' | '-second' = '',
): string {
  const isToday = new Date(atMs).toDateString() === new Date(nowMs).toDateString();
  const other = Math.abs(atMs - nowMs) < nearMs ? 'other-day' : 'other-year';
  return translate(`health.time.${isToday ? 'today' : other}${to}`, { at: atMs });
}

/** Instants are shown in whole seconds: `0 s` and `1 s`, never `412 ms`. */
function instantDistance(ms: number, translate: Translate): string {
  const seconds = Math.max(0, Math.floor(ms / secondMs));
  if (seconds === 0) return translate('health.duration.seconds', { s: 0 });
  return formatDuration(seconds * secondMs, translate);
}

/**
 * Returns a measured duration with its error (`67 ms ± 4 ms`), or `≥ 5 ms` if only a lower limit is known. `format`
 * turns a duration into text.
 */
export function formatMeasured(
  ms: number,
  errorMs: number | undefined,
  format: (ms: number) => string,
): string {
  if (errorMs === undefined) return `≥ ${format(ms)}`;
  return errorMs < 1 ? format(ms) : `${format(ms)} ± ${format(errorMs)}`;
}

/** Whether the reason in the health of an export says that a person has paused it. */
export function isPausedReason(reason: string): boolean {
  return reason.startsWith('paused:');
}
