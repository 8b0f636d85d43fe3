// Describes a merge of two services: where each comes from, and the import rule that separates them. Pure.

import type { Merge } from '../../model/merge.ts';
import type { Rule, Rules } from '../../model/rules.ts';
import type { Service } from '../../model/service.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import { isDubbo } from '../rules/dubbo-names.ts';
import { matchedName } from '../rules/rules.ts';
import { narrowed, ruleLine } from '../rules/sharing.ts';
import type { Contribution } from './desired.ts';
import { allScopes, partsApart, type ServiceAtHome } from './lookup-names.ts';

/** A service of one site that consumers here can get. */
export interface Member extends ServiceAtHome {
  /** The service after the import rules. */
  readonly here: Service;
  /** `withoutVersion` of its key here. */
  readonly family: string;
  /** What consumers here ask for. */
  readonly name: string;
  /** `undefined` for the natives of this site. */
  readonly contribution: Contribution | undefined;
}

const notProduction = /^(dev|test|stag|qa|uat|acceptance|pre|sandbox)/i;

/** Sorts the service that should keep the name first: a native, then production, then one with default names. */
export function byClaim(one: Member, other: Member): number {
  const rankOf = ({ contribution, service, home }: Member): string => {
    const named = allScopes.filter((scope) => service[scope] !== defaultKey[scope]);
    const flaws = [
      contribution !== undefined,
      named.some((scope) => notProduction.test(service[scope])),
      named.length,
      service.name !== service.name.toLowerCase(),
    ];
    return [...flaws.map(Number), titleOf(service), home.cluster].join(' ');
  };
  const [left, right] = [rankOf(one), rankOf(other)];
  return left === right ? 0 : left < right ? -1 : 1;
}

/** `isTaken` says whether another service here has a name already. */
export function describeMerge(
  one: Member,
  other: Member,
  rules: Rules,
  isTaken: (name: string) => boolean,
): Merge {
  const [stays, moves] = byClaim(one, other) <= 0 ? [one, other] : [other, one];
  const position = moves.contribution?.verdict.position ?? rules.import.length;
  const rule = separatingRule(moves, stays, rules, position, isTaken);
  return {
    name: stays.name,
    one: titleOf(stays.service),
    oneSite: stays.home.cluster,
    other: titleOf(moves.service),
    otherSite: moves.home.cluster,
    rule: ruleLine(rule),
    // Directly before the rule that decides now, so that all earlier ones keep their effect.
    position: position + 1,
  };
}

/** Returns a rule that does what the import rule at `position` does, for one service only, and takes that service out of the merge. */
function separatingRule(
  moves: Member,
  stays: Member,
  rules: Rules,
  position: number,
  isTaken: (name: string) => boolean,
): Rule {
  const { service, here } = moves;
  const scopes = partsApart(moves, stays).filter((part) => part !== 'name');
  const target = {
    ...Object.fromEntries(scopes.map((scope) => [scope, service[scope]])),
    service: service.name,
  };
  const deciding = rules.import[position] ?? { match: {}, action: 'include' };
  const rule = narrowed(deciding, target, (each) => matchedName(each, service));
  // Dubbo's consumers ask for the interface, whatever name a rule gives.
  if (isDubbo(service)) return { match: rule.match, action: 'exclude' };
  const words = scopes.map((scope) => service[scope]).join('-');
  const suffix = words
    .toLowerCase()
    .match(/[a-z0-9]+/g)
    ?.join('-');
  const base = suffix === undefined ? here.name : `${here.name}-${suffix}`;
  let name = base;
  for (let count = 2; isTaken(name); count++) name = `${base}-${count}`;
  return { ...rule, rename: { ...rule.rename, service: name } };
}

/** Returns `shop/pay`, with the other parts of its key that are not the default. */
function titleOf(service: Service): string {
  const more = (['environment', 'project', 'domain'] as const)
    .filter((scope) => service[scope] !== defaultKey[scope])
    .map((scope) => `${scope}: ${service[scope]}`);
  const title = `${service.app}/${service.name}`;
  return more.length === 0 ? title : `${title} (${more.join(', ')})`;
}
