// How a draft differs from the rules in force: by rule for the sentences, and by line for the YAML. Pure.

import { fingerprint, longestAscending, pairItems } from '../../proto/rules/pairing.ts';
import { directions, type TypedRules } from '../../proto/rules/rules-text.ts';
import type { TypedRule } from './slots.ts';

export interface RuleChange {
  readonly mark: 'new' | 'changed' | 'moved' | undefined;
  readonly before: TypedRule | undefined;
}

export interface ListChanges {
  /** One for each rule of the draft. */
  readonly rules: readonly RuleChange[];
  readonly removed: readonly { readonly rule: TypedRule; readonly index: number }[];
}

export function listChanges(
  before: readonly TypedRule[],
  after: readonly TypedRule[],
): ListChanges {
  const origins = pairItems(before, after);
  const [used, unmoved] = [new Set(origins), longestAscending(origins)];
  return {
    rules: origins.map((origin, index) => {
      const old = before[origin ?? -1];
      if (old === undefined) return { mark: 'new', before: old };
      if (fingerprint(old) !== fingerprint(after[index])) return { mark: 'changed', before: old };
      return { mark: unmoved.has(index) ? undefined : 'moved', before: old };
    }),
    removed: before.flatMap((rule, index) => (used.has(index) ? [] : [{ rule, index }])),
  };
}

/** Counts changed rules and defaults. Changed comments do not count. */
export function countChanges(before: TypedRules, after: TypedRules): number {
  const lists = directions.map((direction) => listChanges(before[direction], after[direction]));
  const defaults = Object.keys({ ...before.defaults, ...after.defaults }).filter(
    (key) => fingerprint(before.defaults[key]) !== fingerprint(after.defaults[key]),
  );
  return lists.reduce(
    (sum, { rules, removed }) =>
      sum + removed.length + rules.filter(({ mark }) => mark !== undefined).length,
    defaults.length,
  );
}

export interface LineChange {
  readonly isAdded: boolean;
  /** The lines that stood here before. */
  readonly removed: readonly string[];
}

/** Limits the work for lines that occur in every rule, such as `action: include`. */
const maxOccurrences = 50;

/** Returns one entry for each line of `after`, and one for its end. */
export function lineChanges(
  before: readonly string[],
  after: readonly string[],
): readonly LineChange[] {
  const places = Map.groupBy(before.keys(), (index) => before[index]);
  // Candidates in descending order, so that an ascending series takes at most one for each line.
  const pairs = after.flatMap((line, index) => {
    const all = places.get(line) ?? [];
    const near =
      all.length <= maxOccurrences
        ? all
        : [...new Set([index, index + before.length - after.length])]
            .filter((each) => before[each] === line)
            .sort((a, b) => a - b);
    return near.toReversed().map((origin) => ({ index, origin }));
  });
  const kept = longestAscending(pairs.map(({ origin }) => origin));
  const origins = new Map(
    pairs.filter((_, at) => kept.has(at)).map(({ index, origin }) => [index, origin]),
  );
  origins.set(after.length, before.length);
  const changes = [...after, ''].map((_, index) => ({
    isAdded: !origins.has(index),
    removed: [] as string[],
  }));
  let next = { index: 0, origin: 0 };
  for (const [index, origin] of origins) {
    changes[next.index]?.removed.push(...before.slice(next.origin, origin));
    next = { index: index + 1, origin: origin + 1 };
  }
  return changes;
}
