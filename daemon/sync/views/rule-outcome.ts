// What the history keeps of the plan of a change of rules. Pure.

import type { RuleEffects, ServiceChanges } from '../../../proto/gen/syncer/control/v1/rules.ts';
import type { RuleInventory } from '../../model/rule-inventory.ts';
import type { Rules } from '../../model/rules.ts';
import type { Steps } from '../../support/steps.ts';
import { compileRules, verdictOn } from '../rules/rules.ts';
import { reviewRules } from './rule-review.ts';

export interface RuleOutcome {
  readonly effects: RuleEffects;
  /** The services that it concerns, under all their names. */
  readonly services: readonly string[];
}

/** The longest list that is kept. The counts stay complete. */
const maxKept = 50;

export function* ruleOutcome(inventory: RuleInventory, rules: Rules): Steps<RuleOutcome> {
  const { changes, unknownSites, origins } = yield* reviewRules(inventory, rules);
  const listed = changes.flatMap(({ losses, gains, addresses }) => [
    ...(losses?.services ?? []),
    ...(gains?.services ?? []),
    ...addresses,
  ]);
  const services = new Set([
    ...listed.map(({ name }) => name),
    ...(yield* underOtherRule(inventory, rules)),
  ]);
  const shortened = (all: ServiceChanges | undefined) =>
    all && { ...all, services: all.services.slice(0, maxKept) };
  const kept = changes.map((effect) => ({
    ...effect,
    losses: shortened(effect.losses),
    gains: shortened(effect.gains),
    addresses: effect.addresses.slice(0, maxKept),
  }));
  // What other sites have does not matter for export rules.
  const importing = ({ import: list, absence, unreachable }: Rules): string =>
    JSON.stringify([list, absence, unreachable]);
  const changesImport = importing(rules) !== importing(inventory.rules);
  const unknown = unknownSites.filter((site) => changesImport || site === inventory.cluster);
  return {
    effects: { ...unknownOutcome(unknown).effects, changes: kept, origins },
    services: [...services],
  };
}

export function unknownOutcome(unknownSites: string[]): RuleOutcome {
  const uses = { exportUses: undefined, importUses: undefined };
  return {
    effects: { changes: [], unchangedSites: [], warnings: [], unknownSites, ...uses },
    services: [],
  };
}

/** Returns the services about which another rule decides, even if no copy changes yet. */
function* underOtherRule(
  { rules: present, subjects }: RuleInventory,
  rules: Rules,
): Steps<readonly string[]> {
  const both = [present, { ...rules, moves: present.moves }].map((each) => compileRules(each));
  const names: string[] = [];
  for (const { service, cluster } of subjects) {
    yield;
    const judged = both.map((compiled) => {
      const { position = -1, rename, absence, unreachable } = verdictOn(compiled, service, cluster);
      const { export: exporting, import: importing } = compiled.source;
      const deciding =
        cluster === '' ? [exporting[position]] : [importing[position], absence, unreachable];
      return {
        name: (rename?.(service, cluster) ?? service).name,
        // A rule that matches more services than before still does the same to this one.
        rule: JSON.stringify(deciding, (key, value: unknown) =>
          key === 'match' ? undefined : value,
        ),
      };
    });
    if (judged[0]?.rule !== judged[1]?.rule)
      names.push(service.name, ...judged.map(({ name }) => name));
  }
  return names;
}
