// Finds the address of the copies that are called through the pool.

import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { isIP } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import type { Config } from '../config/schema.ts';
import { isLoopback, readAddress } from '../support/address.ts';
import { hostAddresses, isOwnAddress } from '../support/host-addresses.ts';
import type { CallAddress } from '../sync/routes/listeners.ts';
import type { PortSettings } from '../sync/routes/port-keeper.ts';

interface Registry {
  readonly kind: string;
  readonly addresses: readonly string[];
}

/**
 * The finder only looks again after a failure, or if the adapters have changed.
 * With `hasReplicas`, an address that leaves this machine may have moved to another one that has the same ports.
 */
export function callAddressFinder(
  { advertise, from }: Pick<Config['calls'], 'advertise' | 'from'>,
  registry: Registry,
  hasReplicas = false,
): PortSettings['findAddress'] {
  let last: { readonly adapters: string; readonly found: Promise<CallAddress> } | undefined;
  // Data may move to a machine or a container to which the address is forwarded.
  const ownership = `${hostname()} ${advertise}`;
  return async (formerOwnership) => {
    try {
      if (advertise !== undefined && isIP(advertise) !== 0 && !hasReplicas) {
        const bind = isOwnAddress(advertise) ? advertise : undefined;
        if (bind !== undefined || formerOwnership === ownership)
          return { host: advertise, bind, ownership };
      }
      const adapters = JSON.stringify(networkInterfaces());
      if (last?.adapters !== adapters) {
        const found = advertise === 'auto' ? follow(registry, from) : find(advertise, registry);
        last = { adapters, found };
      }
      return await last.found;
    } catch {
      last = undefined;
      return undefined;
    }
  };
}

/** The next network may be a public one, so its machines need `calls.from`. */
async function follow({ addresses }: Registry, from: readonly string[]): Promise<CallAddress> {
  const all = await hostAddresses(addresses);
  const host = all[0]?.address ?? '127.0.0.1';
  if (from.length > 0) return { host, bind: host };
  const hostOnly = new Set(all.flatMap(({ address, isHostOnly }) => (isHostOnly ? address : [])));
  const containers = Object.values(networkInterfaces())
    .flatMap((list = []) => list)
    // The adapter with `host` counts as a real one, whatever its name.
    .flatMap(({ address, cidr }) =>
      hostOnly.has(address) && address !== host ? (cidr ?? []) : [],
    );
  return { host, bind: host, onlyFrom: [host, ...containers] };
}

async function find(
  advertise: string | undefined,
  { kind, addresses }: Registry,
): Promise<CallAddress> {
  if (advertise !== undefined) {
    // Perhaps only consumers can resolve it.
    const resolved = await lookup(advertise, { all: true, order: 'ipv4first' }).catch(() => []);
    const own = resolved.find(({ address }) => isOwnAddress(address));
    if (own !== undefined) return { host: advertise, bind: own.address };
  }
  const sources = await Promise.allSettled(addresses.map(sourceAddress));
  let bind = sources.find((each) => each.status === 'fulfilled')?.value;
  // Kubernetes refuses loopback, and a virtual address is not forwarded to it.
  if (
    (advertise !== undefined || kind === 'kubernetes') &&
    (bind === undefined || isLoopback(bind))
  ) {
    bind = (await hostAddresses([]))[0]?.address ?? bind;
  }
  if (bind === undefined) throw new Error('there is no route to the registry');
  return { host: advertise ?? bind, bind };
}

/** Asks the routing table: connecting a UDP socket sends nothing. */
async function sourceAddress(url: string): Promise<string> {
  const { host, port } = readAddress(url.replace(/(?<=\/\/)[^/]*@/, ''));
  const { address, family } = await lookup(host, { order: 'ipv4first' });
  const socket = createSocket(family === 6 ? 'udp6' : 'udp4');
  try {
    socket.connect(Number(port) || 443, address);
    await once(socket, 'connect');
    return socket.address().address;
  } finally {
    socket.close();
  }
}
