// Edits rules so that one service starts or stops crossing between this site and one other, and nothing else changes.
// The first matching rule decides everything about a service, so the new rule repeats the deciding one, and stands
// directly before it. Pure.

import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import type { Sharing } from '../../../proto/gen/syncer/control/v1/rules.ts';
import type { RuleEdit } from '../../../proto/rules/rules-text.ts';
import { wrongArgument } from '../../../proto/errors.ts';
import type { RuleSubject } from '../../model/rule-inventory.ts';
import type { AbsencePolicy, Rule, Rules, ServiceMatch } from '../../model/rules.ts';
import type { Successions } from '../../model/succession.ts';
import { admits, offeredToOf, withSuccessions } from './audience.ts';
import { compilePattern } from './patterns.ts';
import { compileMatch, compileRules, matchedName, nameUnder, partOf, verdictOn } from './rules.ts';

/** The exact names that the new rules match. */
type Target = Pick<ServiceMatch, 'cluster' | 'service' | 'app' | 'environment' | 'version'>;

/** Returns the name by which a rule matches the target's service (`matchedName`). */
type NameIn = (rule: Rule) => string | undefined;

/** What holds if no rule matches. */
export const fallback: Rule = { match: {}, action: 'include' };

/** Returns the edits in the order in which they are applied. Throws `request.wrong-argument`. */
export function sharingEdits(
  rules: Rules,
  sharing: Sharing,
  subjects: readonly RuleSubject[],
): readonly RuleEdit[] {
  const { direction, site, share } = sharing;
  if (direction !== 'export' && direction !== 'import') {
    throw wrongArgument('direction', direction, 'export, import');
  }
  const compiled = compileRules(rules);
  const siteName = direction === 'export' ? '' : site;
  const wanted = defined({
    service: sharing.name,
    app: sharing.app,
    environment: sharing.environment,
    version: sharing.version,
  });
  const isWanted = compileMatch(wanted);
  const present = subjects.filter(
    (subject) =>
      subject.cluster === siteName &&
      isWanted(
        siteName === '' ? subject.service : nameUnder(compiled, subject.service, siteName),
        siteName,
      ),
  );
  // The rules of a successor know a service that has moved by its former name.
  const moved =
    rules.moves?.isSuccessor === true
      ? present.map(({ service }) => compiled.former.known(service))
      : [];
  const ownTargets =
    moved.length === 0
      ? [wanted]
      : moved.map((service) => partsOf(service, (field) => field in wanted));
  const targets =
    direction === 'export' ? ownTargets : present.map((each) => foreignTarget(wanted, each, rules));
  const names = [wanted, ...targets].flatMap((target) =>
    Object.values<string | undefined>({ ...target }),
  );
  const pattern = [site, ...names].find((name) => /[*?]/.test(name ?? ''));
  if (pattern !== undefined)
    throw wrongArgument('name', pattern, { key: 'config.expects.exact-name' });
  const deciding = new Set(
    present.map(
      ({ service }) =>
        rules[direction][verdictOn(compiled, service, siteName).position ?? -1] ?? fallback,
    ),
  );

  const list = [...rules[direction]];
  const edits: RuleEdit[] = [];
  const put = (index: number, rule: Rule | undefined, isReplacing: boolean): void => {
    list.splice(index, Number(isReplacing), ...(rule === undefined ? [] : [rule]));
    if (rule === undefined) edits.push({ direction, index, kind: 'remove' });
    else
      edits.push({
        direction,
        index,
        kind: isReplacing ? 'replace' : 'insert',
        rule: asWritten(rule),
      });
  };
  for (const target of new Map(targets.map((each) => [JSON.stringify(each), each])).values()) {
    if (direction === 'import' && !share) {
      // An import rule can name the site, so one rule before all others is enough.
      put(0, { match: target, action: 'exclude' }, false);
      continue;
    }
    const found = present.find(({ service }) => service.name === target.service);
    const nameIn: NameIn = (rule) =>
      matchedName(rule, found?.service ?? { name: target.service ?? '' });
    // From the last rule to the first, so that positions stay valid.
    for (const { rule, index, earlier } of candidatesFor(list, target, nameIn).toReversed()) {
      // A rule about a version that does not exist yet is a decision of its own, which sharing does not override.
      if (share && !deciding.has(rule)) continue;
      const following = candidatesFor(list, target, nameIn, index + 1);
      const changed =
        direction === 'export'
          ? exportRule(rule, { site, share, successions: rules.moves?.successions }, earlier)
          : includingRule(rule, following, target, nameIn);
      if (changed === undefined) continue;
      const narrow = narrowed(changed, target, nameIn);
      const isOwn = rule !== fallback && isDeepStrictEqual(narrow.match, rule.match);
      const [next] = following;
      const isNeedless =
        next?.earlier.length === 0 &&
        isDeepStrictEqual(narrow, narrowed(next.rule, target, nameIn));
      if (isOwn && rule.name !== undefined) put(index, { name: rule.name, ...narrow }, true);
      else put(index, isOwn && isNeedless ? undefined : narrow, isOwn);
    }
  }
  return edits;
}

/** Import rules match the names that the other site uses. */
function foreignTarget(wanted: Target, { cluster, service }: RuleSubject, rules: Rules): Target {
  // Parts that were left open still have to be named if renaming tells services apart by them.
  const isRenaming = rules.import.some(
    (rule) => rule.rename !== undefined && compileMatch(rule.match, rule.action)(service, cluster),
  );
  return {
    cluster,
    ...partsOf(service, (field) => field in wanted || (isRenaming && field !== 'version')),
  };
}

function partsOf(service: RuleSubject['service'], isNamed: (field: string) => boolean): Target {
  const fields = (['service', 'app', 'environment', 'version'] as const).filter(isNamed);
  return Object.fromEntries(fields.map((field) => [field, service[partOf[field]]]));
}

