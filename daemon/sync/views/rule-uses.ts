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
import { serviceKeyText, versionlessKey, withoutVersion } from '../../model/service.ts';
import { nearest } from '../../support/nearest.ts';
import type { Steps } from '../../support/steps.ts';
import { isWithin, offeredToOf } from '../rules/audience.ts';
import { namesOf } from '../rules/dubbo-names.ts';
import { compilePattern } from '../rules/patterns.ts';
import { choiceFor, compileMatch, partNames, partOf, type CompiledRules } from '../rules/rules.ts';
import type { RuleVerdict } from '../rules/verdict.ts';

/** Each warning searches all known names. Further unused rules still have their count of 0. */
const maxWarnings = 200;
/** How many services a warning names. */
const maxNamed = 3;

/** The subjects of one direction, each with the verdict of the rules under review. */
type Judged = readonly { readonly subject: RuleSubject; readonly after: RuleVerdict }[];

/** Counts what each rule of a list decides about. */
export function* ruleUses(
  rules: readonly Rule[],
  judged: Judged,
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
  judged: Readonly<Record<Direction, Judged>>,
): Steps<RuleWarning[]> {
  const known = knownNames(inventory);
  const warnings: RuleWarning[] = [];
  const offers = offersByRule(rules, judged.export);
  for (const direction of directions) {
    const decided = judged[direction].filter(({ after }) => after.position !== undefined);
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
          const [isPattern, fits] = [/[*?]/.test(value), compilePattern(value)];
          if (isPattern ? names.some(fits) : names.includes(value)) return [];
          if (value === inventory.cluster && !partNames.some((part) => part === field))
            return [{ ...warning, kind: 'own', field, value }];
          const suggestion = isPattern ? '' : (nearest(value, names) ?? '');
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
      if (direction === 'import' && mayMeet(rule, inventory.unknownSites)) continue;
      const names = (['cluster', ...partNames] as const).flatMap((field) =>
        unknownIn(field, [rule.match[field]], knownOf(field)),
      );
      const earlier = names.length > 0 ? undefined : earlierRule(rule, index, decided);
      if (names.length > 0) warnings.push(...names);
      else
        warnings.push({ ...warning, kind: earlier === undefined ? 'idle' : 'shadowed', earlier });
    }
  }
  return warnings;
}

/** Returns the services that each export rule offers, by its position. */
function offersByRule({ source }: CompiledRules, own: Judged): ReadonlyMap<number, Judged> {
  const offered = own.filter(
    ({ after }) => source.export[after.position ?? -1]?.action === 'include',
  );
  return Map.groupBy(offered, ({ after }) => after.position ?? -1);
}

/** Returns the earlier rules that offer some of this rule's services to more sites, if only to those that join later. */
function widerRules(
  { source }: CompiledRules,
  rule: Rule,
  index: number,
  offers: ReadonlyMap<number, Judged>,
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
      ...new Set(
        services.flatMap(({ subject: { service } }) => (matches(service, '') ? service.name : [])),
      ),
    ].sort();
    const value = names.slice(0, maxNamed).join(', ') + (names.length > maxNamed ? ', …' : '');
    return names.length === 0 ? [] : { earlier, value };
  });
}

/** Returns the position of a rule that decides about a service before this one can. */
function earlierRule(rule: Rule, index: number, decided: Judged): number | undefined {
  const matches = compileMatch(rule.match, rule.action);
  return decided.find(
    ({ subject, after: { position = index } }) =>
      position < index && matches(subject.service, subject.cluster),
  )?.after.position;
}

/** Returns the rules that decide about nothing, as `rules.import[2]` with their names. */
export function idleRules(rules: Rules, effects: RuleEffects): string[] {
  return directions.flatMap((direction) =>
    rules[direction].flatMap((rule, index) => {
      if (effects[`${direction}Uses`]?.rules[index]?.services !== 0) return [];
      if (direction === 'import' && mayMeet(rule, effects.unknownSites)) return [];
      const { name } = rule;
      const path = `rules.${direction}[${index}]`;
      return [name === undefined ? path : `${path} (${name})`];
    }),
  );
}

/** Whether an import rule may match what these sites export, which nobody here knows yet. */
function mayMeet({ match: { cluster = '*' } }: Rule, unknownSites: readonly string[]): boolean {
  return unknownSites.some(compilePattern(cluster));
}

function subjectsOf(
  subjects: readonly RuleSubject[],
  direction: Direction,
): readonly RuleSubject[] {
  return subjects.filter(({ cluster }) => (cluster === '') === (direction === 'export'));
}
