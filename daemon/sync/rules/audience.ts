// The sites that a service is offered to. Records carry them as one list of patterns (`offeredTo`). Pure.

import type { Rule } from '../../model/rules.ts';
import type { Successions } from '../../model/succession.ts';
import { compilePattern } from './patterns.ts';

/** Marks a site of `except` in that list. No name of a site begins with a space. */
const notPrefix = ' not ';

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

/** Returns the list without the successors of sites that it does not admit, unless it has their exact names. */
export function withoutSuccessors(
  offeredTo: Rule['to'],
  successions: Successions | undefined,
): Rule['to'] {
  if (offeredTo === undefined || successions === undefined || successions.size === 0)
    return offeredTo;
  const refused = [...successions].flatMap(([site, { predecessors }]) => {
    const deciding = [site, ...predecessors].find(
      (name) => offeredTo.includes(name) || !admits(offeredTo, name),
    );
    return deciding === undefined || deciding === site || admits(offeredTo, deciding)
      ? []
      : notPrefix + site;
  });
  return refused.length === 0 ? offeredTo : [...offeredTo, ...refused];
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

/** Whether the list `inner` is sure to admit no site that `outer` does not. */
export function isWithin(inner: Rule['to'], outer: Rule['to']): boolean {
  const [narrow, wide] = [audienceOf(inner), audienceOf(outer)];
  const isListed = wide.to === undefined || narrow.to?.every((site) => wide.to?.includes(site));
  return isListed === true && wide.except.every((site) => !admits(inner, site));
}
