// The difference between two lists of rules, and how to take it back after the list has changed again. Pure.

import type { ValueChange } from '../gen/syncer/control/v1/changes.ts';
import { fingerprint, longestAscending, pairItems } from './pairing.ts';

export type ItemChange = Pick<
  ValueChange,
  'beforeJson' | 'afterJson' | 'beforeIndex' | 'afterIndex' | 'nextJson'
>;

/** Returns the rules that were removed, then those that were added, changed or moved. */
export function itemChanges(
  before: readonly unknown[],
  after: readonly unknown[],
): readonly ItemChange[] {
  const origins = pairItems(before, after);
  const [kept, unmoved] = [new Set(origins), longestAscending(origins)];
  const old = (index: number) => ({
    beforeIndex: index,
    beforeJson: JSON.stringify(before[index]),
  });
  const taken = (index: number) => ({
    ...old(index),
    nextJson: JSON.stringify(before[index + 1] ?? null),
  });
  return [
    ...[...before.keys()].filter((index) => !kept.has(index)).map(taken),
    ...origins.flatMap((origin, index) => {
      const now = { afterIndex: index, afterJson: JSON.stringify(after[index]) };
      if (origin === undefined) return now;
      if (!unmoved.has(index)) return { ...taken(origin), ...now };
      return fingerprint(before[origin]) === fingerprint(after[index])
        ? []
        : { ...old(origin), ...now };
    }),
  ];
}

/** Takes the changes back, and keeps later ones. Returns `undefined` if a later one concerns the same rule. */
export function withoutChanges(
  present: readonly unknown[],
  changes: readonly ItemChange[],
): readonly unknown[] | undefined {
  const itemOf = (rule: unknown) => ({ rule, print: fingerprint(rule) });
  const items = present.map(itemOf);
  /** A list may have the same rule twice. */
  const find = (json: string, near: number): number | undefined => {
    const print = fingerprint(JSON.parse(json));
    const places = items.flatMap((item, index) => (item.print === print ? index : []));
    return places.sort((a, b) => Math.abs(a - near) - Math.abs(b - near))[0];
  };
  for (const { beforeJson, afterJson, afterIndex = 0, nextJson } of changes.toReversed()) {
    if (afterJson === undefined) continue;
    const index = find(afterJson, afterIndex);
    if (index === undefined) return undefined;
    if (beforeJson === undefined || nextJson !== undefined) items.splice(index, 1);
    else items[index] = itemOf(JSON.parse(beforeJson));
  }
  // From the end, so that the rule that followed is back already.
  const lastFirst = changes.toSorted((a, b) => (b.beforeIndex ?? 0) - (a.beforeIndex ?? 0));
  for (const { beforeJson, beforeIndex = 0, nextJson } of lastFirst) {
    if (beforeJson === undefined || nextJson === undefined) continue;
    const index = nextJson === 'null' ? items.length : (find(nextJson, beforeIndex) ?? beforeIndex);
    // It was put back already, and a second one behind it would decide nothing.
    if ((find(beforeJson, 0) ?? Infinity) < index) continue;
    items.splice(index, 0, itemOf(JSON.parse(beforeJson)));
  }
  return items.map(({ rule }) => rule);
}
