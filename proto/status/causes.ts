// One cause at many sites is one incident for people. Scripts, metrics and webhooks get a condition for each site.

import type { Condition, Peer } from '../gen/syncer/control/v1/control.ts';
import type { Translate } from '../text/translate.ts';
import { factsOf } from './conditions.ts';
import { compareNames } from './site-state.ts';

export type Group<Item> = readonly [Item, ...Item[]];

/** Two rows are read faster than a folded one. */
const minGroupSize = 3;

/** The cause of all sites that cannot be heard. */
export const outageKey = 'outage';

export function causeKey(condition: Condition): string {
  return factsOf(condition).cause ?? condition.code;
}

/** Returns the conditions in their order, with those together that many sites have for the same cause. */
export function groupByCause(
  conditions: readonly Condition[],
  peers: readonly Pick<Peer, 'cluster'>[] = [],
): readonly Group<Condition>[] {
  const sites = new Set(peers.map(({ cluster }) => cluster));
  return groupMany(conditions, (one) => (sites.has(one.subject) ? causeKey(one) : one));
}

/** Puts many items with the same key at the place of their first one. Every other item stays alone. */
export function groupMany<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => unknown,
): readonly Group<Item>[] {
  const byKey = Map.groupBy(items, keyOf);
  return items.flatMap((item): Group<Item>[] => {
    const same = byKey.get(keyOf(item)) ?? [];
    if (same.length < minGroupSize) return [[item]];
    return same[0] === item ? [[item, ...same.slice(1)]] : [];
  });
}

/** Returns `a, b, c and 4 more.` */
export function nameSites(names: readonly string[], t: Translate, limit = 8): string {
  const sorted = [...new Set(names)].sort(compareNames);
  return t('health.group.names', {
    named: sorted.slice(0, limit).join(t('health.group.separator')),
    more: Math.max(0, sorted.length - limit),
  });
}
