// Converts the endpoints of a copy to named ports. A Service forwards each of its ports to the port with the same name of
// an instance, which may have another number.

import { isIP } from 'node:net';
import type { Instance } from '../../../../model/service.ts';
import { readAddress } from '../../../../support/address.ts';
import { endpointPartsOf, portlessScheme, type EndpointParts } from '../../../codec/endpoints.ts';
import { isPort, readDeclaration, serviceProperty, type Declaration } from './service-property.ts';
import type { ServicePort } from '../wire.ts';

export type Copy = Pick<Instance, 'endpoints' | 'properties'>;

export interface NamedPort {
  readonly name: string;
  readonly port: number;
  /** `TCP`, `UDP` or `SCTP`. */
  readonly protocol: string;
}

/** A port that a copy needs in its Service. */
export interface OfferedPort extends NamedPort {
  readonly appProtocol: string | undefined;
  /** The endpoint that it leads to. */
  readonly target: EndpointParts;
  /** The name that follows from the protocol: `http`, `grpc`, `http-2`. */
  readonly kind: string;
  /**
   * Where name and number come from: `service` for both from the Service at the origin, `number` if callers know the
   * number, and `instance` if it is only the port that this instance listens on.
   */
  readonly source: 'service' | 'number' | 'instance';
}

/** What pods can get from a copy. */
export interface Offer {
  /** Its host, then its address of the other family if it has one. Empty if it has no host that could be called. */
  readonly hosts: readonly string[];
  /** The port that consumers at the origin use comes first. */
  readonly ports: readonly OfferedPort[];
  /** Set if it comes from a Kubernetes whose syncer describes its Services. */
  readonly declaration: Declaration | undefined;
}

/** The numbers of a Service's ports by their `kind`: `http=8080 grpc=9090`. */
export const portsProperty = 'kubernetes-ports';

/** The ports that callers expect for `http://orders` and `https://orders`. */
export const defaultPorts: ReadonlyMap<string, number> = new Map([
  ['http', 80],
  ['https', 443],
]);

/** Returns the host of an instance, and its ports by name. Endpoints of any other host than the first are ignored. */
export function hostAndPortsOf(endpoints: readonly string[]): {
  readonly host: string | undefined;
  readonly ports: readonly (NamedPort & { readonly target: EndpointParts })[];
} {
  const all = endpoints.map(endpointPartsOf).filter((parts) => parts !== undefined);
  const [first = ''] = endpoints;
  const host =
    all[0]?.host ?? (first.startsWith(portlessScheme) ? readAddress(first).host : undefined);
  const ports: (NamedPort & { readonly target: EndpointParts })[] = [];
  for (const target of all) {
    const protocol = protocolOf(target);
    const isKnown = ports.some((each) => each.port === target.port && each.protocol === protocol);
    if (target.host !== host || isKnown) continue;
    const kind = kindOf(target);
    let name = kind;
    for (let count = 2; ports.some((port) => port.name === name); count += 1) {
      name = `${kind}-${count}`;
    }
    ports.push({ name, port: target.port, protocol, target });
  }
  return { host, ports };
}

export function deriveOffer({ endpoints, properties }: Copy): Offer {
  const { host, ports } = hostAndPortsOf(endpoints);
  const text = properties[serviceProperty];
  const declaration = text === undefined ? undefined : readDeclaration(text);
  const declared = (declaration?.ports ?? []).flatMap(
    ({ name, port, endpoint = -1, appProtocol }): OfferedPort[] => {
      const target = endpointPartsOf(endpoints[endpoint] ?? '');
      if (target === undefined || target.host !== host) return [];
      const [protocol, kind] = [protocolOf(target), kindOf(target)];
      return [{ name, port, protocol, appProtocol, target, kind, source: 'service' }];
    },
  );
  const numbers = (properties[portsProperty] ?? '').split(' ');
  const derived = ({ name, port, protocol, target }: (typeof ports)[number]): OfferedPort => {
    const given = Number(numbers.find((pair) => pair.startsWith(`${name}=`))?.split('=')[1]);
    const known = isPort(given) ? given : defaultPorts.get(name);
    const appProtocol = defaultPorts.has(name) ? name : undefined;
    // A Service whose only port has the name of its protocol is exported without a declaration.
    const isImplied = isPort(given) && ports.length === 1;
    const source = isImplied ? 'service' : known === undefined ? 'instance' : 'number';
    return { name, port: known ?? port, protocol, appProtocol, target, kind: name, source };
  };
  const addresses = declaration?.addresses;
  return {
    hosts: host === undefined ? [] : addresses?.[0] === host ? addresses : [host],
    ports: declared.length > 0 ? declared : ports.map(derived),
    declaration,
  };
}

/**
 * Returns the port of a copy that a port of an application's Service leads to: the one with the number that callers know,
 * if the copy is from another Kubernetes, or else the one with its name, or with the name of its protocol. An only port
 * gets the first otherwise.
 */
export function portBesideNatives(
  wanted: ServicePort,
  service: readonly ServicePort[],
  copy: Copy,
  offer: Offer,
): OfferedPort | undefined {
  const ports = offer.ports.filter(({ protocol }) => protocol === wanted.protocol);
  // Any later port of a Service may serve something else with the same protocol, such as metrics.
  const named = (name: string | undefined): OfferedPort | undefined =>
    ports.find((each) => each.name === name) ?? (ports[0]?.kind === name ? ports[0] : undefined);
  const numbered = ports.find(({ port }) => port === wanted.port);
  const isFromKubernetes =
    offer.declaration !== undefined || copy.properties[portsProperty] !== undefined;
  const isOnly = service.filter(({ protocol }) => protocol === wanted.protocol).length === 1;
  return (
    (isFromKubernetes ? numbered : undefined) ??
    named(wanted.name) ??
    named(wanted.appProtocol) ??
    numbered ??
    (isOnly ? ports[0] : undefined)
  );
}

function protocolOf({ scheme }: EndpointParts): string {
  return scheme === 'udp' || scheme === 'sctp' ? scheme.toUpperCase() : 'TCP';
}

function kindOf({ overHttp, secure, scheme }: EndpointParts): string {
  if (overHttp) return secure ? 'https' : 'http';
  return scheme
    .replaceAll(/[^a-z0-9]+/g, '-')
    .slice(0, 12)
    .replace(/-$/, '');
}

/**
 * Returns whether a slice may contain an address. It must be an IP address of another machine,
 * because the API server rejects loopback, link-local and multicast addresses.
 */
export function isCallable(address: string): boolean {
  if (isIP(address) === 4) {
    const [first = 0, second] = address.split('.').map(Number);
    return first !== 0 && first !== 127 && first < 224 && !(first === 169 && second === 254);
  }
  return isIP(address) === 6 && !/^(::1?$|fe[89ab]|ff|::ffff:)/i.test(address);
}
