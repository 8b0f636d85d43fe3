// Compiles the rules: which services cross, under which names and endpoints, and what happens to their copies when the
// origin is silent. Pure.

import {
  fillName,
  parseNameTemplate,
  type NameField,
  type Placeholder,
} from '../../model/name-template.ts';
import type { AbsencePolicy, Rule, Rules, ServiceMatch } from '../../model/rules.ts';
import type { Instance, Service, ServiceKey } from '../../model/service.ts';
import type { MoveContext } from '../../model/succession.ts';
import { dubboGroupKey, dubboServiceKey } from '../../registry/codec/dubbo/metadata.ts';
import { compileAddress } from './address-match.ts';
import { admits, callersOf, offeredToOf, withSuccessions } from './audience.ts';
import { reservingCoordinators } from './coordinators.ts';
import { isDubbo, namesInRules, type Named } from './dubbo-names.ts';
import { FormerIndex } from './former-names.ts';
import { directWithinMove, exportingMoved, importingMoved } from './moved-services.ts';
import { compilePattern } from './patterns.ts';
import { indexMatches } from './rule-index.ts';
import type { PlacedChoice, RuleVerdict, ServiceNamer, Tagged } from './verdict.ts';

export interface CompiledRules {
  /** What they were compiled from. */
  readonly source: Rules;
  readonly former: FormerIndex;
  /** Returns what happens to a native service on its way out. */
  exportVerdict(service: Tagged): RuleVerdict;
  /** Returns what happens to a service of `site` on its way in; `service` has the names that the peer uses. */
  importVerdict(service: Tagged, site: string): RuleVerdict;
  /**
   * Returns the absence policies that may apply to the copies of `site` in this local service. There may be several
   * because the service may have its name from a rule.
   */
  policiesOf(service: Tagged, site: string): readonly [AbsencePolicy, ...AbsencePolicy[]];
  /** All absence policies that may apply to copies. */
  readonly policies: readonly AbsencePolicy[];
  /** Whether some copies exist only while too few native instances are up. */
  readonly hasFallbacks: boolean;
  /** Whether some export rule allows calls through the pool, and whether some import rule requests them. */
  readonly hasCalls: boolean;
  readonly hasVia: boolean;
  /** Whether some import rule may request calls of this site, whatever its services are. */
  hasViaFor(site: string): boolean;
  /** Whether other export rules may apply to a service after its tags or properties have changed. */
  readonly readServices: boolean;
}

/** Compiles `rules`. The first matching rule decides; services that match none pass unchanged. */
export function compileRules(rules: Rules): CompiledRules {
  const exporting = rules.export.map((rule, index) => compileRule(rule, 'export', index, rules));
  const importing = rules.import.map((rule, index) => compileRule(rule, 'import', index, rules));
  const otherwise: RuleVerdict = {
    included: true,
    ruleName: '',
    rename: undefined,
    endpoints: [],
    absence: rules.absence,
    unreachable: rules.unreachable ?? 'show',
    reserve: undefined,
    merge: false,
    offeredTo: undefined,
    calls: undefined,
    secrets: undefined,
    via: undefined,
    position: undefined,
    sources: [],
    choose: undefined,
  };
  const byExportRules = verdicts(exporting, otherwise);
  const exported = (service: Tagged, registered?: Tagged) => byExportRules(service, '', registered);
  const byImportRules = directWithinMove(
    reservingCoordinators(verdicts(importing, otherwise)),
    rules.moves,
  );
  const imported = importingMoved(byImportRules, exported, rules.moves);
  const former = new FormerIndex(rules.moves?.formerNames);
  const renaming = importing.filter(({ verdict }) => verdict.rename !== undefined);
  const routing = importing.filter(({ verdict }) => verdict.via !== undefined);
  return {
    source: rules,
    former,
    exportVerdict: exportingMoved(exported, former, rules.moves),
    importVerdict: imported,
    policiesOf: (service, site) => [
      imported(service, site).absence,
      ...renaming.flatMap(({ mayName, verdict }) =>
        mayName(service, site) ? [verdict.absence] : [],
      ),
    ],
    policies: [rules.absence, ...importing.map(({ verdict }) => verdict.absence)],
    hasFallbacks: rules.import.some(({ reserve }) => reserve !== undefined),
    hasCalls: exporting.some(({ verdict }) => verdict.calls !== undefined),
    hasVia: routing.length > 0,
    hasViaFor: (site) => routing.some(({ matchesSite }) => matchesSite(site)),
    readServices: rules.export.some(({ match }) => (match.tag ?? match.property) !== undefined),
  };
}

/** Returns what happens to a service of `site` on its way in or, if `site` is empty, to our own on its way out. */
export function verdictOn(rules: CompiledRules, service: Tagged, site: string): RuleVerdict {
  return site === '' ? rules.exportVerdict(service) : rules.importVerdict(service, site);
}

/** Returns the service with the names that it has at the end of that way. */
export function nameUnder(rules: CompiledRules, service: Service, site: string): Service {
  return verdictOn(rules, service, site).rename?.(service, site) ?? service;
}

