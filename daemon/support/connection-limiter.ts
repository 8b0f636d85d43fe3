// Shares out the connections of a port, so that no peer can take them all.

import { isIPv6, type Socket } from 'node:net';
import { plainAddress } from './address.ts';

/** A new connection has to send something within this time. */
const firstByteMs = 10_000;

export class ConnectionLimiter {
  readonly #places: number;
  /** By the host that holds them, the oldest first. */
  readonly #held = new Map<string, Set<Socket>>();
  #count = 0;
  /** Connections that were refused or had to make room, since the start. */
  refused = 0;

  constructor(places: number) {
    this.#places = places;
  }

  /**
   * Gives a new connection a slot. If none is free, the host with the most connections loses its oldest. Returns
   * `false` if that is the newcomer's own host. Then the new connection is closed.
   */
  take(socket: Socket): boolean {
    const host = hostOf(socket.remoteAddress ?? '');
    const own = this.#held.get(host) ?? new Set();
    if (this.#count >= this.#places) {
      this.refused += 1;
      const largest = [...this.#held.values()].reduce((a, b) => (b.size > a.size ? b : a));
      const [oldest] = largest;
      if (largest.size <= own.size + 1 || oldest === undefined) {
        socket.destroy();
        return false;
      }
      this.#leave(oldest, largest);
      oldest.destroy();
    }
    own.add(socket);
    this.#held.set(host, own);
    this.#count += 1;
    const timeout = setTimeout(() => {
      if (socket.bytesRead === 0) socket.destroy();
    }, firstByteMs).unref();
    socket.once('close', () => {
      clearTimeout(timeout);
      this.#leave(socket, own);
      if (own.size === 0 && this.#held.get(host) === own) this.#held.delete(host);
    });
    return true;
  }

  #leave(socket: Socket, held: Set<Socket>): void {
    if (held.delete(socket)) this.#count -= 1;
  }
}

/** A host may use any number of IPv6 addresses in its network of 64 bits, so these count as one. */
function hostOf(address: string): string {
  const plain = plainAddress(address);
  if (!isIPv6(plain)) return plain;
  const [front = '', back] = plain.split('::');
  const groups = front === '' ? [] : front.split(':');
  const missing =
    back === undefined ? 0 : 8 - groups.length - back.split(':').filter(Boolean).length;
  return [...groups, ...Array.from({ length: missing }, () => '0'), ...(back ?? '').split(':')]
    .slice(0, 4)
    .join(':');
}
