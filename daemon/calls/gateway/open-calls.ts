// The open calls in one direction.

import type { Socket } from 'node:net';
import { ignore, reset } from './splice.ts';
import type { Counter } from './traffic.ts';

export class OpenCalls {
  /** With the test whether the present table still allows each one. */
  readonly #calls = new Map<Socket, () => boolean>();
  readonly #maxPerSite: number;
  #rulesHash: number | undefined;

  constructor(maxPerSite: number) {
    this.#maxPerSite = maxPerSite;
  }

  /** Returns false if the site has reached its limit. */
  add(socket: Socket, counter: Counter, isAllowed: () => boolean): boolean {
    if (counter.open >= this.#maxPerSite) return false;
    counter.open++;
    this.#calls.set(socket, isAllowed);
    socket.on('error', ignore).on('close', () => {
      counter.open--;
      this.#calls.delete(socket);
    });
    return true;
  }

  /** To be called with each new table. See `PortTable.rulesHash`. */
  review(rulesHash: number | undefined): void {
    if (rulesHash === undefined || rulesHash === this.#rulesHash) return;
    this.#rulesHash = rulesHash;
    for (const [socket, isAllowed] of this.#calls) if (!isAllowed()) reset(socket);
  }

  resetAll(): void {
    for (const socket of this.#calls.keys()) reset(socket);
  }
}
