// Converts tagged addresses. Kratos registers one URL for each protocol, with the scheme as its tag, and any one of them
// as the main address. Its consumers only read the URLs.

import { isIP } from 'node:net';
import type { StringMap } from '../../../model/service.ts';
import { stampKeys } from '../../../model/stamp.ts';
import { endpointAt, endpointPartsOf } from '../../codec/endpoints.ts';
import {
  readTaggedAddresses,
  taggedAddressesKey,
  type TaggedAddresses,
} from '../../codec/tagged-addresses.ts';
import type { Address } from './endpoints.ts';
import type { ConsulInstance } from './wire.ts';

/** The tag of the URL that is the main address, if the endpoints are made from the URLs. */
const mainTagKey = 'consul-main-address';

type Tagged = Pick<ConsulInstance, 'tagged' | 'address' | 'port'>;

/** Returns the URLs as endpoints, HTTP first. `undefined` unless they say where HTTP is, and what the main address is. */
export function taggedEndpoints({ tagged, address, port }: Tagged) {
  if (tagged === undefined) return undefined;
  const urls = Object.entries(tagged).flatMap(([tag, { Address: url }]) => {
    const parts = endpointPartsOf(url);
    return parts?.scheme === tag ? [{ ...parts, url }] : [];
  });
  const main = urls.find((each) => each.host === address && each.port === port);
  const http = urls.filter(({ overHttp }) => overHttp);
  if (main === undefined || http.length === 0) return undefined;
  const endpoints = [
    ...http.map((each) =>
      endpointAt({ ...each, secure: each.secure || each.url.includes('isSecure=true') }),
    ),
    ...urls.filter(({ overHttp }) => !overHttp).map(({ url }) => url),
  ];
  return { endpoints, mainTag: main.scheme };
}

export function taggedProperties(native: Tagged): StringMap {
  if (native.tagged === undefined) return {};
  const mainTag = taggedEndpoints(native)?.mainTag;
  return {
    [taggedAddressesKey]: JSON.stringify(native.tagged),
    ...(mainTag !== undefined && { [mainTagKey]: mainTag }),
  };
}

/** Returns the main address of a copy whose endpoints are made from URLs. */
export function mainAddressFrom(properties: StringMap): Address | undefined {
  const tag = properties[mainTagKey];
  if (tag === undefined) return undefined;
  const main = endpointPartsOf(ownTagged(properties)[tag]?.Address ?? '');
  return main && { address: main.host, port: main.port, secure: properties.secure === 'true' };
}

/** Returns the tagged addresses of a copy. One from a Consul also gets those that an agent adds. */
export function taggedFrom(
  properties: StringMap,
  { address, port }: Address,
): TaggedAddresses | undefined {
  const family = isIP(address);
  const main = { Address: address, Port: port };
  // The instance ids of a Consul are `id@node`.
  const isImplied = family !== 0 && properties[stampKeys.originInstance]?.includes('@') === true;
  const all = {
    ...(isImplied && { [`lan_ipv${family}`]: main, [`wan_ipv${family}`]: main }),
    ...ownTagged(properties),
  };
  return Object.keys(all).length === 0 ? undefined : all;
}

/** Returns the tags that the application has chosen, without those for the address families. */
export function ownTags(properties: StringMap): readonly string[] {
  return Object.keys(ownTagged(properties)).filter((tag) => !/^[lw]an_ipv[46]$/.test(tag));
}

function ownTagged(properties: StringMap): TaggedAddresses {
  return readTaggedAddresses(properties[taggedAddressesKey]);
}
