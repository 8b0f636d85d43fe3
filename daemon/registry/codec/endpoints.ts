// Converts endpoints of the common model for registries that hold only one host for an instance, and back.

import { hostPort } from '../../support/address.ts';

/** The target of an endpoint. */
export interface Dial {
  /** Without the brackets of an IPv6 address. */
  readonly host: string;
  readonly port: number;
  /** Whether it uses TLS. */
  readonly secure: boolean;
}

export interface EndpointParts extends Dial {
  /** Lower case. */
  readonly scheme: string;
  readonly overHttp: boolean;
}

/** The HTTP schemes. Only consumers of ServiceCenter use other protocols. */
const http = new Set(['http', 'https', 'rest']);

/** The scheme of an endpoint without a port. Its consumers get the address from DNS, and know the port. */
export const portlessScheme = 'ip://';

/** Marks the endpoint that consumers at home use, where `dialOf` would choose another one without it. */
const primaryMark = 'primary=true';
const primaryPattern = /[?&]primary=true(?:&|#|$)/;

/**
 * Returns the addresses at which consumers can call an instance, in the order of its endpoints. If one is marked as
 * primary, only that is returned, and otherwise only those with HTTP, if there are any. Endpoints without a host or a port
 * are left out.
 */
export function dialsOf(endpoints: readonly string[]): readonly Dial[] {
  return usableOf(endpoints).map(({ host, port, secure }) => ({ host, port, secure }));
}

/**
 * Returns the address for a registry that holds only one: the first, or one with TLS on the same host, which Spring
 * Cloud prefers, too. `undefined` if there is none.
 */
export function dialOf(endpoints: readonly string[]): Dial | undefined {
  const main = mainEndpointOf(endpoints);
  return main && { host: main.host, port: main.port, secure: main.secure };
}

/** Returns the endpoint of `dialOf`, with its protocol. */
export function mainEndpointOf(endpoints: readonly string[]): EndpointParts | undefined {
  const usable = usableOf(endpoints);
  return usable.find(({ host, secure }) => secure && host === usable[0]?.host) ?? usable[0];
}

/**
 * For a source that knows that consumers at home use the first endpoint. Marks it if `dialOf` would prefer a later one,
 * such as an HTTP port for metrics after a gRPC port.
 */
export function withFirstAsPrimary(endpoints: readonly string[]): readonly string[] {
  const [first, ...rest] = endpoints;
  if (first === undefined || rest.length === 0) return endpoints;
  const [wanted, chosen] = [endpointPartsOf(first), mainEndpointOf(endpoints)];
  if (wanted === undefined || JSON.stringify(wanted) === JSON.stringify(chosen)) return endpoints;
  return [`${first}${first.includes('?') ? '&' : '?'}${primaryMark}`, ...rest];
}

function usableOf(endpoints: readonly string[]): readonly EndpointParts[] {
  const [first = ''] = endpoints;
  const primary = primaryPattern.test(first) ? endpointPartsOf(first) : undefined;
  if (primary !== undefined) return [primary];
  const all = endpoints.map(endpointPartsOf).filter((parts) => parts !== undefined);
  const calledByHttp = all.filter(({ overHttp }) => overHttp);
  return calledByHttp.length > 0 ? calledByHttp : all;
}

/** Returns the endpoint as ServiceComb writes it. */
export function endpointAt({ host, port, secure }: Dial): string {
  return `rest://${hostPort(host, port)}${secure ? '?sslEnabled=true' : ''}`;
}

/** Whether both lists have the same endpoints in the same order. */
export function sameEndpoints(left: readonly string[], right: readonly string[]): boolean {
  return left.length === right.length && left.every((each, index) => each === right[index]);
}

/** Parses an endpoint. Returns `undefined` if it has no host and port that can be called. */
export function endpointPartsOf(endpoint: string): EndpointParts | undefined {
  const match = /^([a-z][a-z0-9+.-]*):\/\/(\[[0-9a-f:.]+\]|[^/?#:@\s]+):(\d{1,5})(?:[/?#]|$)/i.exec(
    endpoint,
  );
  if (match === null) return undefined;
  const scheme = match[1]?.toLowerCase() ?? '';
  const host = match[2] ?? '';
  const port = Number(match[3]);
  // 0.0.0.0/8 and :: are listen addresses, which cannot be called.
  if (/^(?:0(?:\.\d+){3}|\[::\])$/.test(host) || port < 1 || port > 65_535) return undefined;
  return {
    scheme,
    overHttp: http.has(scheme),
    host: host.slice(host.startsWith('[') ? 1 : 0, host.endsWith(']') ? -1 : undefined),
    port,
    secure: scheme === 'https' || /[?&]sslEnabled=true(?:&|#|$)/i.test(endpoint),
  };
}
