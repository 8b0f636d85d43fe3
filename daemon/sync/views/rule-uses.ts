// How much each rule decides about, and which rules and names match nothing. Pure.

import type {
  KnownNames,
  RuleEffects,
  RuleUses,
  RuleWarning,
} from '../../../proto/gen/syncer/control/v1/rules.ts';
import { directions, type Direction } from '../../../proto/rules/rules-text.ts';
import type { RuleInventory, RuleSubject } from '../../model/rule-inventory.ts';
import type { Rule, Rules } from '../../model/rules.ts';
import {
  serviceKeyText,
  versionlessKey,
  withoutVersion,
  type Service,
} from '../../model/service.ts';
import { nearest } from '../../support/nearest.ts';
import type { Steps } from '../../support/steps.ts';
import { isWithin, offeredToOf } from '../rules/audience.ts';
import { namesOf } from '../rules/dubbo-names.ts';
import { compilePattern } from '../rules/patterns.ts';
import {
  choiceFor,
  compileMatch,
  partNames,
  partOf,
  verdictOn,
  type CompiledRules,
} from '../rules/rules.ts';
import type { RuleVerdict } from '../rules/verdict.ts';

/** Each warning searches all known names. Further unused rules still have their count of 0. */
const maxWarnings = 200;
/** How many services a warning names. */
const maxNamed = 3;

/** Counts what each rule of a list decides about; `after` is the verdict of that list. */
export function* ruleUses(
  rules: readonly Rule[],
  judged: readonly { readonly subject: RuleSubject; readonly after: RuleVerdict }[],
  subjects: readonly RuleSubject[],
): Steps<RuleUses> {
  const unused = () => ({
    services: new Set<string>(),
    instances: 0,
    fallbacks: new Set<string>(),
  });
  const [uses, rest] = [rules.map(unused), unused()];
  for (const { subject, after } of judged) {
    yield;
    const { service, cluster } = subject;
    const key = serviceKeyText(service);
    const count = (position: number | undefined, instances: number): void => {
      const use = uses[position ?? -1] ?? rest;
      use.services.add(key);
      use.instances += instances;
    };
    if (after.choose === undefined) count(after.position, subject.size);
    else for (const each of subject.instances()) count(choiceFor(after, each, service).position, 1);
    if (after.reserve === undefined || after.isCoordinator) continue;
    const local = serviceKeyText(after.rename?.(service, cluster) ?? service);
    uses[after.position ?? -1]?.fallbacks.add(withoutVersion(local));
  }
  const up = uses.some(({ fallbacks }) => fallbacks.size > 0) ? upByName(subjects) : undefined;
  const viewOf = ({ services, instances, fallbacks }: typeof rest) => ({
    services: services.size,
    instances,
    upHere:
      fallbacks.size === 0
        ? undefined
        : [...fallbacks].reduce((sum, name) => sum + (up?.get(name) ?? 0), 0),
  });
  return { rules: uses.map(viewOf), rest: viewOf(rest) };
}

function upByName(subjects: readonly RuleSubject[]): ReadonlyMap<string, number> {
  const up = new Map<string, number>();
  for (const subject of subjectsOf(subjects, 'export')) {
    const name = versionlessKey(subject.service);
    const count = [...subject.instances()].filter(({ status }) => status === 'UP').length;
    up.set(name, (up.get(name) ?? 0) + count);
  }
  return up;
}

/** Returns the names that rules can match, sorted. */
export function knownNames({ subjects, sites }: RuleInventory): KnownNames[] {
  return directions.flatMap((direction) => {
    const services = subjectsOf(subjects, direction).map(({ service }) => service);
    return [
      { direction, field: 'cluster', names: [...sites] },
      ...partNames.map((field) => {
        const names = new Set(
          services.flatMap((service) =>
            field === 'service' ? namesOf(service) : service[partOf[field]],
          ),
        );
        return { direction, field, names: [...names].sort() };
      }),
    ];
  });
}

