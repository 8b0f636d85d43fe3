// Finds the address of the copies that are called through the pool.

import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { isLoopback, readAddress } from '../support/address.ts';
import { hostAddresses, isOwnAddress } from '../support/host-addresses.ts';
import { tcpProbe } from '../support/tcp-probe.ts';
import type { CallAddress } from '../sync/routes/listeners.ts';

interface Registry {
  readonly kind: string;
  readonly addresses: readonly string[];
}

/**
 * Returns `PortSettings.findAddress`. It only looks again after a failure, or if the adapters have changed.
 * With `hasReplicas`, an address that leaves this machine may have moved to another one that has the same ports.
 */
export function callAddressFinder(
  advertise: string | undefined,
  registry: Registry,
  hasReplicas = false,
): () => Promise<CallAddress | undefined> {
  let last: { readonly adapters: string; readonly found: Promise<CallAddress> } | undefined;
  let wasOwn = false;
  return async () => {
    try {
      if (advertise !== undefined && !hasReplicas) {
        if (isOwnAddress(advertise)) wasOwn = true;
        else if (wasOwn) return { host: advertise, bind: undefined };
      }
      const adapters = JSON.stringify(networkInterfaces());
      if (last?.adapters !== adapters) last = { adapters, found: find(advertise, registry) };
      return await last.found;
    } catch {
      last = undefined;
      return undefined;
    }
  };
}

/** Implements `ChainSources.dialPort`. A connection counts as a call, so none is made where the gateway itself listens. */
export async function dialPort(address: Parameters<typeof tcpProbe>[0]) {
  return isIP(address.host) !== 0 && isOwnAddress(address.host) ? undefined : tcpProbe(address);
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
