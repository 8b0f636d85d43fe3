// The services that callers here get under one name: which of them belong together, and which keeps the name. Pure.

import { environmentRank, stageOf } from '../../model/environment.ts';
import { withoutVersion, type Service } from '../../model/service.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import { memoised } from '../../support/memoised.ts';
import type { LocalService } from '../local/local-view.ts';
import type { Contribution } from './desired.ts';
import { allScopes, partsApart, scopesInUse, type ServiceAtHome } from './lookup-names.ts';

/** A service of one site that consumers here can get. */
export interface Member extends ServiceAtHome {
  /** The service after the import rules. */
  readonly here: Service;
  /** `withoutVersion` of its key here. */
  readonly family: string;
  readonly isNative: boolean;
  readonly contribution?: Contribution;
  /** Set without a contribution: for natives, and for copies whose site has not sent its export. */
  readonly local?: LocalService;
}

export function memberOf(contribution: Contribution): Member {
  const { peer, exported: service, service: here, keyText } = contribution;
  const names = peer.health.registryNames;
  const home = { cluster: peer.cluster, kind: names?.kind, ignoresCase: names?.ignoresCase };
  return { home, service, here, family: withoutVersion(keyText), isNative: false, contribution };
}

const rankOf = memoised((member: Member): string => {
  const { isNative, service, home } = member;
  const flaws = [
    Number(!isNative),
    environmentRank(environmentNames(member)),
    allScopes.filter((scope) => service[scope] !== defaultKey[scope]).length,
    Number(service.name !== service.name.toLowerCase()),
  ];
  return [...flaws, titleOf(service), home.cluster].join(' ');
});

/** Sorts the service that should keep the name first: a native, then production, then one with default names. */
export function byClaim(one: Member, other: Member): number {
  const [left, right] = [rankOf(one), rankOf(other)];
  return left === right ? 0 : left < right ? -1 : 1;
}

/** Whether two services with one name here are apart at home, and no rule has asked to join them. */
export function isMerge(one: Member, other: Member): boolean {
  return !isJoined(one, other) && partsStillApart(one, other).length > 0;
}

/** Whether two services with one name here are of different environments or tenants, and no rule has asked to join them. */
export function isOtherEnvironment(one: Member, other: Member): boolean {
  if (one.family === other.family || isJoined(one, other)) return false;
  const apart = partsStillApart(one, other);
  if (apart.some((part) => part !== 'app' && part !== 'name')) return true;
  const areTogetherAtHome = apart.length === 0 && one.home.cluster === other.home.cluster;
  return !areTogetherAtHome && stageAtHome(one) !== stageAtHome(other);
}

/** Returns the environment other than production that the key of a service names; empty if it names none. */
export function stageAtHome(member: Member): string {
  return stageOf(environmentNames(member));
}

/** A part that a rule has set says where callers here look, and not what the service is. */
function environmentNames({ home, service, here }: Member): readonly string[] {
  const own = scopesInUse({ home, service }).filter((scope) => here[scope] === service[scope]);
  return [
    here.environment === service.environment ? service.environment : '',
    ...own.map((scope) => service[scope]),
  ];
}

function isJoined(one: Member, other: Member): boolean {
  if ([one, other].some(({ contribution }) => contribution?.verdict.merge === true)) return true;
  return one.service.name !== other.service.name && one.here.name === other.here.name;
}

function partsStillApart(one: Member, other: Member): ReturnType<typeof partsApart> {
  const afterRules = ({ home, here }: Member): ServiceAtHome => ({ home, service: here });
  return partsApart(one, other).length === 0 ? [] : partsApart(afterRules(one), afterRules(other));
}

/** Returns `shop/pay`, with the other parts of its key that are not the default. */
export function titleOf(service: Service): string {
  const more = (['environment', 'project', 'domain'] as const)
    .filter((scope) => service[scope] !== defaultKey[scope])
    .map((scope) => `${scope}: ${service[scope]}`);
  const title = `${service.app}/${service.name}`;
  return more.length === 0 ? title : `${title} (${more.join(', ')})`;
}
