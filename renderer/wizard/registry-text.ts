// Writes the addresses that the field of a registry tries and offers.

import { parseRegistryAddress } from '../../proto/text/registry-address.ts';

/** Returns one server with what a probe needs to know: the kind of a ZooKeeper, or the login. */
export function probeAddress(
  address: string,
  kind: string | undefined,
  account: string,
  password: string,
): string {
  if (kind === 'zookeeper') return address.replace(/^http:/, 'zookeeper:');
  if (account.trim() === '' || password === '') return address;
  const login = [account.trim(), password].map(encodeURIComponent).join(':');
  return address.replace(/^(?:\w+:\/\/)?/, (scheme) => `${scheme}${login}@`);
}

/** Returns the text with one server replaced. It keeps its parameters; a login is in its fields already. */
export function withAddress(typed: string, address: string, instead: string): string {
  const { addresses, query } = parseRegistryAddress(typed);
  const servers = addresses.map((one) => (one === address ? instead : one)).join(', ');
  return query === '' ? servers : `${servers}?${query}`;
}
