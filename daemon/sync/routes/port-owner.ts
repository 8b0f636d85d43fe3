// To whom a port belongs. Consumers cache addresses, so an endpoint keeps its owner when its site is renamed or moves.

import { hash } from 'node:crypto';
import type { Move } from '../../model/move.ts';
import type { PeerRegistry } from '../peers/peer-registry.ts';
import type { OwnedPort } from '../rules/routed-copy.ts';
import type { PortTable } from './port-table.ts';

export interface KnownSites {
  readonly peers: Pick<PeerRegistry, 'all' | 'knownNames' | 'firstNameOf' | 'predecessorsOf'>;
  readonly moves: { readonly active: readonly Move[] };
}

export interface Endpoint {
  readonly site: string;
  /** `serviceKeyText`, as it is exported. */
  readonly service: string;
  readonly address: string;
}

export function ownerOf({ site, service, address }: Endpoint): string {
  return hash('sha256', `${site}\n${service}\n${address}`, 'hex').slice(0, 20);
}

/** Returns the name under which a site gets new ports. */
export function oldestName({ peers }: KnownSites, site: string): string {
  return peers.predecessorsOf(site).at(-1) ?? peers.firstNameOf(site);
}

/** Returns the owner of the port that an endpoint has under any name. `stamped` are the ports of its copy. */
export function existingOwner(
  { peers, moves }: KnownSites,
  table: PortTable | undefined,
  endpoint: Endpoint,
  stamped: readonly OwnedPort[],
): string | undefined {
  const { site, address } = endpoint;
  // Registries of different kinds have different schemes for HTTP.
  const addresses = new Set([
    address,
    ...['http:', 'rest:'].map((scheme) => address.replace(/^(?:http|rest):/, scheme)),
  ]);
  function* ownersAt(sites: Iterable<string>): Generator<string> {
    for (const each of sites) {
      for (const name of [peers.firstNameOf(each), ...peers.predecessorsOf(each)]) {
        for (const spelling of addresses)
          yield ownerOf({ ...endpoint, site: name, address: spelling });
      }
    }
  }
  const partners = moves.active.flatMap(({ from, to }) =>
    from === site ? to : to === site ? from : [],
  );
  // The move in which a copy has got its port may be over, or not known yet after a start.
  const known = stamped.length === 0 ? [] : [site, ...partners, ...peers.knownNames];
  const moved =
    partners.length + peers.predecessorsOf(site).length === 0 ? [] : [site, ...partners];
  for (const one of ownersAt(known)) if (stamped.some(({ owner }) => owner === one)) return one;
  for (const one of ownersAt(moved)) if (table?.isServed(one) === true) return one;
  return undefined;
}
