// A rule as a sentence: words, and between them the values that can be changed. Pure.

import { fingerprint, isRecord } from '../../proto/rules/pairing.ts';
import type { Direction } from '../../proto/rules/rules-text.ts';
import type { MessageKey, Translate } from '../../proto/text/translate.ts';
import { isPair, listOf, recordOf, typedText, type Path, type TypedRule } from './slots.ts';

export interface Slot {
  readonly path: Path;
  /** What it is: a key of `match`, `site`, `from`, `reserve` and so on. */
  readonly field: string;
  /** Stands before the value; empty if the sentence says what it is. */
  readonly label: string;
  /** The value in words; empty while it is missing. */
  readonly text: string;
}

export type Part = string | Slot;

type Clause =
  Extract<MessageKey, `ui.rules.say.${string}`> extends `ui.rules.say.${infer Name}` ? Name : never;

const knownKeys = [
  'match',
  'action',
  'to',
  'except',
  'rename',
  'endpoints',
  'reserve',
  'absence',
  'unreachable',
  'merge',
  'calls',
  'secrets',
  'via',
];

/** From the narrowest, as a sentence names them. */
const fieldOrder = [
  'property',
  'address',
  'version',
  'service',
  'app',
  'project',
  'domain',
  'environment',
  'tag',
];

/** Joins the values that describe services: “service payments in app bank with no environment”. */
function describe(slots: readonly Slot[], t: Translate): readonly Part[] {
  return slots
    .toSorted((a, b) => fieldOrder.indexOf(a.field) - fieldOrder.indexOf(b.field))
    .flatMap((slot, index, all) => {
      const link = linkBetween(all[index - 1], slot);
      return link === undefined ? [slot] : [t('ui.rules.link', { link }), slot];
    });
}

function linkBetween(previous: Slot | undefined, slot: Slot): string | undefined {
  const isTrait = ({ field, label }: Slot): boolean => field === 'tag' || label === '';
  if (previous === undefined) return isTrait(slot) ? 'services' : undefined;
  if (isTrait(slot)) return isTrait(previous) ? 'and' : 'with';
  if (['property', 'address'].includes(slot.field)) return 'among';
  return ['version', 'service'].includes(slot.field) ? 'of' : 'in';
}

/** Whether the rule is about single instances. Such a rule can only include or exclude. */
export function choosesInstances(rule: TypedRule): boolean {
  const match = recordOf(rule.match);
  return 'property' in match || 'address' in match;
}

export function buildSentence(
  rule: TypedRule,
  direction: Direction,
  t: Translate,
): readonly Part[] {
  const slot = (path: Path, field: string, label = ''): Slot => ({
    path,
    field,
    label,
    text: wordsFor(rule, path, field, t),
  });
  const labelled = (path: Path, field: string): Slot =>
    slot(
      path,
      field,
      field === 'environment' && typedText(rule, path) === '' ? '' : t('ui.rules.field', { field }),
    );
  const say = (
    clause: Clause,
    values: Readonly<Record<string, readonly Part[]>> = {},
  ): readonly Part[] => {
    const marks = Object.fromEntries(Object.keys(values).map((name) => [name, `|${name}|`]));
    return t(`ui.rules.say.${clause}`, marks)
      .split('|')
      .flatMap((text, index) =>
        index % 2 === 1 ? (values[text] ?? []) : text.trim() === '' ? [] : [text.trim()],
      );
  };
  const isExcluding = rule.action === 'exclude';
  const match = recordOf(rule.match);
  const site =
    direction === 'import' && 'cluster' in match ? [slot(['match', 'cluster'], 'site')] : [];
  const conditions = Object.entries(match).flatMap(([field, value]): readonly Slot[] => {
    if (field === 'cluster' && site.length > 0) return [];
    if (field === 'address')
      return [slot(['match', field], field, t('ui.rules.address', { isExcluding }))];
    if (!isRecord(value)) return [labelled(['match', field], field)];
    return Object.keys(value).map((name) => labelled(['match', field, name], field));
  });
  const what = conditions.length > 0 ? describe(conditions, t) : say('everything');
  const sites = (key: string) => listOf(rule[key]).map((_, index) => slot([key, index], 'site'));
  const [to, except] = [sites('to'), sites('except')];
  const callers = typeof rule.calls === 'boolean' ? [slot(['calls'], 'calls')] : sites('calls');
  const secrets = listOf(rule.secrets).map((_, index) => slot(['secrets', index], 'secret'));
  const names = Object.keys(recordOf(rule.rename)).map((field) =>
    labelled(['rename', field], field),
  );
  const rewrites = listOf(rule.endpoints).map((rewrite, index) => ({
    ends: {
      from: [slot(['endpoints', index, 'from'], 'from')],
      to: [slot(['endpoints', index, 'to'], 'to')],
    },
    ports:
      'ports' in recordOf(rewrite)
        ? say('ports', { ports: [slot(['endpoints', index, 'ports'], 'ports')] })
        : [],
  }));

  // The first clause may say what a later one would.
  let opening: readonly Part[];
  if (rule.action !== 'include' && !isExcluding)
    opening = [labelled(['action'], 'action'), ...what, ...site];
  else if (direction === 'export') {
    if (isExcluding) opening = say('keep', { what });
    else if (to.length > 0) opening = say('offer-to', { what, sites: to.splice(0) });
    else opening = say(choosesInstances(rule) ? 'offer' : 'offer-all', { what });
  } else if (site.length === 0) opening = say(isExcluding ? 'leave-out' : 'take', { what });
  else if (isExcluding) opening = say('leave-out-from', { what, site });
  else if (names.length === 1 && names[0]?.field === 'app')
    opening = say('put', { what, site, app: names.splice(0) });
  else {
    const [first] = conditions.length + names.length === 0 ? rewrites.splice(0, 1) : [];
    opening =
      first === undefined
        ? say('take-from', { what, site })
        : [...say('from-reach', { site, ...first.ends }), ...first.ports];
  }

  const setting = (key: 'reserve' | 'absence' | 'unreachable' | 'via') =>
    key in rule ? say(key, { value: [slot([key], key)] }) : [];
  const effects = [
    ...(to.length > 0 ? say('only-to', { sites: to }) : []),
    ...(except.length > 0 ? say('except', { sites: except }) : []),
    ...(names.length > 0 ? say('as', { names: describe(names, t) }) : []),
    ...setting('reserve'),
    ...rewrites.flatMap(({ ends, ports }) => [
      ...say(direction === 'export' ? 'publish' : 'reach', ends),
      ...ports,
    ]),
    ...(callers.length > 0 ? say('calls', { sites: callers }) : []),
    ...(secrets.length > 0 ? say('secrets', { names: secrets }) : []),
    ...setting('via'),
    ...setting('absence'),
    ...setting('unreachable'),
    ...('merge' in rule ? say('same-name', { value: [slot(['merge'], 'merge')] }) : []),
  ];
  const others = Object.keys(rule).filter((key) => !knownKeys.includes(key));
  return [
    ...opening,
    ...(isExcluding && effects.length > 0 ? say('for-included') : []),
    ...effects,
    ...others.map((key) => labelled([key], key)),
  ];
}

