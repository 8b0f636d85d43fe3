// Networks as people write them (`10.0.0.0/8`), and whether an address is in one.

import { BlockList, isIP, isIPv4, isIPv6 } from 'node:net';

export interface Network {
  readonly family: 'ipv4' | 'ipv6';
  readonly net: string;
  readonly prefix: number;
}

/** Reads `10.0.0.0/8` or one address; `undefined` if it is neither. */
export function readNetwork(text: string): Network | undefined {
  const [net = '', length, ...rest] = text.split('/');
  const kind = isIP(net);
  if (kind === 0 || net.includes('%') || rest.length > 0) return undefined;
  const bits = kind === 6 ? 128 : 32;
  if (length !== undefined && !/^\d{1,3}$/.test(length)) return undefined;
  const prefix = length === undefined ? bits : Number(length);
  return prefix > bits ? undefined : { family: kind === 6 ? 'ipv6' : 'ipv4', net, prefix };
}

/** Many rules ask about the same host in a row. */
let last: { readonly host: string; readonly number?: number | undefined } = { host: '' };

/** Returns the test for a list of networks, which ignores invalid ones. */
export function inNetworks(networks: readonly string[]): (host: string) => boolean {
  // `BlockList` takes microseconds for each address, and confuses IPv4 addresses with mapped IPv6 ones.
  const ipv4: ReturnType<typeof ipv4Range>[] = [];
  const ipv6 = new BlockList();
  for (const network of networks.flatMap((text) => readNetwork(text) ?? [])) {
    if (network.family === 'ipv6') ipv6.addSubnet(network.net, network.prefix, 'ipv6');
    else ipv4.push(ipv4Range(network));
  }
  return (host) => {
    if (host !== last.host) last = { host, number: isIPv4(host) ? ipv4Number(host) : undefined };
    const { number } = last;
    if (number === undefined)
      return isIPv6(host) && !host.includes('%') && ipv6.check(host, 'ipv6');
    return ipv4.some(({ first, size }) => number >= first && number < first + size);
  };
}

export function ipv4Range({ net, prefix }: Network): { first: number; size: number } {
  const size = 2 ** (32 - prefix);
  return { first: Math.floor(ipv4Number(net) / size) * size, size };
}

export function ipv4Number(ipv4: string): number {
  return ipv4.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
}

/** Whether a text is meant as a network, right or wrong: no host or port looks like this. */
export function isNetworkText(text: string): boolean {
  return /^[\da-f.:]+\/\d+$/i.test(text);
}

/** Each site may have its own, and a machine inside can reach the rest of it. */
const privateNetworks = [
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  'fc00::/7',
].map((network) => ({ network, has: inNetworks([network]) }));

/** Returns the private network that a host is in, if any. */
export function privateNetworkOf(host: string): string | undefined {
  return privateNetworks.find(({ has }) => has(host))?.network;
}

const isOnLink = inNetworks(['127.0.0.0/8', '::1', '169.254.0.0/16', 'fe80::/10']);

/** Whether a connection from this address cannot have come over the internet. */
export function isPrivateAddress(address: string): boolean {
  const [host = ''] = address.split('%');
  return isOnLink(host) || privateNetworkOf(host) !== undefined;
}

/**
 * Addresses that no peer may make us connect to: loopback, unspecified, link-local, multicast and reserved ones, those
 * that embed an IPv4 address, and the metadata services of clouds, which hand out secrets.
 */
export const isForbiddenAddress = inNetworks([
  '0.0.0.0/8',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '192.0.0.0/24',
  '224.0.0.0/3',
  '100.100.100.200/32',
  '100.96.0.96/32',
  '168.63.129.16/32',
  '::/8',
  '64:ff9b::/16',
  '2001::/32',
  '2002::/16',
  'fe80::/10',
  'ff00::/8',
  'fd00:42::/32',
  'fd00:ec2::/32',
  'fd20:ce::/32',
]);
