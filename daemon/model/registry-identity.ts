// Tells registries apart by their addresses.

import { hash } from 'node:crypto';
import { isLoopback } from '../support/address.ts';

/**
 * Returns a short identity of the registry that a syncer uses: equal for the replicas of one site, different for
 * two sites. A loopback address is another registry on every machine, so it counts as the address of the machine that
 * uses it. The Go syncer only hashed the text, and took two sites with the default address for one site.
 */
export function registryIdentity(addresses: readonly string[], ownHost: string): string {
  const places = addresses.map((address) => {
    const url = new URL(address);
    const host = isLoopback(url.hostname) ? ownHost : url.hostname.toLowerCase();
    return `${url.protocol}//${host}:${url.port}${url.pathname.replace(/\/+$/, '')}`;
  });
  return hash('sha1', places.sort().join(','), 'hex').slice(0, 12);
}
