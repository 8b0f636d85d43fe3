// What a copy looks like if it is called through the pool, and what cannot work that way. Pure.

import { isIP } from 'node:net';
import type { ViewDifference } from '../../model/consumer-view.ts';
import { because, type Reason } from '../../model/reason.ts';
import type { Instance, StringMap } from '../../model/service.ts';
import { stampKeys } from '../../model/stamp.ts';
import { endpointPartsOf } from '../../registry/codec/endpoints.ts';
import { rewriteMetadata } from '../../registry/codec/metadata-addresses.ts';
import { taggedAddressesKey } from '../../registry/codec/tagged-addresses.ts';
import { namedPortsKey } from '../../registry/codec/uncopied-fields.ts';
import {
  defaultPorts,
  hostAndPortsOf,
  portsProperty,
} from '../../registry/drivers/kubernetes/shape/ports.ts';
import {
  readDeclaration,
  serviceProperty,
  writeDeclaration,
} from '../../registry/drivers/kubernetes/shape/service-property.ts';
import { hostPort, readAddress } from '../../support/address.ts';
import type { Moment } from '../../support/clock.ts';
import type { CallableEndpoint } from './callable-endpoints.ts';

export interface OwnedPort {
  /** 0 while there is none. */
  readonly local: number;
  /** A hash of site, service and original endpoint. */
  readonly owner: string;
}

export interface RoutePort extends OwnedPort {
  /** `callTarget`. */
  readonly target: string;
  /** A hash that is equal for this endpoint of all instances and versions of the service, which may take each other's ports. */
  readonly group: number;
}

/** Why calls fail, and since when, in milliseconds since 1970. */
export interface Obstacle {
  readonly reason: Reason;
  readonly since: Moment;
}

/** The ports here that lead to an instance of another site. */
export interface Route {
  readonly host: string;
  /** Empty if the instance cannot be called through the pool. */
  readonly ports: readonly (CallableEndpoint & RoutePort)[];
  /** Of the registry here. */
  readonly kind: string;
  /** Equal for routes that give an instance the same copy. */
  readonly contentKey: string;
  /** Its ports were opened and stored, so the copy may be written. */
  readonly isReady: boolean;
  /** Takes the copy out of service. */
  readonly obstacle: Obstacle | undefined;
  readonly leftOut:
    | { readonly code: 'import-rule' | 'unreachable'; readonly reason: Reason }
    | undefined;
}

/** These would lead consumers past the gateway, or to other ports of its machine. */
const droppedKeys: ReadonlySet<string> = new Set([
  ...[taggedAddressesKey, namedPortsKey, 'consul-main-address', 'eureka-address'],
  ...['jmx.port', 'ipv6', 'IPv6', 'dubbo.endpoints'],
  ...['dubbo.metadata-service.url-params', 'dubbo.metadata-service.urls'],
]);

/** Returns the instance with the addresses of its route, and without those that have no port here. */
export function routed(instance: Instance, route: Route | undefined): Instance {
  if (route?.ports[0] === undefined) return withoutPorts(instance);
  const { host, ports } = route;
  const moved = (address: string, to: OwnedPort | undefined): string => {
    const { scheme, rest } = readAddress(address);
    return to === undefined ? '' : `${scheme}${hostPort(host, to.local)}${rest}`;
  };
  const endpoints = instance.endpoints
    .map((text, index) =>
      moved(
        text,
        ports.find(({ endpoint }) => endpoint === index),
      ),
    )
    .filter((text) => text !== '');
  const given = Object.fromEntries(
    Object.entries(instance.properties).filter(([key]) => !droppedKeys.has(key)),
  );
  const rewritten = rewriteMetadata(given, {
    host: route.ports[0].host,
    changesEndpoints: true,
    // Metadata often has the name of the machine where the endpoint has its address.
    rewrite: (address) =>
      moved(
        address,
        ports.find(({ port }) => String(port) === readAddress(address).port),
      ),
  });
  const kept = Object.entries(rewritten).filter(
    ([key, value]) => value !== '' || given[key] === '',
  );
  const stamp = [...new Set(ports.map(({ local, owner }) => `${local}-${owner}`))].join('.');
  const properties = {
    ...Object.fromEntries(kept),
    ...servicePorts(instance, route),
    [stampKeys.ports]: stamp,
  };
  return { ...instance, endpoints, hostName: host, properties };
}