/** Returns the verdict on an instance: its own if rules choose single instances, otherwise that of its service. */
export function choiceFor(verdict: RuleVerdict, instance: Instance, service: Tagged): PlacedChoice {
  return verdict.choose?.(instance, service) ?? verdict;
}

/** Whether a native service may only go where its access list is in force: no rule includes it by its exact name. */
export function isRestricted({ accessList }: Service, verdict: RuleVerdict): boolean {
  return accessList !== undefined && !isNamed(verdict);
}

/** Whether the deciding rule includes a service by its exact name. */
export function isNamed({ sources }: RuleVerdict): boolean {
  const isNaming = ({ action, match }: Rule) =>
    action === 'include' && !/[*?]/.test(match.service ?? '*');
  return sources.slice(-1).some(isNaming);
}

/** Whether a service with this `offeredTo` goes to `site`. */
export function isOfferedTo(site: string, patterns: readonly string[] | undefined): boolean {
  return admits(patterns, site);
}

interface CompiledRule {
  readonly match: ServiceMatch;
  readonly matches: (service: Tagged, site: string) => boolean;
  readonly matchesSite: (site: string) => boolean;
  /** Whether the rule may have given a service of `cluster` this name. */
  readonly mayName: CompiledRule['matches'];
  /** Whether the rule applies to an instance; `undefined` if it applies to whole services. */
  readonly fits: ((instance: Instance, service: Tagged) => boolean) | undefined;
  readonly verdict: RuleVerdict;
}

/**
 * The first matching rule on whole services decides; matching rules on single instances before it choose among them.
 * A service that has moved is also matched as it is `registered` now, but only by rules with that exact name.
 */
function verdicts(rules: readonly CompiledRule[], otherwise: RuleVerdict) {
  /** One object per combination, because verdicts are compared by identity. */
  const combined = new Map<string, RuleVerdict>();
  const candidatesFor = indexMatches(rules.map(({ match }) => match));
  return (service: Tagged, site: string, registered?: Tagged): RuleVerdict => {
    const choosing: CompiledRule[] = [];
    /** Positions instead of names, because two rules may have the same name. */
    const positions: number[] = [];
    let verdict = otherwise;
    for (const position of candidatesFor(registered ? [service, registered] : [service])) {
      const rule = rules[position];
      if (rule === undefined) continue;
      const isExact = registered !== undefined && rule.match.service === registered.name;
      if (!rule.matches(service, site) && !(isExact && rule.matches(registered, site))) continue;
      positions.push(position);
      if (rule.fits === undefined) {
        ({ verdict } = rule);
        break;
      }
      choosing.push(rule);
    }
    if (choosing.length === 0) return verdict;
    const key = positions.join();
    let found = combined.get(key);
    if (found === undefined) combined.set(key, (found = combine(choosing, verdict)));
    return found;
  };
}

function combine(choosing: readonly CompiledRule[], otherwise: RuleVerdict): RuleVerdict {
  return {
    ...otherwise,
    included: otherwise.included || choosing.some(({ verdict }) => verdict.included),
    sources: [...choosing.flatMap(({ verdict }) => verdict.sources), ...otherwise.sources],
    choose: (instance, service) =>
      choosing.find(({ fits }) => fits?.(instance, service))?.verdict ?? otherwise,
  };
}

function compileRule(
  rule: Rule,
  side: 'export' | 'import',
  index: number,
  rules: Rules,
): CompiledRule {
  const successions = rules.moves?.successions;
  const inherited = side === 'import' ? inheritedNames(rule, rules.moves) : undefined;
  const bySite = <Given, Result>(judge: (service: Given, site: string) => Result) =>
    inherited === undefined
      ? judge
      : (service: Given, site: string) => judge(service, inherited.get(site) ?? site);
  const rename = compileRename(rule);
  return {
    match: rule.match,
    matches: bySite(compileMatch(rule.match, rule.action)),
    matchesSite: (site) =>
      compilePattern(rule.match.cluster ?? '*')(inherited?.get(site) ?? site) !== undefined,
    mayName: bySite(compileNewNames(rule)),
    fits: compileChoice(rule),
    verdict: {
      included: rule.action === 'include',
      ruleName: rule.name ?? `rules.${side}[${index}]`,
      rename: rename && bySite(rename),
      endpoints: rule.endpoints ?? [],
      absence: rule.absence ?? rules.absence,
      unreachable: rule.unreachable ?? rules.unreachable ?? 'show',
      reserve: rule.reserve,
      merge: rule.merge === true,
      offeredTo: withSuccessions(offeredToOf(rule), successions),
      calls: withSuccessions(callersOf(rule), successions),
      secrets: rule.secrets,
      via: rule.via,
      position: index,
      sources: [rule],
      choose: undefined,
    },
  };
}

