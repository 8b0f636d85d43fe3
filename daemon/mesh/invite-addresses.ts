// The addresses in an invitation: only those at which another machine can find this syncer.

import dns from 'node:dns/promises';
import { isIP, isIPv6 } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import { SyncerError, wrongArgument } from '../../proto/errors.ts';
import type { Config } from '../config/schema.ts';
import { hostPort, isLoopback, isWildcard, readAddress } from '../support/address.ts';
import { hostAddresses, isOwnAddress, listensAt } from '../support/host-addresses.ts';
import { tcpProbe } from '../support/tcp-probe.ts';

/** More would make the code long, and others can usually reach one of the first. */
const addressesInCode = 3;
const lookupTimeoutMs = 2_000;

type Settings = Pick<Config, 'rpc' | 'gossip'>;

/** `given` are those of `--addr`. Rejects with `request.wrong-argument`, or `invite.not-listening` if that leaves none. */
export async function inviteAddresses(
  config: Settings,
  port: number,
  given: readonly string[],
): Promise<readonly string[]> {
  const wanted =
    given.length > 0 ? given.map((text) => withPort(text, port)) : await ownAddresses(config, port);
  const { host } = config.rpc.bind;
  const closed = await Promise.all(wanted.map((address) => isClosed(address, host, port)));
  const open = wanted.filter((_, at) => closed[at] === false);
  const [address] = wanted;
  if (open.length > 0 || address === undefined)
    return given.length > 0 ? open : open.slice(0, addressesInCode);
  throw new SyncerError('invite.not-listening', {
    address,
    bind: hostPort(host, port),
    all: hostPort('::', port),
  });
}

/** Only the port at this machine's own addresses can be judged. A router may forward any other. */
async function isClosed(address: string, bound: string, port: number): Promise<boolean> {
  const { host, port: named } = readAddress(address);
  if (Number(named) !== port) return false;
  const ips = isIP(host) === 0 ? await resolved(host) : [host];
  if (ips.length === 0 || ips.some((ip) => !isOwnAddress(ip) || listensAt(bound, ip))) return false;
  // A proxy on this machine may listen there.
  return !(await Promise.all(ips.map((ip) => tcpProbe({ host: ip, port })))).includes('open');
}

/** Many machines have their own name on loopback, which says nothing about the answer that others get. */
async function resolved(name: string): Promise<readonly string[]> {
  const found = await Promise.race([
    dns.lookup(name, { all: true }).catch(() => []),
    wait(lookupTimeoutMs, [], { ref: false }),
  ]);
  return found.map(({ address }) => address).filter((ip) => !isLoopback(ip));
}

/** The best first. */
async function ownAddresses({ rpc, gossip }: Settings, port: number): Promise<readonly string[]> {
  if (rpc.advertise !== undefined) return [hostPort(rpc.advertise.host, rpc.advertise.port)];
  const { host } = gossip.advertise ?? rpc.bind;
  if (!isWildcard(host)) return [hostPort(host, port)];
  const all = await hostAddresses(gossip.join);
  return all.filter(({ isHostOnly }) => !isHostOnly).map(({ address }) => hostPort(address, port));
}

/** Throws `request.wrong-argument` for what nobody could dial. */
export function withPort(text: string, port: number): string {
  const hasPort = /^(\[.*\]|[^:]*):\d+$/.test(text);
  const address = hasPort ? text : hostPort(text.replace(/^\[(.*)\]$/, '$1'), port);
  const { host, port: given } = readAddress(address);
  const isHost = isIPv6(host) || /^[\w.-]{1,230}$/.test(host);
  if (isHost && Number(given) > 0 && Number(given) < 65_536) return address;
  throw wrongArgument('--addr', text, `sync.example.com, 203.0.113.7:${port}`);
}
