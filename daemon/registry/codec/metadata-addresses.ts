// Frameworks repeat hosts and ports in metadata, where consumers read them. These must follow a rule that changes the
// endpoints. Pure.

import type { StringMap } from '../../model/service.ts';
import { hostPort, readAddress } from '../../support/address.ts';
import { announcedPorts, dubboRewrittenPortsKey } from './dubbo/metadata.ts';
import { isLanTag, readTaggedAddresses, taggedAddressesKey } from './tagged-addresses.ts';

/** What rules do to the addresses of one instance. */
export interface AddressChange {
  /** That of the first endpoint, before the change. */
  readonly host: string;
  /** Takes `host:port`, or a URL. */
  readonly rewrite: (address: string) => string;
  readonly changesEndpoints: boolean;
}

type Rewriter = (value: string, change: AddressChange) => string;

const asUrl: Rewriter = (url, { rewrite }) => rewrite(url);
const asPort: Rewriter = (port, { host, rewrite }) =>
  /^[1-9]\d*$/.test(port) ? readAddress(rewrite(hostPort(host, Number(port)))).port : port;
const asUrlList: Rewriter = (list, { rewrite }) => list.split(',').map(rewrite).join(',');

const asTaggedAddresses: Rewriter = (text, { rewrite, changesEndpoints }) => {
  const tagged = Object.entries(readTaggedAddresses(text));
  if (tagged.length === 0) return text;
  const rewritten = tagged.flatMap(([tag, { Address, Port }]) => {
    const isUrl = Address.includes('://');
    const before = isUrl ? Address : hostPort(Address, Port);
    const after = rewrite(before);
    // It would lead callers past the rule.
    if (after === before && changesEndpoints && isLanTag(tag)) return [];
    const { host, port } = readAddress(after);
    return [[tag, { Address: isUrl ? after : host, Port: Number(port) || Port }]];
  });
  return JSON.stringify(Object.fromEntries(rewritten));
};

const rewriters = Object.entries({
  // Spring Boot Admin, and the two starters for gRPC.
  'management.port': asPort,
  gRPC_port: asPort,
  'gRPC.port': asPort,
  // java-chassis at a Nacos.
  'scb-endpoint': asUrlList,
  'eureka-home-page': asUrl,
  'eureka-status-page': asUrl,
  'eureka-health-check': asUrl,
  'eureka-secure-health-check': asUrl,
  [taggedAddressesKey]: asTaggedAddresses,
});

/** Returns the same object if it has no address that changes. */
export function rewriteMetadata(properties: StringMap, change: AddressChange): StringMap {
  const changed: Record<string, string> = {};
  for (const [key, rewriter] of rewriters) {
    const before = properties[key];
    const after = before === undefined ? undefined : rewriter(before, change);
    if (after !== undefined && after !== before) changed[key] = after;
  }
  // Dubbo's own keys stay. A consumer that reached the provider's metadata service would learn the old ports from it,
  // and one that does not falls back to the interface level, which works.
  const ports = announcedPorts(properties).filter((port) => asPort(port, change) !== port);
  if (ports.length > 0) changed[dubboRewrittenPortsKey] = ports.join(',');
  return Object.keys(changed).length === 0 ? properties : { ...properties, ...changed };
}
