// Where the other sites are, as far as that matters for the addresses of their instances. After a restart, gossip does not
// list a site that is away, so its stored addresses stand in.

import { isIP } from 'node:net';
import { isLoopback, readAddress } from '../../support/address.ts';
import { isOwnAddress } from '../../support/host-addresses.ts';
import type { SiteAddresses } from './addresses.ts';
import type { Directory } from './directory.ts';

export function sitePlaces(
  directory: Pick<Directory, 'hostsOf' | 'syncers' | 'onEvent'>,
  stored: SiteAddresses,
) {
  const storedOf = (site: string) =>
    (stored.get(site) ?? []).map(({ rpc, dialsOut }) => ({
      host: readAddress(rpc).host,
      dialsOut,
    }));
  const findPlace = (site: string) => {
    const present = directory.syncers().filter(({ info }) => info.cluster === site);
    const isEdge =
      present.length > 0
        ? present.some(({ info }) => info.dialsOut === true)
        : storedOf(site).some(({ dialsOut }) => dialsOut === 'there');
    // Two edges may well have the same private address.
    const hosts = hostsOf(site);
    if (hosts.length > 0 && hosts.every(isThisMachine)) return 'this-machine';
    return isEdge ? 'edge' : undefined;
  };
  const hostsOf = (site: string): readonly string[] => {
    const hosts = directory.hostsOf(site);
    if (hosts.length > 0) return hosts;
    return storedOf(site).flatMap(({ host, dialsOut }) => (dialsOut === undefined ? host : []));
  };
  const places = new Map<string, ReturnType<typeof findPlace>>();
  directory.onEvent(() => places.clear());
  return {
    /** Returns the hosts of a site's syncers that certainly lead to that site. */
    hostsOf,
    placeOf: (site: string) => {
      if (!places.has(site)) places.set(site, findPlace(site));
      return places.get(site);
    },
  };
}

function isThisMachine(host: string): boolean {
  return isLoopback(host) || (isIP(host) !== 0 && isOwnAddress(host));
}
