// Whether an endpoint can be reached from elsewhere at all, and whether we may try. Every connection to an endpoint
// that a peer has named must pass this guard.

import { isIP, isIPv6 } from 'node:net';
import type { CallDestination } from '../../model/calls.ts';
import { inNetworks, isForbiddenAddress, privateNetworkOf } from '../../model/network.ts';
import { because, type Reason } from '../../model/reason.ts';
import { endpointPartsOf, mainEndpointOf } from '../../registry/codec/endpoints.ts';
import { readAddress } from '../../support/address.ts';

/** Loopback, unspecified and link-local addresses, which mean a different machine, or none, everywhere. */
const hostLocalIPv4 = /^(?:0|127|169\.254)\./;
/** The same for IPv6. A test against networks is much slower, which every copy of an import would pay. */
const isHostLocalIPv6 = inNetworks([
  '::/127',
  '::ffff:0.0.0.0/104',
  '::ffff:127.0.0.0/104',
  '::ffff:169.254.0.0/112',
  'fe80::/10',
]);

/** Names for the caller's own machine, in the hosts files of Linux and of containers. */
const hostLocalName =
  /^(?:(?:.+\.)?localhost[46]?(?:\.localdomain[46]?)?|ip6-(?:localhost|loopback)|host\.(?:docker|containers)\.internal)\.?$/;

export interface ProbeTarget {
  readonly host: string;
  readonly port: number;
  readonly endpoint: string;
  /** Set if its own site has to connect to it. */
  readonly through?: CallDestination;
}

/** Returns the host of an endpoint, without brackets around an IPv6 address; empty if it has none. */
export function hostOf(endpoint: string): string {
  const { scheme, host } = readAddress(endpoint);
  return scheme === '' ? '' : host;
}

/**
 * Returns the address of an endpoint, or `undefined` if it may not be tried. Host names may mean another machine
 * here.
 */
export function probeTargetOf(endpoint: string): ProbeTarget | undefined {
  const host = hostOf(endpoint);
  const port = Number(readAddress(endpoint).port);
  // A probe is a TCP connection, which says nothing about these.
  if (/^(?:udp|sctp):/i.test(endpoint)) return undefined;
  if (isIP(host) === 0 || host.includes('%') || port < 1 || port > 65_535) return undefined;
  return isForbiddenAddress(host) ? undefined : { host, port, endpoint };
}

/** Whether this host means a different machine, or none, everywhere. */
export function isLocalHost(host: string): boolean {
  const [bare = ''] = host.toLowerCase().split('%', 1);
  const family = isIP(bare);
  if (family !== 0) return family === 4 ? hostLocalIPv4.test(bare) : isHostLocalIPv6(bare);
  return hostLocalName.test(bare);
}

/**
 * Whether we may connect to `host`, which a site exports. `policy` is the setting `reach.try`: `off`, networks, or
 * `near` for the networks of the site's own syncers, whose addresses are `syncers`. `near` is the default, so that
 * no peer can make us probe other networks.
 */
export function mayProbe(
  host: string,
  policy: readonly string[],
  syncers: readonly string[],
): boolean {
  if (isIP(host) === 0 || host.includes('%') || isForbiddenAddress(host)) return false;
  if (policy.includes('off')) return false;
  const isNear = policy.includes('near') && syncers.some((syncer) => areNear(host, syncer));
  return isNear || inNetworks(policy)(host);
}

/** Whether both are in the same private network, or in the same small part of the public one. */
function areNear(host: string, syncer: string): boolean {
  if (isIP(host) !== isIP(syncer) || syncer.includes('%')) return false;
  const own = privateNetworkOf(host);
  if (own !== undefined) return own === privateNetworkOf(syncer);
  return inNetworks([`${syncer}/${isIPv6(syncer) ? 48 : 16}`])(host);
}

/** Returns the endpoints with the protocol that most callers use. One with another protocol does not stand in for them. */
export function calledEndpoints(endpoints: readonly string[]): readonly string[] {
  if (endpoints.length < 2) return endpoints;
  const main = mainEndpointOf(endpoints);
  return endpoints.filter((each) => !main || endpointPartsOf(each)?.scheme === main.scheme);
}

/** Returns why callers elsewhere cannot reach an instance with these endpoints, if that is clear without trying. */
export function hostLocalReason(all: readonly string[]): Reason | undefined {
  const endpoints = calledEndpoints(all);
  const [first] = endpoints;
  if (first === undefined || !endpoints.every((each) => isLocalHost(hostOf(each))))
    return undefined;
  return because('reach-nobody', { host: hostOf(first) });
}
