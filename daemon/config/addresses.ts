// Addresses as the configuration has them.

import { isWildcard as isWildcardAddress, readAddress } from '../support/address.ts';
import type { HostPort } from './values.ts';

/** The gossip port of addresses without a port. */
const defaultGossipPort = 30_190;

/** Reads `host`, `host:port` or `[ipv6]:port`. */
export function splitAddress(address: string): HostPort {
  const { host, port } = readAddress(address);
  return { host, port: port === '' ? defaultGossipPort : Number(port) };
}

export function isWildcard(host: string): boolean {
  return host === '' || isWildcardAddress(host);
}
