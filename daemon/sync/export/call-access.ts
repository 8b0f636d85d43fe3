// What follows from the callable services: the grants for the gateway, the answer to each site, and the requests that an
// operator sees. Pure.

import { isIP } from 'node:net';
import {
  instanceDigest,
  maxAnswered,
  type CallAnswer,
  type CallRequest,
} from '../../model/call-consent.ts';
import type { Grant, GrantTable } from '../../model/calls.ts';
import { compileDialPolicy, type DialPolicy, type DialRefusal } from '../../model/dial-policy.ts';
import { serviceDigest } from '../../model/import-report.ts';
import { serviceTitle } from '../../model/service.ts';
import { hostPort } from '../../support/address.ts';
import { admits } from '../rules/audience.ts';
import { isOfferedTo } from '../rules/rules.ts';
import type { CallableService, ExportedEndpoint } from './callable-services.ts';

interface Checked {
  readonly ip: string;
  readonly port: number;
  readonly refusal: DialRefusal | 'unresolved' | undefined;
}
type Address = Pick<ExportedEndpoint, 'host' | 'port'>;
export type EndpointCheck = (endpoint: Address) => Checked;

/** Predicts what the gateway will decide. A name that is still being resolved passes. */
export function endpointCheck(
  policy: DialPolicy,
  resolved: ReadonlyMap<string, readonly string[]>,
): EndpointCheck {
  const refusalOf = compileDialPolicy(policy);
  const known = new WeakMap<Address, Checked>();
  const check: EndpointCheck = ({ host, port }) => {
    const ips = isIP(host) === 0 ? resolved.get(host) : [host];
    const all = (ips ?? []).map((ip) => ({ ip, port, refusal: refusalOf(ip, port) }));
    const best =
      all.find(({ refusal }) => refusal === undefined) ??
      all.find(({ refusal }) => refusal === 'not-listed');
    return best ?? all[0] ?? { ip: host, port, refusal: ips && 'unresolved' };
  };
  return (endpoint) => {
    const checked = known.get(endpoint) ?? check(endpoint);
    known.set(endpoint, checked);
    return checked;
  };
}

/** A change of the rules reaches the replicas one after the other, so the stricter of record and rule counts. */
function goesTo({ offeredTo, verdict }: CallableService, site: string): boolean {
  return isOfferedTo(site, offeredTo) && isOfferedTo(site, verdict.offeredTo);
}

function allows(callable: CallableService, site: string): boolean {
  return admits(callable.verdict.calls ?? [], site) && goesTo(callable, site);
}

export function grantsOf(services: readonly CallableService[], known: readonly string[]): Grant[] {
  return services.flatMap((callable) => {
    const sites = known.filter((site) => allows(callable, site));
    if (sites.length === 0) return [];
    const service = serviceTitle(callable.service);
    return callable.endpoints.map(({ target, host, port }) => ({
      target,
      sites,
      host,
      port,
      service,
    }));
  });
}

export function callersByService(
  services: readonly CallableService[],
  known: readonly string[],
): NonNullable<GrantTable['callers']> {
  return services.map((each) => [
    each.service.serviceId,
    known.filter((site) => allows(each, site)),
  ]);
}

/** Says which of the copies that a site keeps still lead to an instance that is up. */
export function answerToKept(
  site: string,
  kept: ReadonlySet<number>,
  services: readonly CallableService[],
): NonNullable<CallAnswer['kept']> {
  if (kept.size === 0) return { served: [], refused: [] };
  const served = new Set(
    services
      .flatMap((each) => (allows(each, site) ? each.endpoints : []))
      .filter(({ instance }) => instance.status === 'UP')
      .map(({ instance }) => instanceDigest(instance.serviceId, instance.instanceId)),
  );
  return {
    served: [...kept].filter((digest) => served.has(digest)),
    refused: [...kept].filter((digest) => !served.has(digest)),
  };
}

type Lists = Pick<CallAnswer, 'services' | 'notListed' | 'forbidden'>;

export function answerTo(
  site: string,
  services: readonly CallableService[],
  check: EndpointCheck,
): Lists {
  const answer: Lists = { services: [], notListed: [], forbidden: [] };
  let room = maxAnswered;
  for (const { service, endpoints } of services.filter((each) => allows(each, site))) {
    // An operator may keep a management port closed, and the instance is still of use.
    const refused = endpoints.filter(
      (each) => typeof each.endpoint === 'number' && check(each).refusal !== undefined,
    );
    // Without its exceptions, the service would look callable.
    if (refused.length >= room) continue;
    room -= 1 + refused.length;
    answer.services.push(serviceDigest(service.serviceId));
    for (const each of refused) {
      const list = check(each).refusal === 'forbidden' ? answer.forbidden : answer.notListed;
      list.push(instanceDigest(service.serviceId, each.instance.instanceId));
    }
  }
  return { ...answer, services: [...new Set(answer.services)] };
}

export function buildRequest(
  site: string,
  requested: ReadonlySet<number> | undefined,
  services: readonly CallableService[],
  check: EndpointCheck,
): CallRequest {
  const isRequested = ({ service }: CallableService): boolean =>
    requested?.has(serviceDigest(service.serviceId)) === true;
  const listed = services
    .filter((each) => allows(each, site) || (isRequested(each) && goesTo(each, site)))
    .sort((a, b) => (serviceTitle(a.service) < serviceTitle(b.service) ? -1 : 1));
  const addressesOf = (endpoints: readonly ExportedEndpoint[]) =>
    Array.from(
      new Map(endpoints.map((each) => [hostPort(each.host, each.port), check(each).refusal])),
      ([address, refusal]) => ({ address, refusal }),
    );
  const all = listed.flatMap(({ endpoints }) => endpoints);
  return {
    site,
    services: listed.map((each) => ({
      service: each.service,
      rule: each.verdict.position,
      isRequested: isRequested(each),
      isAllowed: allows(each, site),
      addresses: addressesOf(each.endpoints),
    })),
    forbidden: addressesOf(all).flatMap(({ address, refusal }) =>
      refusal === 'forbidden' ? address : [],
    ),
  };
}
