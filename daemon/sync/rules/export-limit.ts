// Keeps a pattern that matches only the interface of a Dubbo service from publishing more (`exportVerdicts` in
// rules.ts). Pure.

import type { Rule } from '../../model/rules.ts';
import { isWithin } from './audience.ts';
import type { Named } from './dubbo-names.ts';
import { compilePattern, hasWildcard } from './patterns.ts';

/** The part of a verdict that says who gets which instances. */
interface Offered {
  readonly sources: readonly Rule[];
  readonly offeredTo: Rule['to'];
}

/** Whether `match.service` has a wildcard, and does not match the service's own name. */
export function isPatternForInterface({ match: { service } }: Rule, { name }: Named): boolean {
  return (
    service !== undefined && hasWildcard(service) && compilePattern(service)(name) === undefined
  );
}

/** Whether `verdict` may offer an instance to a site that `limit` withholds it from. */
export function mayOfferMore(verdict: Offered, limit: Offered): boolean {
  const lacks = ({ sources }: Offered, rule: Rule): boolean => !sources.includes(rule);
  const excluding = limit.sources.filter(({ action }) => action === 'exclude');
  if (excluding.some((rule) => lacks(verdict, rule))) return true;
  if (!isWithin(verdict.offeredTo, limit.offeredTo)) return true;
  // An additional `include` takes instances away from the `exclude` rules after it.
  const last = verdict.sources.findLastIndex((rule) => excluding.includes(rule));
  return verdict.sources.some(
    (rule, index) => index < last && rule.action === 'include' && lacks(limit, rule),
  );
}
