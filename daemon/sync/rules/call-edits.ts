// Edits rules so that calls through the pool begin or end with one site, and nothing else changes. As in sharing.ts, a new
// rule repeats the deciding one, and stands directly before it. Pure.

import { isDeepStrictEqual } from 'node:util';
import type { Direction, RuleEdit } from '../../../proto/rules/rules-text.ts';
import type { Rule, Rules, ServiceMatch } from '../../model/rules.ts';
import type { Service } from '../../model/service.ts';
import { admits, callersOf, offeredToOf } from './audience.ts';
import { compileRules, matchedName, partOf } from './rules.ts';
import { asWritten, candidatesFor, fallback, narrowed } from './sharing.ts';

export interface CallEdits {
  /** In the order in which they are applied. */
  readonly edits: readonly RuleEdit[];
  readonly after: Rules;
}

/** Rules cannot escape `*` and `?`, so such a name would match others, too. */
export function isExact(name: unknown): boolean {
  return typeof name === 'string' && !/[*?]/.test(name);
}

/** Rules that were written before a rename have a former name. */
function namesOf({ moves }: Rules, site: string): readonly string[] {
  return [site, ...(moves?.successions.get(site)?.renamedFrom ?? [])];
}

/** Returns the names whose import rules decide about a site: its own, and those that it has inherited by a move. */
export function routedNames(rules: Rules, site: string): readonly string[] {
  const { successions, independent = [] } = rules.moves ?? {};
  const { predecessors = [], isProven = false } = successions?.get(site) ?? {};
  const inherited = isProven && !independent.includes(site) ? predecessors : [];
  return [...new Set([...namesOf(rules, site), ...inherited])];
}

/** Sets or removes `via: pool` for these services of a site, or for all that it will ever have. */
export function routeCalls(
  rules: Rules,
  site: string,
  via: Rule['via'],
  services?: readonly Service[],
): CallEdits {
  const draft = new Draft(rules, 'import');
  const targets = routedNames(rules, site).flatMap((cluster) =>
    (services ?? [undefined]).map((service) => ({ cluster, service })),
  );
  for (const { cluster, service } of targets) {
    const target = { cluster, ...(service && { service: service.name, app: service.app }) };
    if (!Object.values(target).every(isExact)) continue;
    for (const { rule, index } of draft.candidates(target, service).toReversed()) {
      if (rule.action === 'exclude' || rule.via === via) continue;
      if (cluster !== site && admits([rule.match.cluster ?? '*'], site)) continue;
      const { via: _via, endpoints: _endpoints, ...rest } = rule;
      draft.override(index, { ...rest, ...(via && { via }) }, target, service);
    }
  }
  return draft;
}

/** Lets a site call these services, in all versions for which the same rule decides. `natives` are all services here. */
export function allowCalls(
  rules: Rules,
  site: string,
  services: readonly Service[],
  natives: readonly Service[],
): CallEdits {
  const draft = new Draft(rules, 'export');
  const compiled = compileRules(rules);
  const tenant = (['domain', 'project'] as const).filter(
    (field) => new Set(natives.map((each) => each[field])).size > 1,
  );
  const fields = ['service', 'app', 'environment', ...tenant] as const;
  for (const registered of services) {
    const { position = -1, calls = [] } = compiled.exportVerdict(registered);
    const rule = rules.export[position] ?? fallback;
    // The rules of a successor know a service that has moved by its former name.
    const service =
      rules.moves?.isSuccessor === true ? compiled.former.known(registered) : registered;
    const target = Object.fromEntries(fields.map((field) => [field, service[partOf[field]]]));
    const index = [...draft.list, fallback].indexOf(rule);
    if (index < 0 || rule.action === 'exclude' || admits(calls, site)) continue;
    // A new key under a listed name needs `syncer accept`.
    if (callersOf(rule)?.includes(site) === true) continue;
    if (!Object.values(target).every(isExact)) continue;
    draft.override(index, { ...rule, calls: [...(callersOf(rule) ?? []), site] }, target, service);
  }
  return draft;
}

