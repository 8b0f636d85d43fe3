// The values of a rule that can be changed in its sentence, and the changes themselves. Pure.

import { isRecord, textOf } from '../../proto/rules/pairing.ts';
import type { TypedRules } from '../../proto/rules/rules-text.ts';

export type TypedRule = TypedRules['export'][number];
export type Path = readonly (string | number)[];

/** Returns the entries of a list. YAML may also have them in one text, with commas. */
export function listOf(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  if (value === undefined || value === null) return [];
  return isRecord(value) ? [value] : textOf(value).split(/\s*[,，]\s*/);
}

export function recordOf(value: unknown): Readonly<Record<string, unknown>> {
  return isRecord(value) ? value : {};
}

export function valueAt(rule: unknown, path: Path): unknown {
  return path.reduce(
    (inner, step) => (typeof step === 'number' ? listOf(inner)[step] : recordOf(inner)[step]),
    rule,
  );
}

/** Returns the rule with another value. `undefined` removes it, and with it the lists and groups that become empty. */
export function withValue(rule: TypedRule, path: Path, value: unknown): TypedRule {
  const set = (inner: unknown, [step, ...rest]: Path): unknown => {
    if (step === undefined) return value;
    const next = set(valueAt(inner, [step]), rest);
    if (typeof step === 'number') {
      const list = listOf(inner).toSpliced(step, 1, ...(next === undefined ? [] : [next]));
      return list.length === 0 ? undefined : list;
    }
    const entries = Object.entries({ ...recordOf(inner), [step]: next }).filter(
      ([, each]) => each !== undefined,
    );
    return entries.length === 0 ? undefined : Object.fromEntries(entries);
  };
  return recordOf(set(rule, path));
}

/** A tag or a property, which is typed as `name=pattern`. */
export function isPair(path: Path): boolean {
  return path[0] === 'match' && path.length === 3;
}

/** Returns a value as it is typed. */
export function typedText(rule: TypedRule, path: Path): string {
  const value = valueAt(rule, path);
  if (isPair(path)) return path[2] === '' ? '' : `${path[2]}=${textOf(value)}`;
  if (path.at(-1) !== 'ports' || !isRecord(value)) return textOf(value);
  return Object.entries(value)
    .map(([from, to]) => `${from}=${textOf(to)}`)
    .join(', ');
}

/** The reverse of `typedText`. The daemon says what is wrong with the result. */
export function withText(rule: TypedRule, path: Path, text: string): TypedRule {
  const numberOr = (typed: string): unknown => (/^[1-9]\d*$/.test(typed) ? Number(typed) : typed);
  if (isPair(path)) {
    const [name = '', ...pattern] = text.split('=');
    const renamed = [...path.slice(0, 2), name.trim()];
    return withValue(
      withValue(rule, path, undefined),
      renamed,
      pattern.length === 0 ? '?*' : pattern.join('=').trim(),
    );
  }
  if (path.at(-1) === 'ports') {
    const pairs = text
      .split(/[,，]/)
      .map((pair) => pair.split(/[=:→](.*)/).map((port) => port.trim()));
    return withValue(
      rule,
      path,
      Object.fromEntries(pairs.map(([from = '', to = '']) => [from, numberOr(to)])),
    );
  }
  const key = path.join('.');
  if ((key === 'merge' || key === 'calls') && /^(true|false)$/.test(text)) {
    return withValue(rule, path, text === 'true');
  }
  if (key === 'calls') return withValue(rule, path, listOf(text));
  return withValue(rule, path, path[0] === 'reserve' ? numberOr(text) : text);
}

/** Returns the rule without a value. One end of an address rewrite goes with the other. */
export function without(rule: TypedRule, path: Path): TypedRule {
  const isEnd = path[0] === 'endpoints' && path.at(-1) !== 'ports';
  return withValue(rule, isEnd ? path.slice(0, 2) : path, undefined);
}

/** Returns where a rule has the name that a warning of the daemon is about. */
export function pathOfName(
  rule: TypedRule,
  { field, value }: { readonly field: string; readonly value: string },
): Path {
  if (!['to', 'except', 'calls'].includes(field)) return ['match', field];
  return [field, listOf(rule[field]).findIndex((site) => textOf(site) === value)];
}