/** Returns the name by which an import rule knows each successor: the oldest that it matches, so that `{cluster}` stays. */
function inheritedNames(
  { match, action }: Rule,
  moves: MoveContext | undefined,
): ReadonlyMap<string, string> | undefined {
  if (moves === undefined || moves.successions.size === 0) return undefined;
  const { successions, independent = [] } = moves;
  const fits = compilePattern(match.cluster ?? '*');
  const names = new Map<string, string>();
  for (const [site, { predecessors, isProven, renamedFrom = [] }] of successions) {
    const end = [site, ...predecessors].findIndex((one) => independent.includes(one));
    const heeded = end === -1 ? predecessors : predecessors.slice(0, end);
    const name = heeded.findLast((predecessor) => fits(predecessor) !== undefined);
    if (name !== undefined && (isProven || renamedFrom.includes(name) || action === 'exclude'))
      names.set(site, name);
  }
  return names;
}

/** The parts of a service's identity, by their names in rules. */
export const partOf = {
  service: 'name',
  app: 'app',
  environment: 'environment',
  version: 'version',
  domain: 'domain',
  project: 'project',
} as const satisfies Partial<Record<NameField, keyof ServiceKey>>;
export type PartName = keyof typeof partOf;
export const partNames = Object.keys(partOf) as readonly PartName[];

function templatesOf({ rename = {} }: Rule) {
  return partNames.flatMap((name) => {
    const text = rename[name];
    // The configuration has already refused invalid templates.
    return text === undefined ? [] : [{ name, template: parseNameTemplate(text) ?? [text] }];
  });
}

/** Returns a match for the names that a rule gives. */
function compileNewNames(rule: Rule): CompiledRule['matches'] {
  const names: Partial<Record<PartName, string>> = {};
  for (const { name, template } of templatesOf(rule)) names[name] = fillName(template, () => '*');
  return compileMatch({ ...rule.match, ...names });
}

/** Returns the name of a service by which a rule matches it: its own, or the interface of a Dubbo service. */
export function matchedName({ match, action }: Rule, service: Named): string | undefined {
  const fits = compilePattern(match.service ?? '*');
  return namesInRules(service, action).find((name) => fits(name) !== undefined);
}

function compileRename(rule: Rule): ServiceNamer | undefined {
  const { match, rename } = rule;
  if (rename === undefined) return undefined;
  const templates = templatesOf(rule);
  // The app of a Dubbo service is the application of its providers, and a name made from that is no registry group.
  const namesGroup = rename.app !== undefined && !rename.app.includes('{app');
  return (service, site) => {
    const matched = matchedName(rule, service);
    const read = ({ field, star }: Placeholder): string => {
      const own = field === 'cluster' ? site : service[partOf[field]];
      const value = field === 'service' ? (matched ?? own) : own;
      return star === 0 ? value : (compilePattern(match[field] ?? '')(value)?.[star - 1] ?? '');
    };
    const named: Partial<Record<keyof ServiceKey, string>> = {};
    for (const { name, template } of templates) {
      // The name of a Dubbo service that was matched by its interface holds its group and version, which consumers need.
      if (name === 'service' && (matched ?? service.name) !== service.name) continue;
      const text = fillName(template, read);
      if (text !== '' || name === 'environment') named[partOf[name]] = text;
    }
    const { properties } = service;
    if (!namesGroup || named.app === undefined || !(dubboServiceKey in properties)) {
      return { ...service, ...named };
    }
    return { ...service, ...named, properties: { ...properties, [dubboGroupKey]: named.app } };
  };
}

/** Returns the test for the service of a match. Its conditions on single instances are ignored. */
export function compileMatch(
  match: ServiceMatch,
  action: Rule['action'] = 'include',
): CompiledRule['matches'] {
  const tests = partNames.flatMap((name) => {
    const pattern = match[name];
    if (pattern === undefined) return [];
    const fits = compilePattern(pattern);
    const isFit = (text: string): boolean => fits(text) !== undefined;
    if (name !== 'service') return [(service: Tagged) => isFit(service[partOf[name]])];
    // Services other than Dubbo's cost little, because there may be 10,000 rules.
    return [
      (service: Tagged) =>
        isDubbo(service) ? namesInRules(service, action).some(isFit) : isFit(service.name),
    ];
  });
  for (const [name, pattern] of Object.entries(match.tag ?? {})) {
    const fits = compilePattern(pattern);
    tests.push(({ tags }) => fits(tags?.[name] ?? '') !== undefined);
  }
  const { cluster: sitePattern } = match;
  const fitsSite = sitePattern === undefined ? undefined : compilePattern(sitePattern);
  return (service, site) =>
    tests.every((test) => test(service)) &&
    (fitsSite === undefined || fitsSite(site) !== undefined);
}

function compileChoice({ match: { property, address }, action }: Rule): CompiledRule['fits'] {
  if (property === undefined && address === undefined) return undefined;
  const properties = Object.entries(property ?? {}).map(
    ([name, pattern]) => [name, compilePattern(pattern)] as const,
  );
  const isAt = address === undefined ? () => true : compileAddress(address, action);
  return (instance, service) =>
    properties.every(([name, fits]) => {
      const value = instance.properties[name] ?? service.properties?.[name] ?? '';
      return fits(value) !== undefined;
    }) && isAt(instance.endpoints);
}
