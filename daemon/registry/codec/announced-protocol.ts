// Most registries have no field for the protocol, so frameworks announce it in metadata. Pure.

import type { Instance, StringMap } from '../../model/service.ts';
import { dubboProtocolsOf } from './dubbo/metadata.ts';
import { endpointAt, endpointPartsOf } from './endpoints.ts';
import { readTaggedAddresses, taggedAddressesKey } from './tagged-addresses.ts';

/** Dubbo and go-micro write the first, and Kratos the second. Applications use them for other things, too. */
export const protocolKeys = ['protocol', 'kind', 'scheme'] as const;
const knownProtocol = /^(https?|grpcs?|dubbo|tri|thrift|highway|mucp)$/;

/** Returns the protocol that the metadata names for a port, as a scheme in lower case. */
function announcedProtocol(metadata: StringMap, port: number): string | undefined {
  const ofPort = dubboProtocolsOf(metadata).get(port) ?? schemeInUrls(metadata, port);
  if (ofPort !== undefined) return ofPort;
  // The starters for gRPC name a second port, and register that of HTTP.
  const grpcPort = Number(metadata.gRPC_port ?? metadata['gRPC.port'] ?? port);
  for (const key of protocolKeys) {
    const value = metadata[key]?.toLowerCase();
    if (value === undefined || !knownProtocol.test(value)) continue;
    if (grpcPort === port || !value.startsWith('grpc')) return value;
  }
  return undefined;
}

/** Kratos registers whole URLs: at a Consul as tagged addresses, and at a Eureka under `Endpoints`. */
function schemeInUrls(metadata: StringMap, port: number): string | undefined {
  const { Endpoints: own, [taggedAddressesKey]: tagged } = metadata;
  if (own === undefined && tagged?.includes('://') !== true) return undefined;
  const urls = [own ?? '', ...Object.values(readTaggedAddresses(tagged)).map((one) => one.Address)];
  return urls.map(endpointPartsOf).find((parts) => parts?.port === port)?.scheme;
}

/** Returns the endpoints with the announced protocol, if HTTP was only assumed for the single port of an instance. */
export function announcedEndpoints({
  endpoints,
  properties,
}: Pick<Instance, 'endpoints' | 'properties'>): readonly string[] {
  const parts = endpoints.length === 1 ? endpointPartsOf(endpoints[0] ?? '') : undefined;
  const protocol = parts?.scheme === 'rest' ? announcedProtocol(properties, parts.port) : undefined;
  if (parts === undefined || protocol === undefined) return endpoints;
  const plain = withoutTls(protocol);
  const endpoint = endpointAt({ ...parts, secure: parts.secure || plain !== protocol });
  return [plain === 'http' ? endpoint : endpoint.replace(/^rest/, plain)];
}

/** Whether the metadata tells consumers that an instance speaks this protocol, at whichever port. */
export function announces(metadata: StringMap, scheme: string, port: number): boolean {
  return (
    metadata.protocol === scheme ||
    withoutTls(announcedProtocol(metadata, port) ?? '') === scheme ||
    [...dubboProtocolsOf(metadata).values()].includes(scheme)
  );
}

export function withoutTls(scheme: string): string {
  return scheme === 'https' || scheme === 'grpcs' ? scheme.slice(0, -1) : scheme;
}