interface Candidate {
  readonly rule: Rule;
  readonly index: number;
  /** The rules on single instances before it. */
  readonly earlier: readonly Rule[];
}

/** Returns the rules that can decide about some version of the target, up to the first that is sure to. */
export function candidatesFor(
  list: readonly Rule[],
  target: Target,
  nameIn: NameIn,
  from = 0,
): readonly Candidate[] {
  const found: Candidate[] = [];
  const earlier: Rule[] = [];
  for (const [index, rule] of [...list, fallback].entries()) {
    const { match } = rule;
    const fits = Object.entries(target).every(([field, name]) =>
      field === 'service'
        ? nameIn(rule) !== undefined
        : compilePattern(match[field as keyof Target] ?? '*')(name) !== undefined,
    );
    if (index < from || !fits) continue;
    if ((match.property ?? match.address) !== undefined) {
      earlier.push(rule);
      continue;
    }
    found.push({ rule, index, earlier: [...earlier] });
    if (Object.keys(match).every((field) => field in target)) break;
  }
  return found;
}

/** Returns the rule with `site` added to its audience or taken out; `undefined` if that is so already. */
function exportRule(
  rule: Rule,
  {
    site,
    share,
    successions,
  }: Pick<Sharing, 'site' | 'share'> & { readonly successions: Successions | undefined },
  earlier: readonly Rule[],
): Rule | undefined {
  // Instances that an earlier rule includes go to the audience of this rule, even if it excludes the others.
  const offersSome = [rule, ...earlier].some(({ action }) => action === 'include');
  if (!offersSome) return share ? { match: rule.match, action: 'include', to: [site] } : undefined;
  const offers = (audience: Pick<Rule, 'to' | 'except'>): boolean =>
    admits(withSuccessions(offeredToOf(audience), successions), site);
  if (offers(rule) === share) return undefined;
  const { to, except = [], ...rest } = rule;
  const others = (sites: readonly string[]) => sites.filter((each) => each !== site);
  if (share) {
    const remaining = others(except);
    return defined({
      ...rest,
      to: offers({ ...rule, except: remaining }) ? to : [...(to ?? ['*']), site],
      except: remaining.length > 0 ? remaining : undefined,
    });
  }
  const fewer = to && others(to);
  if (fewer === undefined || admits(fewer, site))
    return defined({ ...rest, to, except: [...except, site] });
  if (fewer.length > 0) return defined({ ...rest, to: fewer, except: rule.except });
  // `exclude` would lose the other effects of the rule, or offer those instances to all sites.
  const mayExclude = isPlain(rest) && earlier.every(({ action }) => action === 'exclude');
  return mayExclude
    ? { match: rule.match, action: 'exclude' }
    : { ...rule, except: [...except, site] };
}

/** Returns an import rule that includes what this one excludes; `undefined` if it includes already. */
function includingRule(
  rule: Rule,
  following: readonly Candidate[],
  target: Target,
  nameIn: NameIn,
): Rule | undefined {
  if (rule.action === 'include') return undefined;
  // Names and addresses are those that the service would have without this rule, unless it has its own.
  const next =
    isPlain(rule) && following.at(-1)?.earlier.length === 0 ? following.at(-1)?.rule : rule;
  return { ...narrowed(next ?? rule, target, nameIn), match: rule.match, action: 'include' };
}

/** Whether the rule only includes or excludes. */
function isPlain(rule: Rule): boolean {
  return Object.keys(rule).every((key) => ['name', 'match', 'action'].includes(key));
}

/** Returns an unnamed rule that does the same, but only for the target. */
export function narrowed(
  { name: _name, ...rule }: Rule,
  target: ServiceMatch,
  nameIn: NameIn,
): Rule {
  const match = { ...rule.match, ...target };
  if (rule.rename === undefined) return { ...rule, match };
  const matched = target.service === undefined ? undefined : (nameIn(rule) ?? target.service);
  // `{service.1}` refers to a `*` that the exact name no longer has.
  const filled = (template: string): string =>
    template.replaceAll(
      /\{(\w+)\.(\d)(?::(\w+))?\}/g,
      (whole, field: keyof Target, star: string, fold?: string) => {
        const name = field === 'service' ? matched : target[field];
        if (name === undefined) return whole;
        const text = compilePattern(rule.match[field] ?? '')(name)?.[Number(star) - 1] ?? '';
        return fold === undefined
          ? text
          : fold === 'upper'
            ? text.toUpperCase()
            : text.toLowerCase();
      },
    );
  const names = Object.entries(rule.rename).map(
    ([field, template]) => [field, filled(template as string)] as const,
  );
  return {
    ...rule,
    match,
    rename: Object.fromEntries(
      names.filter(
        ([field, name]) =>
          (name !== '' || field === 'environment') &&
          (field !== 'service' || matched === target.service),
      ),
    ),
  };
}

/** Returns a rule as one line of YAML. */
export function ruleLine(rule: Rule): string {
  return stringify(asWritten(rule), { collectionStyle: 'flow', lineWidth: 0 }).trim();
}

/** Returns a rule as the configuration has it. */
export function asWritten(rule: Rule): object {
  return rule.absence === undefined ? rule : { ...rule, absence: policyText(rule.absence) };
}

function policyText(policy: AbsencePolicy): string {
  return 'seconds' in policy && policy.seconds > 0
    ? `${policy.kind} ${policy.seconds}s`
    : policy.kind;
}

function defined<Value extends object>(
  value: Value,
): { [Key in keyof Value]: Exclude<Value[Key], undefined> } {
  return Object.fromEntries(
    Object.entries(value).filter(([, inner]) => inner !== undefined),
  ) as never;
}
