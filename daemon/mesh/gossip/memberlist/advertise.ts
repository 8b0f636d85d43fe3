// The address that we advertise to peers (serf.md §1).

import { isWildcard } from '../../../support/address.ts';
import type { Transport } from '../transport/transport.ts';
import type { MemberlistConfig } from './config.ts';
import { addressBytes } from './node.ts';

/** Returns the configured address, else the bound one. A wildcard falls back to loopback. */
export function advertisedAddress(
  config: MemberlistConfig,
  transport: Transport,
): { readonly addr: Uint8Array; readonly port: number } {
  const { local } = transport;
  if (config.advertise !== undefined) {
    const port = config.advertise.port === 0 ? local.port : config.advertise.port;
    return { addr: addressBytes(config.advertise.host), port };
  }
  if (!isWildcard(local.host)) {
    return { addr: addressBytes(local.host), port: local.port };
  }
  const host = local.host === '::' ? '::1' : '127.0.0.1';
  return { addr: addressBytes(host), port: local.port };
}
