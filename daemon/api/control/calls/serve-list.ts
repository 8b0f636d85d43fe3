// What `calls.serve` gains when calls are allowed, and loses when they are revoked. Pure.

import { isIP } from 'node:net';
import { compileDialPolicy, serveEntriesFor } from '../../../model/dial-policy.ts';
import type { RuleSubject } from '../../../model/rule-inventory.ts';
import { endpointCheck } from '../../../sync/export/call-access.ts';
import type { DialFacts } from '../../../sync/export/call-grants.ts';
import {
  callableEndpoints,
  type CallableEndpoint,
} from '../../../sync/rules/callable-endpoints.ts';
import { choiceFor, type CompiledRules } from '../../../sync/rules/rules.ts';

export function exportedEndpoints(rules: CompiledRules, subject: RuleSubject): CallableEndpoint[] {
  const verdict = rules.exportVerdict(subject.service);
  return [...subject.instances()]
    .filter((instance) => choiceFor(verdict, instance, subject.service).included)
    .flatMap(callableEndpoints);
}

/** Returns the narrowest entries that the rules lack for these endpoints, apart from those that are never dialled. */
export function missingEntries(
  serve: readonly string[],
  endpoints: readonly CallableEndpoint[],
  { policy, resolved }: DialFacts,
): string[] {
  const checked = endpoints.map(endpointCheck({ ...policy, serve }, resolved));
  return serveEntriesFor(checked.filter(({ refusal }) => refusal === 'not-listed')).toSorted();
}

/** While a rule allows calls, only the exact addresses of `ended` go: a wider entry may be for an instance that is away. */
export function needlessEntries(
  after: CompiledRules,
  ended: readonly RuleSubject[],
  natives: readonly RuleSubject[],
): readonly string[] {
  const { serve = [] } = after.source;
  if (!after.hasCalls) return serve;
  const addressesOf = (subject: RuleSubject) =>
    exportedEndpoints(after, subject).map(({ host: ip, port }) => ({ ip, port }));
  const used = natives
    .filter(({ service }) => after.exportVerdict(service).calls !== undefined)
    .flatMap(addressesOf);
  if (used.some(({ ip }) => isIP(ip) === 0)) return [];
  const freed = ended.map(addressesOf);
  const exact = new Set([...freed, freed.flat()].flatMap(serveEntriesFor));
  return serve.filter((entry) => {
    if (!exact.has(entry)) return false;
    const refusalOf = compileDialPolicy({ serve: [entry] });
    return used.every(({ ip, port }) => refusalOf(ip, port) !== undefined);
  });
}
