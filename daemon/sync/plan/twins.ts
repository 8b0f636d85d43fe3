// Recognises an application that has registered at two registries. Its two instances are called twins. Pure.

import { isIPv6, SocketAddress } from 'node:net';
import type { Provider } from '../../model/move.ts';
import type { Instance } from '../../model/service.ts';
import { bracketed, isLoopback, plainAddress, readAddress } from '../../support/address.ts';

/** The property in which the driver of Eureka keeps `ipAddr`, followed by the ports. */
const eurekaAddressKey = 'eureka-address';

/**
 * Returns the addresses of an instance. The scheme is left out, because each kind of registry has its own. `rewritten`
 * are its endpoints after the rules of this site.
 */
export function providerOf(instance: Instance, rewritten: readonly string[] = []): Provider {
  const { endpoints, hostName, properties, status } = instance;
  const dials = endpoints.map(dialOf).filter(({ host }) => host !== '');
  const [ip = ''] = properties[eurekaAddressKey]?.split(' ') ?? [];
  // Every machine has the loopback addresses, so they only name an instance that listens on one.
  const isLocal = dials.some(({ host }) => isLoopback(host));
  const names = [hostName, ip].filter((name) => name !== '' && (isLocal || !isLoopback(name)));
  const addresses = new Set(dials.map(addressText));
  const aliases = new Set([
    ...dials.flatMap(({ port }) => names.map((host) => addressText({ host, port }))),
    ...rewritten.map((endpoint) => addressText(dialOf(endpoint))),
  ]);
  return {
    addresses: [...addresses],
    aliases: [...aliases].filter((alias) => !addresses.has(alias)),
    isUp: status === 'UP',
    isDown: status === 'DOWN',
    application: properties.application ?? '',
  };
}

/** One registry has a URL that leaves out the usual port, and the other one a field for it. */
function dialOf(endpoint: string): { readonly host: string; readonly port: string } {
  const { scheme, host, port, rest } = readAddress(endpoint);
  if (port !== '' || !/^(?:https?|rest):/i.test(scheme)) return { host, port };
  return { host, port: /^https/i.test(scheme) || rest.includes('sslEnabled=true') ? '443' : '80' };
}

export function addressText({
  host,
  port,
}: {
  readonly host: string;
  readonly port: string;
}): string {
  // Java writes all zeros of an IPv6 address, and its zone.
  const name = isIPv6(host)
    ? new SocketAddress({ address: host.replace(/%.*/, ''), family: 'ipv6' }).address
    : host.toLowerCase().replace(/\.$/, '');
  const plain = name === 'localhost' ? '127.0.0.1' : bracketed(plainAddress(name));
  return port === '' ? plain : `${plain}:${port}`;
}

/**
 * Returns the twins in `others` of each of `some` that has any. An address of one must be an address or an alias of the
 * other. Two equal aliases prove nothing: containers on different machines have the same name or address.
 */
export function matchTwins<One extends Provider, Other extends Provider>(
  some: readonly One[],
  others: readonly Other[],
): ReadonlyMap<One, readonly Other[]> {
  const [ownAliases, otherAliases] = [uniqueAliases(some), uniqueAliases(others)];
  const byAddress = new Map<string, Other[]>();
  for (const other of others) {
    for (const address of other.addresses) {
      const there = byAddress.get(address);
      if (there === undefined) byAddress.set(address, [other]);
      else there.push(other);
    }
  }
  const twins = new Map<One, readonly Other[]>();
  for (const one of some) {
    const names = [...one.addresses, ...one.aliases.filter((alias) => ownAliases.has(alias))];
    const found = [
      ...names.flatMap((name) => byAddress.get(name) ?? []),
      ...one.addresses.flatMap((address) => otherAliases.get(address) ?? []),
    ];
    if (found.length > 0) twins.set(one, found);
  }
  return twins;
}

/** Returns the aliases that name just one of the providers. */
function uniqueAliases<One extends Provider>(providers: readonly One[]): ReadonlyMap<string, One> {
  const owners = new Map<string, One>();
  const shared = new Set(providers.flatMap(({ addresses }) => addresses));
  for (const provider of providers) {
    for (const alias of provider.aliases) {
      if (owners.has(alias)) shared.add(alias);
      owners.set(alias, provider);
    }
  }
  for (const alias of shared) owners.delete(alias);
  return owners;
}
