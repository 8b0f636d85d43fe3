// Which addresses the gateway may dial for other sites. Anybody may be able to register anything, so being exported is not
// enough. Pure.

import { isIP, SocketAddress } from 'node:net';
import { bracketed, plainAddress } from '../support/address.ts';
import { inNetworks, isForbiddenAddress, readNetwork } from './network.ts';

/** Both ends belong to it. */
export interface PortRange {
  readonly from: number;
  readonly to: number;
}

/** Plain JSON. */
export interface DialPolicy {
  /** `calls.serve`. */
  readonly serve: readonly string[];
  /** If set, only these entries of `serve` may list loopback. */
  readonly confirmed?: readonly string[] | undefined;
  /** The addresses of this machine, apart from loopback. */
  readonly ownHosts?: readonly string[];
  /** Never dialled on any address of this machine. */
  readonly ownPorts?: readonly PortRange[];
  /** Never dialled: the registry, etcd and other syncers. Without `host`, on no machine, because its address is unknown. */
  readonly denied?: readonly (PortRange & { readonly host?: string })[];
}

export type DialRefusal = 'not-listed' | 'forbidden';

const isLoopback = inNetworks(['127.0.0.0/8', '::1']);

/** Reads `8080` or `8000-8999`. */
export function readPortRange(text: string): PortRange | undefined {
  const [, first, last = first] = /^(\d{1,5})(?:-(\d{1,5}))?$/.exec(text) ?? [];
  const [from, to] = [Number(first), Number(last)];
  return from >= 1 && from <= to && to <= 65_535 ? { from, to } : undefined;
}

export function hasPort({ from, to }: PortRange, port: number): boolean {
  return port >= from && port <= to;
}

/** Reads an entry of `calls.serve`: `192.168.1.0/24:8000-8999`, `127.0.0.1:8080`, `[fd00::]/64:80` or `[fd00::/64]:80`. */
export function readServeEntry(text: string) {
  const [, inBrackets, rest = '', range = ''] =
    /^(?:\[([^\]]+)\](?=[/:]))?([^:]*):([^:]+)$/.exec(text) ?? [];
  const network = readNetwork((inBrackets ?? '') + rest);
  const ports = readPortRange(range);
  if (network === undefined || ports === undefined) return undefined;
  const { net, prefix, family } = network;
  // Mapped addresses are compared as IPv4, so such an entry would match nothing.
  if (isIP(canonicalAddress(net) ?? '') !== isIP(net)) return undefined;
  // A wider network, such as 0.0.0.0/0, does not list loopback.
  const listsLoopback = isLoopback(net) && prefix >= (family === 'ipv4' ? 8 : 128);
  return { has: inNetworks([`${net}/${prefix}`]), ports, listsLoopback };
}

/** Returns the entries of `calls.serve` that list exactly these addresses. */
export function serveEntriesFor(
  addresses: readonly { readonly ip: string; readonly port: number }[],
): readonly string[] {
  return [...Map.groupBy(addresses, ({ ip }) => canonicalAddress(ip) ?? ip)].flatMap(
    ([ip, atHost]) => {
      const ports = new Set(atHost.map(({ port }) => port).sort((a, b) => a - b));
      return [...ports]
        .filter((port) => !ports.has(port - 1))
        .map((from) => {
          let to = from;
          while (ports.has(to + 1)) to++;
          return `${bracketed(ip)}:${from === to ? from : `${from}-${to}`}`;
        });
    },
  );
}

/** Returns the test for a resolved address. Anything else, such as a name or `0x7f.1`, is forbidden. */
export function compileDialPolicy({
  serve,
  confirmed = serve,
  ownHosts = [],
  ownPorts = [],
  denied = [],
}: DialPolicy): (ip: string, port: number) => DialRefusal | undefined {
  const entries = serve.flatMap((text) => {
    const entry = readServeEntry(text);
    return entry === undefined || (entry.listsLoopback && !confirmed.includes(text)) ? [] : entry;
  });
  const own = new Set(['0.0.0.0', '::', ...ownHosts].map(canonicalAddress));
  // A server on this machine may listen on all its addresses, whichever one we know it by.
  const machineOf = (ip: string): string => (own.has(ip) || isLoopback(ip) ? 'own' : ip);
  const closed = [
    ...ownPorts.map((ports) => ({ ports, machine: 'own' })),
    ...denied.map((ports) => {
      const ip = canonicalAddress(ports.host ?? '');
      return { ports, machine: ip && machineOf(ip) };
    }),
  ];
  return (address, port) => {
    const ip = canonicalAddress(address);
    if (ip === undefined || readPortRange(String(port)) === undefined) return 'forbidden';
    const isLocal = isLoopback(ip);
    if (!isLocal && isForbiddenAddress(ip)) return 'forbidden';
    const isClosed = closed.some(
      ({ ports, machine }) =>
        hasPort(ports, port) && (machine === undefined || machine === machineOf(ip)),
    );
    if (isClosed) return 'forbidden';
    const isListed = entries.some(
      ({ has, ports, listsLoopback }) =>
        hasPort(ports, port) && listsLoopback === isLocal && has(ip),
    );
    return isListed ? undefined : 'not-listed';
  };
}

/** Returns one spelling for each address, and IPv4 for a mapped one. */
function canonicalAddress(address: string): string | undefined {
  const family = isIP(address);
  if (family === 0 || address.includes('%')) return undefined;
  if (family === 4) return address;
  return plainAddress(new SocketAddress({ address, family: 'ipv6' }).address);
}