function wordsFor(rule: TypedRule, path: Path, field: string, t: Translate): string {
  const text = typedText(rule, path);
  if (field === 'environment' && text === '') return t('ui.rules.no-environment');
  // An empty `to` takes the beginning of an address away.
  if (
    field === 'to' &&
    text === '' &&
    /^[^*/]+$/.test(typedText(rule, [...path.slice(0, 2), 'from']))
  )
    return '""';
  if (field === 'ports') return text.replaceAll('=', ' → ');
  if (isPair(path)) return text.replace('=', ' = ');
  return field in choices ? choiceWords(field, text, t) : text;
}

/** The usual values of the fields that are chosen from a list. */
export const choices: Readonly<Record<string, readonly string[] | undefined>> = {
  absence: ['keep', 'grace 10m', 'quarantine', 'quarantine 1h', 'drop'],
  unreachable: ['show', 'leave-out', 'mark'],
  merge: ['true', 'false'],
  calls: ['true', 'false'],
  via: ['pool'],
};

/** Returns a value of one of those fields in words. */
export function choiceWords(field: string, text: string, t: Translate): string {
  return field === 'merge' || field === 'calls' || field === 'via'
    ? t(`ui.rules.${field}`, { value: text })
    : policyWords(text, t);
}

/** Returns an absence policy, or one for unreachable copies, in words. */
function policyWords(text: string, t: Translate): string {
  const [, kind = '', duration = 'none'] = /^([a-z-]+)(?:\s+(.+))?$/.exec(text) ?? [];
  return t('ui.rules.policy', { kind: kind.replace('-', '_'), duration, text });
}

export function slotsOf(parts: readonly Part[]): readonly Slot[] {
  return parts.filter((part) => typeof part !== 'string');
}

/** Whether a value is still missing. */
export function isIncomplete(rule: TypedRule, direction: Direction, t: Translate): boolean {
  return slotsOf(buildSentence(rule, direction, t)).some(({ text }) => text === '');
}

/** Returns the old values of the keys that have changed; the old sentence if the action has changed. */
export function formerValues(
  before: TypedRule,
  after: TypedRule,
  direction: Direction,
  t: Translate,
): string {
  const parts = buildSentence(before, direction, t);
  if (before.action !== after.action) return plainText(parts);
  const changed = slotsOf(parts).filter(
    ({ path: [key = ''] }) => fingerprint(before[key]) !== fingerprint(after[key]),
  );
  return changed.map((slot) => plainText([slot])).join(', ');
}

export function plainText(parts: readonly Part[]): string {
  return parts
    .map((part) => (typeof part === 'string' ? part : `${part.label} ${part.text}`.trim()))
    .join(' ');
}
