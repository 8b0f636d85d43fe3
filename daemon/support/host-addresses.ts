// The addresses at which other machines may reach this one, the best first. Gossip advertises the first, and an
// invitation lists the first few.

import { BlockList, isIP, isIPv4 } from 'node:net';
import { networkInterfaces, type NetworkInterfaceInfo } from 'node:os';
import { isPrivateIPv4 } from '../../proto/system/private-address.ts';
import { isLoopback, isWildcard, readAddress } from './address.ts';
import { defaultRoute } from './default-route.ts';

export interface HostAddress {
  readonly address: string;
  /** Whether only the containers and virtual machines of this machine are expected to reach it. */
  readonly isHostOnly: boolean;
}

type Adapters = ReturnType<typeof networkInterfaces>;

const hostOnlyNames = [
  // Linux
  /^(docker|br-|veth|virbr|cni|flannel|cali|cilium|kube-|podman|lxc|lxdbr|incusbr|vmnet|vboxnet)/,
  // macOS
  /^(bridge\d{3}|vmenet|vnic)/,
  // Windows. In every language, the adapters of a mobile hotspot end in an asterisk and a number.
  /^vEthernet|VMware|VirtualBox|Loopback|\* ?\d+$/,
];
/** VirtualBox and VMware, whose adapters Windows may call "Ethernet 2". */
const hostOnlyMac = /^(0a:00:27|00:50:56:c0):/i;
/** VPN clients of macOS and Windows. Not the tunnels of Linux: between servers, they are often the intended network. */
const vpnName = /^(utun|ipsec)\d|VPN|^Tailscale|^ZeroTier|Wintun|TAP-Windows/;

/** Returns the addresses without loopback and link-local ones. `peers` are addresses of other machines, if known. */
export async function hostAddresses(peers: readonly string[]): Promise<readonly HostAddress[]> {
  const route = await defaultRoute();
  return rankAddresses(networkInterfaces(), route, peers);
}

/** `route` is the result of `defaultRoute`. */
export function rankAddresses(
  adapters: Adapters,
  route: string | undefined,
  peers: readonly string[],
): readonly HostAddress[] {
  const ranked = Object.entries(adapters).flatMap(([name, addresses = []]) => {
    // Outweighs the name: Hyper-V moves the address of the real adapter to "vEthernet (External)".
    const hasRoute = name === route || addresses.some(({ address }) => address === route);
    return addresses.filter(isRoutable).map((info) => {
      const { address, mac } = info;
      const hasPeer = peers.some((peer) => isInSubnet(readAddress(peer).host, info));
      const looksHostOnly = hostOnlyNames.some((one) => one.test(name)) || hostOnlyMac.test(mac);
      const isHostOnly = looksHostOnly && !hasRoute && !hasPeer;
      const isVpn = vpnName.test(name) && !hasRoute;
      // Private before the default route, as in memberlist: on a server, that route often leads to the internet.
      const merits = [
        hasPeer,
        !isHostOnly,
        isIPv4(address),
        !isVpn,
        isPrivateIPv4(address),
        hasRoute,
      ];
      const score = merits.reduce((sum, merit) => 2 * sum + Number(merit), 0);
      return { address, isHostOnly, score };
    });
  });
  return ranked
    .sort((a, b) => b.score - a.score)
    .map(({ address, isHostOnly }) => ({ address, isHostOnly }));
}

function isRoutable({ internal, address }: NetworkInterfaceInfo): boolean {
  return !internal && !/^(fe80:|169\.254\.)/i.test(address);
}

function isInSubnet(host: string, { address, cidr }: NetworkInterfaceInfo): boolean {
  if (cidr === null || isIP(host) !== isIP(address)) return false;
  const family = familyOf(address);
  const subnet = new BlockList();
  subnet.addSubnet(address, Number(cidr.split('/')[1]), family);
  return subnet.check(host, family);
}

/** Whether this machine can bind to the address. Names are not resolved, and always pass. */
export function isOwnAddress(host: string, adapters = networkInterfaces()): boolean {
  if (isWildcard(host) || isLoopback(host) || isIP(host) === 0) return true;
  // IPv6 addresses can be written in many ways, and may name their interface (%eth0).
  const own = new BlockList();
  for (const { address } of Object.values(adapters).flatMap((list = []) => list)) {
    if (isIP(address) === isIP(host)) own.addAddress(address, familyOf(address));
  }
  return own.check(host.replace(/%.*/, ''), familyOf(host));
}

/** Whether a port that is bound to `bound` takes connections to an address of this machine. A name always passes. */
export function listensAt(bound: string, ip: string): boolean {
  if (bound === '0.0.0.0') return isIP(ip) !== 6;
  if (isWildcard(bound) || isIP(bound) === 0) return true;
  const own = new BlockList();
  own.addAddress(bound.replace(/%.*/, ''), familyOf(bound));
  return own.check(ip.replace(/%.*/, ''), familyOf(ip));
}

/** Whether a host is in the subnet of one of this machine's adapters. */
export function isInOwnSubnet(host: string): boolean {
  return Object.values(networkInterfaces()).some((list = []) =>
    list.some((one) => isInSubnet(host, one)),
  );
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIPv4(address) ? 'ipv4' : 'ipv6';
}