/** The port table believes the stamp, so none may come from another site. */
function withoutPorts(instance: Instance): Instance {
  if (!isRouted(instance)) return instance;
  const { [stampKeys.ports]: _ports, ...properties } = instance.properties;
  return { ...instance, properties };
}

/** Returns the properties with which a Service of Kubernetes keeps the port numbers that its callers know. */
function servicePorts({ endpoints, properties }: Instance, route: Route): StringMap {
  const text = properties[serviceProperty];
  if (text !== undefined) {
    const declaration = readDeclaration(text);
    const ports = declaration.ports.map((port) => {
      const position = route.ports.findIndex(({ endpoint }) => endpoint === port.endpoint);
      return { ...port, endpoint: position === -1 ? undefined : position };
    });
    return { [serviceProperty]: writeDeclaration({ ...declaration, ports, addresses: undefined }) };
  }
  if (route.kind !== 'kubernetes' || portsProperty in properties) return {};
  const numbers = hostAndPortsOf(endpoints)
    .ports.filter(({ name }) => !defaultPorts.has(name))
    .map(({ name, port }) => `${name}=${port}`);
  return numbers.length === 0 ? {} : { [portsProperty]: numbers.join(' ') };
}

export function isRouted({ properties }: Pick<Instance, 'properties'>): boolean {
  return properties[stampKeys.ports] !== undefined;
}

/** Whether a copy is called through the pool, and its status says that no call arrives. */
export function isUncallable(copy: Pick<Instance, 'properties' | 'status'>): boolean {
  return isRouted(copy) && copy.status !== 'UP';
}

/** Returns the ports in the stamp of a copy. */
export function stampedPorts({ properties }: Pick<Instance, 'properties'>): readonly OwnedPort[] {
  const found = properties[stampKeys.ports]?.matchAll(/(\d+)-(\w+)/g) ?? [];
  return Array.from(found, ([, local, owner = '']) => ({ local: Number(local), owner }));
}

/** Returns how calls of `original` through the pool differ from direct ones. */
export function routeDifferences(
  original: Instance,
  { ports, kind }: Route,
): readonly ViewDifference[] {
  const { endpoints, properties, status } = original;
  if (status !== 'UP' || ports.length === 0) return [];
  const { isBehindIngress, isHeadless } = readDeclaration(properties[serviceProperty] ?? '');
  const all = endpoints.flatMap((endpoint) => endpointPartsOf(endpoint) ?? []);
  const lost = endpoints.filter((_, index) => ports.every(({ endpoint }) => endpoint !== index));
  // Spring Cloud registers the name of its machine too, but hardly with one of these ports.
  const virtual = all.find(
    ({ host, port, overHttp }) =>
      isBehindIngress === true || (overHttp && isIP(host) === 0 && [80, 443].includes(port)),
  );
  const hasTls =
    properties['ssl-enabled'] === 'true' ||
    all.some(({ secure, scheme }) => secure || /^(?:grpcs|wss|tls|rediss)$/.test(scheme));
  return [
    lost.length > 0 && because('pool-not-tcp', { endpoints: lost.join(', ') }),
    virtual !== undefined && because('pool-virtual-host', { host: virtual.host }),
    hasTls && because('pool-tls'),
    isHeadless === true && kind === 'kubernetes' && because('pool-headless'),
    all.some(({ scheme }) => /^(?:kafka|redis-cluster)$/.test(scheme)) && because('pool-announces'),
  ].flatMap((reason) => (reason === false ? [] : { kind: 'changed' as const, reason }));
}
