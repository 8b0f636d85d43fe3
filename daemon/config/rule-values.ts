// `calls.serve` and the keys under `rules`, `guard` and `move`, as people write them. They take effect at
// once, and belong to the whole site.

import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import type { Rules } from '../model/rules.ts';
import { configKeys } from './keys.ts';
import type { ConfigEntry } from './load.ts';
import { configSchema, type Config } from './schema.ts';

/** Plain data by key, such as `rules.export`. */
export type RuleValues = Readonly<Record<string, unknown>>;
export type RuleConfig = Pick<Config, 'rules' | 'guard' | 'move'> & {
  readonly calls: Pick<Config['calls'], 'serve'>;
};

export const exportKey = 'rules.export';
export const serveKey = 'calls.serve';

export function isOfRules(key: string): boolean {
  return /^(?:rules|guard|move|calls\.serve)(?:\.|$)|^calls\.?$/.test(key);
}

export const ruleKeys: readonly string[] = configKeys.map(({ path }) => path).filter(isOfRules);

/** Returns the values of the rules as they are stored. */
export function ruleValuesOf(entries: readonly Pick<ConfigEntry, 'key' | 'value'>[]): RuleValues {
  const pairs = entries.filter(({ key }) => isOfRules(key)).map(({ key, value }) => [key, value]);
  return JSON.parse(JSON.stringify(Object.fromEntries(pairs))) as RuleValues;
}

const ruleConfigSchema = z.object({
  rules: configSchema.shape.rules,
  guard: configSchema.shape.guard,
  move: configSchema.shape.move,
  calls: configSchema.shape.calls.pick({ serve: true }).prefault({}),
});

export const defaultRuleConfig: RuleConfig = ruleConfigSchema.parse({
  rules: {},
  guard: {},
  move: {},
});

export const defaultRuleValues = ruleValuesOf(
  configKeys.map((key) => ({ key: key.path, value: key.defaultValue })),
);

/** Returns `undefined` if the values are damaged, or need a newer version. */
export function parseRuleValues(values: RuleValues): RuleConfig | undefined {
  const tree: Record<string, Record<string, unknown>> = { rules: {}, guard: {}, move: {} };
  for (const key of ruleKeys.filter((each) => values[each] !== undefined)) {
    const [group = '', name = ''] = key.split('.');
    tree[group] = { ...tree[group], [name]: values[key] };
  }
  return ruleConfigSchema.safeParse(tree).data;
}

/** Returns the rules as the engine reads them. */
export function rulesOf({ rules, calls: { serve } }: RuleConfig): Rules {
  return { ...rules, ...(serve && { serve }) };
}

/** Returns the settings of a syncer with the rules of its site in place of their own. */
export function withRules(config: Config, rules: RuleConfig): Config {
  const { serve: _own, ...calls } = config.calls;
  return { ...config, ...rules, calls: { ...calls, ...rules.calls } };
}

/** A key that an older version did not store has its default. */
export function differingKeys(one: RuleValues, other: RuleValues): readonly string[] {
  const valueIn = (values: RuleValues, key: string) => values[key] ?? defaultRuleValues[key];
  return ruleKeys.filter((key) => !isDeepStrictEqual(valueIn(one, key), valueIn(other, key)));
}

export function pickValues(values: RuleValues, keys: readonly string[]): RuleValues {
  return Object.fromEntries(keys.map((key) => [key, values[key]]));
}

/** Whether the change of a key may share or accept more. It cannot if it only adds rules that exclude. */
export function mayWiden(before: unknown, after: unknown): boolean {
  if (!Array.isArray(before) || !Array.isArray(after)) return false;
  const known = setOf(before);
  const rest = after.filter((rule) => known.has(textOf(rule)) || !excludes(rule));
  return !isDeepStrictEqual(rest, before);
}

/**
 * Carries the edit of a list from `base` to `edited` over to `present`, which somebody else has changed since. Returns
 * `undefined` if the edit could override that change, because it moves rules or adds one that includes.
 */
export function mergedList(base: unknown, edited: unknown, present: unknown): unknown {
  if (!Array.isArray(base) || !Array.isArray(edited) || !Array.isArray(present)) return edited;
  const [wasThere, stays] = [setOf(base), setOf(edited)];
  const merged: unknown[] = present.filter(
    (rule) => stays.has(textOf(rule)) || !wasThere.has(textOf(rule)),
  );
  // The edited list has everything that the others added, so its author knew it.
  if (merged.every((rule) => stays.has(textOf(rule)))) return edited;
  const unremoved = base.filter((rule) => stays.has(textOf(rule)));
  if (mayWiden(unremoved, edited)) return undefined;
  const texts = merged.map(textOf);
  let at = 0;
  for (const rule of edited) {
    const found = texts.indexOf(textOf(rule), at);
    if (found >= 0) at = found + 1;
    else if (!wasThere.has(textOf(rule))) {
      texts.splice(at, 0, textOf(rule));
      merged.splice(at++, 0, rule);
    }
  }
  return merged;
}

/** Does the same for `calls.serve`, whose order means nothing, so that edits never conflict. */
export function mergedServe(base: unknown, edited: unknown, present: unknown) {
  const [was = [], wanted = [], now = []] = [base, edited, present] as (string[] | undefined)[];
  const kept = now.filter((entry) => wanted.includes(entry) || !was.includes(entry));
  const added = wanted.filter((entry) => !was.includes(entry) && !now.includes(entry));
  const merged = [...kept, ...added];
  const isAsEdited = isDeepStrictEqual(new Set(merged), new Set(wanted));
  return { value: isAsEdited ? edited : merged, widens: added.length > 0 };
}

/** Combines the rules of two files of which neither takes precedence, so that no more is exported than `present` does. */
export function stricterValues(present: RuleValues, other: RuleValues): RuleValues {
  if (differingKeys(present, defaultRuleValues).length === 0) return other;
  const before = present[exportKey];
  const merged = mergedList([], other[exportKey], before);
  const isStricter =
    isDeepStrictEqual(before, []) || (merged !== undefined && !mayWiden(before, merged));
  return isStricter ? { ...present, [exportKey]: merged } : present;
}

function excludes(rule: unknown): boolean {
  return (rule as { action?: unknown }).action === 'exclude';
}

function textOf(rule: unknown): string {
  return JSON.stringify(rule);
}

function setOf(rules: readonly unknown[]): ReadonlySet<string> {
  return new Set(rules.map(textOf));
}
