// Carries a change of the rules from one daemon of a move to the other. The two have the same rules, except for those that
// were written for the new registry alone: at `move start`, with an earlier version, or to rename something there. Pure.

import { isDeepStrictEqual } from 'node:util';
import type { ConfigEdit } from '../config/live/types.ts';
import {
  defaultRuleValues,
  differingKeys,
  mergedList,
  type RuleValues,
} from '../config/rule-values.ts';
import type { Rule } from '../model/rules.ts';

export interface RulesChange {
  readonly before: RuleValues;
  readonly after: RuleValues;
}

const listKeys = ['rules.export', 'rules.import'];

/** Returns the edits that make the same change to `present`. */
export function carriedEdits(
  { before, after }: RulesChange,
  present: RuleValues,
): readonly ConfigEdit[] {
  return differingKeys(before, after)
    .filter((key) => !key.startsWith('move.'))
    .map((key) => ({
      key,
      value: listKeys.includes(key)
        ? carriedList(listIn(before, key), listIn(after, key), listIn(present, key))
        : valueIn(after, key),
    }))
    .filter(({ key, value }) => !isDeepStrictEqual(value, valueIn(present, key)));
}

/** Returns the values without the rules that give names or addresses at the new registry alone. */
export function withoutOwnNames(values: RuleValues, shared: RuleValues): RuleValues {
  const lists = listKeys.map((key) => {
    const isShared = memberOf(listIn(shared, key));
    return [
      key,
      listIn(values, key).filter(
        (rule) => (rule.rename ?? rule.endpoints) === undefined || isShared(rule),
      ),
    ] as const;
  });
  return { ...values, ...Object.fromEntries(lists) };
}

/** Returns the names of the rules in `values` that withhold something, and that `other` lacks. */
export function missingRestrictions(values: RuleValues, other: RuleValues): readonly string[] {
  return listKeys.flatMap((key) => {
    const isThere = memberOf(listIn(other, key));
    return listIn(values, key).flatMap((rule, index) =>
      restricts(rule) && !isThere(rule) ? `${key}[${index}] ${JSON.stringify(rule.match)}` : [],
    );
  });
}

function carriedList(
  before: readonly Rule[],
  after: readonly Rule[],
  present: readonly Rule[],
): unknown {
  const isShared = memberOf([...before, ...after]);
  const own = present.filter((rule) => !isShared(rule));
  // The first matching rule decides, so restrictions come first.
  return (
    mergedList(before, after, present) ?? [
      ...own.filter(restricts),
      ...after,
      ...own.filter((rule) => !restricts(rule)),
    ]
  );
}

function restricts({ action, to, except }: Rule): boolean {
  return action === 'exclude' || (to ?? except) !== undefined;
}

function memberOf(rules: readonly Rule[]): (rule: Rule) => boolean {
  const texts = new Set(rules.map((rule) => JSON.stringify(rule)));
  return (rule) => texts.has(JSON.stringify(rule));
}

function valueIn(values: RuleValues, key: string): unknown {
  return values[key] ?? defaultRuleValues[key];
}

function listIn(values: RuleValues, key: string): readonly Rule[] {
  return valueIn(values, key) as readonly Rule[];
}
