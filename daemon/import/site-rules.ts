// Turns transfers into the rules of one site. Export rules say which services go where. Import rules give the copies
// their names and select instances, because both may differ between the sites that get one service. Pure.

import type { Rule } from '../model/rules.ts';
import type { Site, Transfer } from './setup.ts';

/** Ends with a rule that excludes all other services, unless all are offered. */
export function exportRulesOf(site: Site, all: readonly Transfer[]): readonly Rule[] {
  return rulesFor(all.filter(({ from, inactive }) => from === site && inactive !== true));
}

/** Returns the rules that add the inactive transfers if they are put before the other export rules. */
export function inactiveRulesOf(site: Site, all: readonly Transfer[]): readonly Rule[] {
  const transfers = all.filter(({ from }) => from === site);
  const keys = new Set(
    transfers.filter(({ inactive }) => inactive === true).map(({ match }) => keyOf(match)),
  );
  return rulesFor(transfers).filter(({ match }) => keys.has(keyOf(match)));
}

function rulesFor(transfers: readonly Transfer[]): readonly Rule[] {
  const byMatch = Map.groupBy(transfers, ({ match }) => keyOf(match));
  const firsts = [...byMatch.values()].flatMap((same) => same.slice(0, 1));
  const rules = firsts.map(({ match, label }): Rule => {
    // Only the first matching rule counts, so it must also name the sites of wider rules.
    const covering = [match, { ...match, service: undefined }, {}].flatMap(
      (wider) => byMatch.get(keyOf(wider)) ?? [],
    );
    const to = [...new Set(covering.map((transfer) => transfer.to.name))];
    return { name: label, match, action: 'include', to };
  });
  const exceptions = transfers
    .flatMap(({ exceptApps = [] }) => exceptApps)
    .map((app): Rule => ({ match: { app }, action: 'exclude' }));
  return [
    ...exceptions,
    ...rules.sort(
      (left, right) => Object.keys(right.match).length - Object.keys(left.match).length,
    ),
    ...(byMatch.has(keyOf({})) ? [] : [{ match: {}, action: 'exclude' } as const]),
  ];
}

function keyOf({ app, service }: { app?: string | undefined; service?: string | undefined }) {
  return JSON.stringify([app, service]);
}

/** Empty if the copies of all offered instances keep their names. */
export function buildImportRules(site: Site, all: readonly Transfer[]): readonly Rule[] {
  const byOrigin = Map.groupBy(
    all.filter(({ to }) => to === site),
    ({ from }) => from.name,
  );
  const rules = [...byOrigin].flatMap(([cluster, transfers]): readonly Rule[] => {
    const ruleOf = ({ label, match, rename }: Transfer, action: Rule['action']): Rule => ({
      name: label,
      match: { cluster, ...match },
      action,
      ...(rename === undefined ? {} : { rename }),
    });
    const whole = transfers.filter(({ only }) => only === undefined);
    const partial = transfers.filter(({ only }) => only !== undefined);
    if (partial.length === 0) {
      return whole
        .filter(isRenamed)
        .flatMap((transfer) => [
          ...(transfer.keepsName === undefined
            ? []
            : [{ match: { cluster, ...transfer.keepsName }, action: 'include' } as const]),
          ruleOf(transfer, 'include'),
        ]);
    }
    return [
      ...partial.map(({ label, match, only = {} }): Rule => ({
        name: label,
        match: { cluster, ...match, property: only },
        action: 'include',
      })),
      ...whole.map((transfer) => ruleOf(transfer, 'include')),
      // A rule on single instances cannot rename. The rule that excludes the other instances names the service.
      ...partial.filter(isRenamed).map((transfer) => ruleOf(transfer, 'exclude')),
      { match: { cluster }, action: 'exclude' },
    ];
  });
  return [...new Map(rules.map((rule) => [JSON.stringify(rule), rule])).values()];
}

function isRenamed({ rename }: Transfer): boolean {
  return rename !== undefined;
}