export function* ruleWarnings(
  inventory: RuleInventory,
  rules: CompiledRules,
  uses: Readonly<Record<Direction, RuleUses>>,
): Steps<RuleWarning[]> {
  const known = knownNames(inventory);
  const warnings: RuleWarning[] = [];
  const offers = yield* offersByRule(rules, subjectsOf(inventory.subjects, 'export'));
  for (const direction of directions) {
    const subjects = subjectsOf(inventory.subjects, direction);
    const knownOf = (field: string): readonly string[] =>
      known.find((each) => each.direction === direction && each.field === field)?.names ?? [];
    for (const [index, rule] of rules.source[direction].entries()) {
      if (warnings.length >= maxWarnings) return warnings;
      yield;
      const warning = { direction, index, field: '', value: '', suggestion: '' };
      const unknownIn = (
        field: string,
        patterns: readonly (string | undefined)[],
        names: readonly string[],
      ) =>
        patterns.flatMap((value) => {
          if (value === undefined) return [];
          const fits = compilePattern(value);
          if (names.some((name) => fits(name) !== undefined)) return [];
          if (value === inventory.cluster && !partNames.some((part) => part === field))
            return [{ ...warning, kind: 'own', field, value }];
          const suggestion = /[*?]/.test(value) ? '' : (nearest(value, names) ?? '');
          return [{ ...warning, kind: 'name', field, value, suggestion }];
        });
      for (const field of ['to', 'except'] as const) {
        warnings.push(...unknownIn(field, rule[field] ?? [], inventory.sites));
      }
      if (typeof rule.calls === 'object')
        warnings.push(...unknownIn('calls', rule.calls, inventory.sites));
      if (uses[direction].rules[index]?.services !== 0) {
        const wider = direction === 'export' ? widerRules(rules, rule, index, offers) : [];
        warnings.push(...wider.map((found) => ({ ...warning, kind: 'wider', ...found })));
        continue;
      }
      const names = (['cluster', ...partNames] as const).flatMap((field) =>
        unknownIn(field, [rule.match[field]], knownOf(field)),
      );
      const earlier = names.length > 0 ? undefined : earlierRule(rules, rule, index, subjects);
      if (names.length > 0) warnings.push(...names);
      else
        warnings.push({ ...warning, kind: earlier === undefined ? 'idle' : 'shadowed', earlier });
    }
  }
  return warnings;
}

/** Returns the services that each export rule offers, by its position. */
function* offersByRule(
  rules: CompiledRules,
  subjects: readonly RuleSubject[],
): Steps<ReadonlyMap<number, readonly Service[]>> {
  const offers = new Map<number, Service[]>();
  for (const { service } of subjects) {
    yield;
    const { position = -1 } = verdictOn(rules, service, '');
    if (rules.source.export[position]?.action !== 'include') continue;
    if (!offers.has(position)) offers.set(position, []);
    offers.get(position)?.push(service);
  }
  return offers;
}

/** Returns the earlier rules that offer some of this rule's services to more sites, if only to those that join later. */
function widerRules(
  { source }: CompiledRules,
  rule: Rule,
  index: number,
  offers: ReadonlyMap<number, readonly Service[]>,
): readonly Pick<RuleWarning, 'earlier' | 'value'>[] {
  const excludes = rule.action === 'exclude';
  const audience = excludes ? [] : offeredToOf(rule);
  if (audience === undefined) return [];
  const matches = compileMatch(rule.match, rule.action);
  return [...offers].flatMap(([earlier, services]) => {
    const other = source.export[earlier];
    if (other === undefined || earlier >= index) return [];
    // Offers above an exclusion are the usual list of exceptions. A rule with `except` was written to withhold.
    if ((excludes && other.except === undefined) || isWithin(offeredToOf(other), audience))
      return [];
    const names = [
      ...new Set(services.flatMap((each) => (matches(each, '') ? each.name : []))),
    ].sort();
    const value = names.slice(0, maxNamed).join(', ') + (names.length > maxNamed ? ', …' : '');
    return names.length === 0 ? [] : { earlier, value };
  });
}

/** Returns the position of a rule that decides about a service before this one can. */
function earlierRule(
  rules: CompiledRules,
  rule: Rule,
  index: number,
  subjects: readonly RuleSubject[],
): number | undefined {
  const matches = compileMatch(rule.match, rule.action);
  for (const { service, cluster } of subjects) {
    if (!matches(service, cluster)) continue;
    const { position = index } = verdictOn(rules, service, cluster);
    if (position < index) return position;
  }
  return undefined;
}

/** Returns the rules that decide about nothing, as `rules.import[2]` with their names. */
export function idleRules(rules: Rules, effects: RuleEffects): string[] {
  return directions.flatMap((direction) =>
    rules[direction].flatMap(({ name }, index) => {
      if (effects[`${direction}Uses`]?.rules[index]?.services !== 0) return [];
      const path = `rules.${direction}[${index}]`;
      return [name === undefined ? path : `${path} (${name})`];
    }),
  );
}

function subjectsOf(
  subjects: readonly RuleSubject[],
  direction: Direction,
): readonly RuleSubject[] {
  return subjects.filter(({ cluster }) => (cluster === '') === (direction === 'export'));
}
