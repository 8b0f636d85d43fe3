// The sites that a service is offered to. Records carry them as one list of patterns (`offeredTo`). Pure.

import type { Rule, Rules } from '../../model/rules.ts';
import type { Succession, Successions } from '../../model/succession.ts';
import { compilePattern } from './patterns.ts';

/** Marks a site of `except` in that list. No name of a site begins with a space. */
const notPrefix = ' not ';

/** Marks a pattern that only admits syncers which heed access lists. For code that does not know it, it matches no site. */
const heedingPrefix = ' heeding ';

/** Returns the list for those of its sites that heed access lists. */
export function onlyHeeding(offeredTo: Rule['to'] = ['*']): Rule['to'] {
  return offeredTo.map((entry) => (entry.startsWith(notPrefix) ? entry : heedingPrefix + entry));
}

/** Returns the list as it applies to a syncer that heeds access lists. */
export function forHeeding(offeredTo: Rule['to']): Rule['to'] {
  return offeredTo?.map((one) =>
    one.startsWith(heedingPrefix) ? one.slice(heedingPrefix.length) : one,
  );
}

/** Returns the list for a rule; `undefined` if the rule offers its services to all sites. */
export function offeredToOf({ to, except }: Pick<Rule, 'to' | 'except'>): Rule['to'] {
  return except === undefined ? to : [...(to ?? ['*']), ...except.map((site) => notPrefix + site)];
}

/** Returns the patterns of the sites that a rule lets call its services; `undefined` if there are none. */
export function callersOf({ calls = false }: Pick<Rule, 'calls'>): Rule['to'] {
  if (typeof calls !== 'boolean') return calls;
  return calls ? ['*'] : undefined;
}

/** The reverse of `offeredToOf`. */
export function audienceOf(offeredTo: Rule['to']): { to: Rule['to']; except: readonly string[] } {
  const to = offeredTo?.filter((entry) => !entry.startsWith(notPrefix));
  const except = offeredTo?.filter((entry) => entry.startsWith(notPrefix)) ?? [];
  return {
    to: except.length > 0 && to?.includes('*') === true ? undefined : to,
    except: except.map((entry) => entry.slice(notPrefix.length)),
  };
}

/** Whether the list admits `site`. Without a list, everything is offered to everybody. */
export function admits(offeredTo: Rule['to'], site: string): boolean {
  if (offeredTo === undefined) return true;
  if (offeredTo.includes(notPrefix + site)) return false;
  return offeredTo.some((pattern) => compilePattern(pattern)(site) !== undefined);
}

/** Returns the names and patterns to which rules give something that other sites do not get. */
export function grantedNames(rules: Pick<Rules, 'export' | 'import'>): ReadonlySet<string> {
  return new Set([
    ...rules.export.flatMap((rule) => [...(rule.to ?? []), ...(callersOf(rule) ?? [])]),
    ...rules.import.flatMap(({ action, match }) =>
      action === 'include' ? (match.cluster ?? []) : [],
    ),
  ]);
}

/** Returns the list with an entry for each site about which its name alone would decide wrongly. */
export function withSuccessions(
  offeredTo: Rule['to'],
  successions: Successions | undefined,
): Rule['to'] {
  if (offeredTo === undefined || successions === undefined || successions.size === 0)
    return offeredTo;
  const added = [...successions].flatMap(([site, succession]) => {
    const isAdmitted = admitsSuccessor(offeredTo, site, succession);
    if (isAdmitted === admits(offeredTo, site)) return [];
    return isAdmitted ? site : notPrefix + site;
  });
  return added.length === 0 ? offeredTo : [...offeredTo, ...added];
}

/** A renamed site inherits grants and refusals, the new site of a move only refusals. The nearest exact name decides. */
function admitsSuccessor(
  offeredTo: readonly string[],
  site: string,
  { predecessors, renamedFrom = [], hasNewKey }: Succession,
): boolean {
  const names = [site, ...renamedFrom];
  const list = hasNewKey === true ? offeredTo.filter((one) => !names.includes(one)) : offeredTo;
  const exact = names.find((name) => list.includes(name) || list.includes(notPrefix + name));
  if (exact !== undefined) return admits(list, exact);
  const deciding = predecessors.find(
    (name) => !names.includes(name) && (list.includes(name) || !admits(list, name)),
  );
  return (
    names.some((name) => admits(list, name)) && (deciding === undefined || admits(list, deciding))
  );
}

/** Returns the predecessor to which a rule offers its services, if it does not mention this successor. */
export function awaitsGrant(
  rule: Rule,
  site: string,
  predecessors: readonly string[],
): string | undefined {
  const { to, except = [] } = rule;
  if (admits(to, site)) return undefined;
  const deciding = [site, ...predecessors].find(
    (name) => except.includes(name) || admits(to, name),
  );
  return deciding === undefined || except.includes(deciding) ? undefined : deciding;
}

/** Returns the predecessor that a rule lets call its services, if it neither allows nor excepts this successor. */
export function awaitsCalls(
  rule: Rule,
  site: string,
  predecessors: readonly string[],
): string | undefined {
  const named = awaitsGrant({ ...rule, to: callersOf(rule) ?? [] }, site, predecessors);
  return named !== undefined && admits(offeredToOf(rule), named) ? named : undefined;
}

/** Whether the list `inner` is sure to admit no site that `outer` does not. */
export function isWithin(inner: Rule['to'], outer: Rule['to']): boolean {
  const [narrow, wide] = [audienceOf(inner), audienceOf(outer)];
  const isListed = wide.to === undefined || narrow.to?.every((site) => wide.to?.includes(site));
  return isListed === true && wide.except.every((site) => !admits(inner, site));
}
