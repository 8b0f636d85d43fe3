// Applies the `endpoints` of a rule: other addresses for other networks, such as behind a NAT or a gateway. Pure.

import { isIPv6 } from 'node:net';
import {
  inNetworks,
  ipv4Number,
  ipv4Range,
  isNetworkText,
  readNetwork,
} from '../../model/network.ts';
import type { EndpointRewrite } from '../../model/rules.ts';
import type { Instance } from '../../model/service.ts';
import { sameEndpoints } from '../../registry/codec/endpoints.ts';
import { rewriteMetadata, type AddressChange } from '../../registry/codec/metadata-addresses.ts';
import { bracketed, readAddress, type AddressParts } from '../../support/address.ts';
import { compilePattern } from './patterns.ts';

/** Returns the new `host[:port]…`, or `undefined` if the rewrite does not apply to this address. */
type Rewrite = (address: AddressParts) => string | undefined;

/** Returns the instance with its endpoints and the addresses in its metadata rewritten, each by the first rewrite that applies. */
export function rewriteEndpoints(
  instance: Instance,
  rewrites: readonly EndpointRewrite[],
): Instance {
  if (rewrites.length === 0) return instance;
  const apply = (endpoint: string): string => {
    const address = readAddress(endpoint);
    for (const rewrite of rewrites) {
      const rewritten = compiled(rewrite)(address);
      if (rewritten !== undefined) return address.scheme + rewritten;
    }
    return endpoint;
  };
  const endpoints = instance.endpoints.map(apply);
  const change: AddressChange = {
    host: readAddress(instance.endpoints[0] ?? '').host,
    changesEndpoints: !sameEndpoints(endpoints, instance.endpoints),
    rewrite(address) {
      const rewritten = apply(address);
      if (isAmong(address, instance.endpoints) || !isAmong(rewritten, endpoints)) return rewritten;
      // A rule that gives every address one port was written for the endpoint. That port does not serve this address.
      const { scheme, host, rest } = readAddress(rewritten);
      const { port } = readAddress(address);
      return `${scheme}${bracketed(host)}${port === '' ? '' : `:${port}`}${rest}`;
    },
  };
  const properties = rewriteMetadata(instance.properties, change);
  return { ...instance, endpoints, properties };
}

function isAmong(address: string, endpoints: readonly string[]): boolean {
  const { authority } = readAddress(address);
  return endpoints.some((endpoint) => readAddress(endpoint).authority === authority);
}

/** A cache: rules are immutable, and needed for every instance. */
const cached = new WeakMap<EndpointRewrite, Rewrite>();

function compiled(rewrite: EndpointRewrite): Rewrite {
  let found = cached.get(rewrite);
  if (found === undefined) cached.set(rewrite, (found = compile(rewrite)));
  return found;
}

function compile({ from, to, ports = {} }: EndpointRewrite): Rewrite {
  const withPort = (text: string, defaultPort = ''): string => {
    const { host, port: named, authority, rest } = readAddress(text);
    const port = named === '' ? defaultPort : named;
    const mapped = Object.hasOwn(ports, port) ? String(ports[port]) : port;
    const bare = isIPv6(host) ? bracketed(host) : named === '' ? authority : host;
    return `${bare}${mapped === '' ? '' : `:${mapped}`}${rest}`;
  };
  if (isNetworkText(from)) {
    const isIn = inNetworks([from]);
    return ({ host, port, rest }) =>
      isIn(host) ? withPort(translateHost(to, host), port) + rest : undefined;
  }
  if (from.includes('*')) {
    const fit = compilePattern(from);
    const hasPort = /:[\d*?]+$/.test(from);
    return ({ host, authority, port, rest }) => {
      const stars = fit(hasPort ? authority : host);
      if (stars === undefined) return undefined;
      const filled = to.replace(/\{(\d)\}/g, (_, star: string) => stars[Number(star) - 1] ?? '');
      return withPort(filled, port) + rest;
    };
  }
  const hasPorts = Object.keys(ports).length > 0;
  return ({ authority, rest }) => {
    const full = authority + rest;
    if (!full.startsWith(from)) return undefined;
    const rewritten = to + full.slice(from.length);
    return hasPorts ? withPort(rewritten) : rewritten;
  };
}

/** Returns the new host: `to` itself or, if `to` is a network, the same machine in that network (1:1 NAT). */
function translateHost(to: string, host: string): string {
  const network = isNetworkText(to) ? readNetwork(to) : undefined;
  if (network?.family !== 'ipv4') return to;
  const { first, size } = ipv4Range(network);
  const address = first + (ipv4Number(host) % size);
  return [24, 16, 8, 0].map((shift) => Math.floor(address / 2 ** shift) % 256).join('.');
}
