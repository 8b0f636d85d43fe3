// Converts addresses. In Nacos, an instance has one host and one port. In the common model, it has
// a list of endpoints with schemes.

import { bracketed } from '../../../support/address.ts';
import { hash52 } from '../../../support/hash.ts';
import type { StringMap } from '../../../model/service.ts';
import { announcedEndpoints } from '../../codec/announced-protocol.ts';
import { interfaceIn } from '../../codec/dubbo/metadata.ts';
import { dialOf as firstDial, endpointAt } from '../../codec/endpoints.ts';
import { secureKey } from './metadata-keys.ts';
import type { Address } from './wire.ts';

/** The metadata key for the protocol, which Dubbo sets. */
const protocolKey = 'protocol';
/**
 * The metadata key for all endpoints of an application with java-chassis, separated by commas.
 * Nacos' own address is that of any one of them, which may speak highway.
 */
const chassisKey = 'scb-endpoint';

/** Returns the endpoints for the address of an instance, in the format of ServiceComb. */
export function endpointsOf({ ip, port }: Address, metadata: StringMap): readonly string[] {
  if (isParkingAddress({ ip, port }) || ip === '' || port === 0) return [];
  const chassis = metadata[chassisKey] ?? '';
  if (chassis !== '') return chassis.split(',');
  const secure = metadata[secureKey]?.toLowerCase() === 'true';
  const endpoint = endpointAt({ host: ip, port, secure });
  const protocol = metadata[protocolKey] ?? '';
  // Dubbo can be extended by any protocol, and its `http` is not that of other frameworks.
  const isLiteral =
    /^[a-z][a-z0-9+.-]{0,31}$/.test(protocol) &&
    (interfaceIn(metadata) !== undefined || !/^(http|grpc)s?$/.test(protocol));
  return isLiteral
    ? [endpoint.replace(/^rest/, protocol)]
    : announcedEndpoints({ endpoints: [endpoint], properties: metadata });
}

/**
 * Returns the address where consumers in Nacos find an instance with these endpoints, and whether
 * it uses TLS. Returns `undefined` if there is no address that Nacos accepts.
 */
export function dialOf(
  endpoints: readonly string[],
): (Address & { readonly secure: boolean }) | undefined {
  const { host = '', port = 0, secure = false } = firstDial(endpoints) ?? {};
  if (!/^[\w.:-]+$/.test(host)) return undefined;
  // Spring Cloud Alibaba writes IPv6 addresses so, and expects them so in URLs.
  return { ip: bracketed(host), port, secure };
}

/**
 * Returns an address in 0.0.0.0/8 that nobody calls, derived from the id. It is used for a copy
 * that has no address, or whose address is taken.
 */
export function parkingAddress(instanceId: string): Address {
  const number = hash52(instanceId);
  const byte = (shift: number): number => Math.floor(number / 2 ** shift) % 256;
  return {
    ip: `0.${byte(0)}.${byte(8)}.${byte(16)}`,
    port: 1 + (Math.floor(number / 2 ** 24) % 65_000),
  };
}

/** Returns whether `parkingAddress` created the address. */
export function isParkingAddress({ ip }: Address): boolean {
  return /^0\.\d+\.\d+\.\d+$/.test(ip);
}

export function sameAddress(left: Address, right: Address): boolean {
  return left.ip === right.ip && left.port === right.port;
}