/** Lets a site call all that is exported to it, now and later. */
export function allowAllCalls(rules: Rules, site: string): CallEdits {
  const draft = new Draft(rules, 'export');
  for (const { rule, index } of draft.candidates({}).toReversed()) {
    const callers = callersOf(rule) ?? [];
    const isOffered = namesOf(rules, site).some((name) => admits(offeredToOf(rule), name));
    if (rule.action === 'exclude' || !isOffered || admits(callers, site)) continue;
    draft.override(index, { ...rule, calls: [...callers, site] }, {});
  }
  return draft;
}

/** `calls` has no exceptions, so a pattern that matches the site is replaced by those of `sites` that it matches. */
export function revokeCalls(rules: Rules, site: string, sites: readonly string[]): CallEdits {
  const draft = new Draft(rules, 'export');
  const names = namesOf(rules, site);
  for (const [index, rule] of [...rules.export.entries()].toReversed()) {
    const callers = callersOf(rule) ?? [];
    const mayCall = (name: string) => admits(callers, name) && admits(offeredToOf(rule), name);
    if (!names.some((name) => mayCall(name) || callers.includes(name))) continue;
    const kept = callers.filter((pattern) => !names.some((name) => admits([pattern], name)));
    const named = sites.filter(
      (name) => !names.includes(name) && isExact(name) && mayCall(name) && !admits(kept, name),
    );
    const calls = [...kept, ...named];
    const { calls: _calls, ...rest } = rule;
    draft.replace(index, calls.length === 0 ? rest : { ...rest, calls });
  }
  return draft;
}

class Draft implements CallEdits {
  readonly edits: RuleEdit[] = [];
  readonly list: Rule[];
  readonly after: Rules;
  readonly #direction: Direction;

  constructor(rules: Rules, direction: Direction) {
    this.list = [...rules[direction]];
    this.after = { ...rules, [direction]: this.list };
    this.#direction = direction;
  }

  candidates(target: ServiceMatch, service?: Service, from = 0) {
    return candidatesFor(this.list, target, this.#nameIn(target, service), from);
  }

  /** Lets `changed` decide about the target in place of the rule at `index`. */
  override(index: number, changed: Rule, target: ServiceMatch, service?: Service): void {
    const rule = narrowed(changed, target, this.#nameIn(target, service));
    const first = this.list.findIndex(
      ({ match }) => match.service === rule.match.service && isDeepStrictEqual(match, rule.match),
    );
    if (first >= 0 && first < index) return;
    const present = this.list[index] ?? fallback;
    // `via` cannot stand beside `endpoints`. A rule that decides on those stays, for the time after a cancellation.
    const decidesAddresses = (): boolean =>
      changed.via !== undefined &&
      (present.endpoints ?? this.#repeated(index, present)?.endpoints) !== undefined;
    if (first === index && !decidesAddresses()) {
      this.replace(index, changed);
      return;
    }
    this.list.splice(index, 0, rule);
    this.edits.push({ direction: this.#direction, index, kind: 'insert', rule: asWritten(rule) });
  }

  /** Removes the rule instead if it would only repeat a later one. */
  replace(index: number, rule: Rule): void {
    const direction = this.#direction;
    if (this.#repeated(index, rule) === undefined) {
      this.list[index] = rule;
      this.edits.push({ direction, index, kind: 'replace', rule: asWritten(rule) });
    } else {
      this.list.splice(index, 1);
      this.edits.push({ direction, index, kind: 'remove' });
    }
  }

  /** Returns the rule after `index` from which `override` would make this one. */
  #repeated(index: number, rule: Rule): Rule | undefined {
    const target = Object.fromEntries(
      Object.entries(rule.match).filter(([, name]) => isExact(name)),
    );
    const [next] = this.candidates(target, undefined, index + 1);
    if (next === undefined || next.earlier.length > 0) return undefined;
    const made = narrowed(next.rule, target, this.#nameIn(target));
    const { endpoints: _endpoints, ...direct } = made;
    return isDeepStrictEqual(rule, this.#direction === 'import' ? direct : made)
      ? next.rule
      : undefined;
  }

  #nameIn(target: ServiceMatch, service?: Service) {
    return (rule: Rule) => matchedName(rule, service ?? { name: target.service ?? '' });
  }
}
