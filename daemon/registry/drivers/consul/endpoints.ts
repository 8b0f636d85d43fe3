// Converts addresses. Consul has one host and one port, the common model a list of endpoints with
// schemes.

import { bracketed } from '../../../support/address.ts';
import { dialOf, endpointAt, portlessScheme } from '../../codec/endpoints.ts';
import { contentKeys } from './metadata.ts';
import type { ConsulInstance } from './wire.ts';

/** The address that Consul's consumers use. */
export interface Address {
  readonly address: string;
  readonly port: number;
  readonly secure: boolean;
}

/** For an instance without an address to call. */
export const noAddress: Address = { address: '', port: 0, secure: false };
/** Spring Cloud Consul marked TLS with this tag before 3.0, which uses metadata. */
const secureTag = 'secure=true';

/** Returns the address of an instance as Consul's consumers read it. */
export function addressIn(
  instance: Pick<ConsulInstance, 'address' | 'nodeAddress' | 'port' | 'tags' | 'meta'>,
): Address {
  const { address, nodeAddress, port, tags, meta } = instance;
  const tagged = meta[contentKeys.model] === undefined && tags.includes(secureTag);
  return {
    address: address === '' ? nodeAddress : address,
    port,
    secure: (meta[contentKeys.secure] ?? String(tagged)).toLowerCase() === 'true',
  };
}

/** Returns an empty list without an address or a valid port. */
export function endpointsOf({ address, port, secure }: Address): readonly string[] {
  if (address === '' || port < 1 || port > 65_535) return [];
  return [endpointAt({ host: address, port, secure })];
}

/** Returns the endpoints of an application's own instance. Without a port, DNS still answers with its address. */
export function nativeEndpointsOf(at: Address): readonly string[] {
  return at.port === 0 && at.address !== ''
    ? [portlessScheme + bracketed(at.address)]
    : endpointsOf(at);
}

/** Returns `undefined` if none of the endpoints can be called. */
export function addressOf(endpoints: readonly string[]): Address | undefined {
  const dial = dialOf(endpoints);
  return dial && { address: dial.host, port: dial.port, secure: dial.secure };
}
