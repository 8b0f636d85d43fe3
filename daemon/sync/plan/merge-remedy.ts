// Describes services that cannot share a name here: where each comes from, and the import rule that separates them. Pure.

import type { Merge } from '../../model/merge.ts';
import { because, type Reason } from '../../model/reason.ts';
import type { Rule, Rules, ServiceMatch } from '../../model/rules.ts';
import type { Instance } from '../../model/service.ts';
import { protocolKeys } from '../../registry/codec/announced-protocol.ts';
import { revisionKey } from '../../registry/codec/dubbo/metadata.ts';
import { mainEndpointOf } from '../../registry/codec/endpoints.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import { isDubbo } from '../rules/dubbo-names.ts';
import { matchedName } from '../rules/rules.ts';
import { narrowed, ruleLine } from '../rules/sharing.ts';
import { allScopes, partsApart } from './lookup-names.ts';
import { byClaim, titleOf, type Member } from './members.ts';
import { dubbo } from './protocols.ts';

/** Whether another service here has a name already. */
type IsTaken = (name: string) => boolean;

/** The service that keeps a name. */
export interface Holder {
  readonly member: Member;
  /** Its instances have left, and may be restarting. */
  readonly hasLeft?: boolean;
}

/** `name` is what consumers here ask for. */
export function describeMerge(
  name: string,
  members: readonly [Member, Member],
  rules: Rules,
  isTaken: IsTaken,
): Merge {
  const [one, other] = members;
  const [stays, moves] = byClaim(one, other) <= 0 ? [one, other] : [other, one];
  const rule = separatingRule(moves, stays, rules, isTaken);
  return { name, ...holderValues(stays), ...ruleValues(moves, rule, rules) };
}

export function barredByEnvironment(
  own: Member,
  { member, hasLeft = false }: Holder,
  rules: Rules,
  isTaken: IsTaken,
): Reason {
  const rule = ruleValues(own, separatingRule(own, member, rules, isTaken), rules);
  const holder = { ...holderValues(member), left: String(hasLeft) };
  return because('barred-environment', { name: own.here.name, ...holder, ...rule });
}

export function barredByName(own: Member, rules: Rules, isTaken: IsTaken): Reason {
  const { name } = own.here;
  const base = name.match(/[\p{L}\p{N}]+/gu)?.join('-') ?? 'service';
  const rule = renaming(own, {}, base.toLowerCase(), rules, isTaken);
  return because('barred-name', { name, ...ruleValues(own, rule, rules) });
}

/** `isWhole`: all instances of its service speak this protocol. */
export function barredByProtocol(
  own: Member,
  barred: { readonly protocol: string; readonly original: Instance; readonly isWhole: boolean },
  rival: Holder & { readonly protocol: string },
  rules: Rules,
  isTaken: IsTaken,
): Reason {
  const { protocol, original, isWhole } = barred;
  const { name } = own.here;
  const { cluster } = own.home;
  const { app, name: service } = own.service;
  // Dubbo's consumers do not find an application under another name, and call the copies of its interfaces.
  const isUseless = protocol === dubbo && revisionKey in original.properties;
  const rule: Rule =
    isWhole && !isUseless
      ? renaming(own, { cluster, app }, `${name}-${protocol}`, rules, isTaken)
      : { match: { cluster, app, service, ...matchOf(original) }, action: 'exclude' };
  const { member, protocol: theirs, hasLeft = false } = rival;
  const holder = { ...holderValues(member), theirs, left: String(hasLeft) };
  const values = { name, protocol, ...holder, ...ruleValues(own, rule, rules) };
  return because('barred-protocol', values);
}

/** Returns what tells an instance from those of its service that speak another protocol. */
function matchOf({ properties, endpoints }: Instance): ServiceMatch {
  const ofDubbo = ['dubbo.endpoints', 'dubbo.metadata-service.url-params'];
  const key = [...ofDubbo, ...protocolKeys].find((each) => each in properties);
  if (key === undefined) return { address: mainEndpointOf(endpoints)?.host ?? '' };
  return { property: { [key]: ofDubbo.includes(key) ? '?*' : (properties[key] ?? '') } };
}

function holderValues({ service, home }: Member): Pick<Merge, 'one' | 'oneSite'> {
  return { one: titleOf(service), oneSite: home.cluster };
}

function ruleValues(moves: Member, rule: Rule, rules: Rules) {
  return {
    other: titleOf(moves.service),
    otherSite: moves.home.cluster,
    rule: ruleLine(rule),
    // Directly before the rule that decides now, so that all earlier ones keep their effect.
    position: positionOf(moves, rules) + 1,
  };
}

function positionOf({ contribution }: Member, rules: Rules): number {
  return contribution?.verdict.position ?? rules.import.length;
}

function separatingRule(moves: Member, stays: Member, rules: Rules, isTaken: IsTaken): Rule {
  const { service, here, home } = moves;
  const apart = partsApart(moves, stays);
  const differing = allScopes.filter((scope) =>
    apart.length > 0 ? apart.includes(scope) : service[scope] !== stays.service[scope],
  );
  const named = differing.filter((scope) => service[scope] !== defaultKey[scope]);
  const target = Object.fromEntries(differing.map((scope) => [scope, service[scope]]));
  const words = (named.length > 0 ? named : differing).map((scope) => service[scope]).join('-');
  const suffix = (differing.length > 0 && words === '' ? home.cluster : words)
    .toLowerCase()
    .match(/[a-z0-9]+/g)
    ?.join('-');
  const base = suffix === undefined ? here.name : `${here.name}-${suffix}`;
  // Dubbo's consumers ask for the interface, whatever name a rule gives.
  if (isDubbo(service) || isDubbo(here))
    return { match: ruleFor(moves, target, rules).match, action: 'exclude' };
  return renaming(moves, target, base, rules, isTaken);
}

/** Returns a rule that does what the deciding import rule does, for one service only. */
function ruleFor(moves: Member, target: ServiceMatch, rules: Rules): Rule {
  const { service } = moves;
  const deciding = rules.import[positionOf(moves, rules)] ?? { match: {}, action: 'include' };
  const match = { ...target, service: service.name };
  return narrowed(deciding, match, (each) => matchedName(each, service));
}

/** Returns `ruleFor` a service, with a free name. */
function renaming(
  moves: Member,
  target: ServiceMatch,
  base: string,
  rules: Rules,
  isTaken: IsTaken,
): Rule {
  const rule = ruleFor(moves, target, rules);
  let name = base;
  for (let count = 2; isTaken(name); count++) name = `${base}-${count}`;
  return { ...rule, rename: { ...rule.rename, service: name } };
}
