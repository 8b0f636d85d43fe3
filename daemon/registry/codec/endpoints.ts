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

/**
 * Returns the addresses at which consumers can call an instance, in the order of its endpoints. If any of them use
 * HTTP, only these are returned. Endpoints without a host or a port are left out.
 */
export function dialsOf(endpoints: readonly string[]): readonly Dial[] {
  const all = endpoints.flatMap((endpoint) => endpointPartsOf(endpoint) ?? []);
  const calledByHttp = all.filter(({ overHttp }) => overHttp);
  const usable = calledByHttp.length > 0 ? calledByHttp : all;
  return usable.map(({ host, port, secure }) => ({ host, port, secure }));
}

/**
 * Returns the address for a registry that holds only one: the first, or one with TLS on the same host, which Spring
 * Cloud prefers, too. `undefined` if there is none.
 */
export function dialOf(endpoints: readonly string[]): Dial | undefined {
  const dials = dialsOf(endpoints);
  return dials.find(({ host, secure }) => secure && host === dials[0]?.host) ?? dials[0];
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
  const [, scheme = '', host = '', digits] = match ?? [];
  const port = Number(digits);
  // 0.0.0.0/8 and :: are listen addresses, which cannot be called.
  const isCallable = match !== null && !/^(0(\.\d+){3}|\[::\])$/.test(host);
  if (!isCallable || port < 1 || port > 65_535) return undefined;
  return {
    scheme: scheme.toLowerCase(),
    overHttp: http.has(scheme.toLowerCase()),
    host: host.replace(/^\[|\]$/g, ''),
    port,
    secure: scheme.toLowerCase() === 'https' || /[?&]sslEnabled=true(?:&|#|$)/i.test(endpoint),
  };
}
