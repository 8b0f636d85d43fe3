// The ports of an instance that can be called through the pool. Both sites work them out from the instance. Pure.

import type { Instance } from '../../model/service.ts';
import { endpointPartsOf } from '../../registry/codec/endpoints.ts';
import { hostPort } from '../../support/address.ts';

export interface CallableEndpoint {
  /** For `callTarget`: the position among the endpoints, or the metadata key. */
  readonly endpoint: number | string;
  readonly host: string;
  readonly port: number;
  /** `scheme://host:port`. A port in metadata has that of the endpoint which it repeats, or else the scheme `tcp`. */
  readonly address: string;
}

const portKeys = ['management.port', 'gRPC_port', 'gRPC.port'];

/** Returns the TCP endpoints that have a host and a port, followed by the ports in metadata. */
export function callableEndpoints({
  endpoints,
  properties,
}: Pick<Instance, 'endpoints' | 'properties'>): readonly CallableEndpoint[] {
  const found: CallableEndpoint[] = [];
  for (const [endpoint, text] of endpoints.entries()) {
    const parts = endpointPartsOf(text);
    if (parts === undefined || /^(?:udp|sctp|quic)$/.test(parts.scheme)) continue;
    const { scheme, host, port } = parts;
    found.push({ endpoint, host, port, address: `${scheme}://${hostPort(host, port)}` });
  }
  const host = found[0]?.host;
  if (host === undefined) return found;
  for (const endpoint of portKeys) {
    const text = properties[endpoint] ?? '';
    const port = Number(text);
    if (!/^[1-9]\d*$/.test(text) || port > 65_535) continue;
    const same = found.find((each) => each.host === host && each.port === port);
    found.push({ endpoint, host, port, address: same?.address ?? `tcp://${hostPort(host, port)}` });
  }
  return found;
}
