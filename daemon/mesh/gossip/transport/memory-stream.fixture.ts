// The two ends of an in-memory stream, with the delays, cuts and deadlines of their network.

import type { Clock, Timer } from '../../../support/clock.ts';
import { StreamError, StreamTimeoutError, type Address, type Stream } from './transport.ts';

export interface StreamNetwork {
  readonly clock: Clock;
  readonly delayMs: () => number;
  /** Whether both directions are open. Otherwise the bytes wait, as in TCP. */
  readonly open: () => boolean;
}

interface End {
  readonly address: Address;
  readonly clock: Clock;
  readonly deadlineMs: number;
}

/** How long a sender waits before it tries a cut connection again. */
const retransmitMs = 200;

/** Returns the ends of the client and of the server. */
export function memoryStreamPair(
  network: StreamNetwork,
  ends: { readonly client: End; readonly server: End },
): [MemoryStream, MemoryStream] {
  const near = new MemoryStream(network, ends.client, ends.server.address);
  const far = new MemoryStream(network, ends.server, ends.client.address);
  near.peer = far;
  far.peer = near;
  return [near, far];
}

export class MemoryStream implements Stream {
  readonly remote: Address;
  peer: MemoryStream | undefined;
  readonly #network: StreamNetwork;
  readonly #clock: Clock;
  readonly #deadline: Timer;
  readonly #arrived: Uint8Array[] = [];
  readonly #closeListeners: (() => void)[] = [];
  /** Bytes on their way to the peer, in order. */
  readonly #outbox: (() => void)[] = [];
  #inFlight = false;
  #ended = false;
  #failure: StreamError | undefined;
  #wake: (() => void)[] = [];

  constructor(network: StreamNetwork, own: End, remote: Address) {
    this.#network = network;
    this.#clock = own.clock;
    this.remote = remote;
    this.#deadline = own.clock.after(Math.max(0, own.deadlineMs - own.clock.monotonicMs()), () =>
      this.#close(new StreamTimeoutError(`no end of the exchange with ${remote.host} in time`)),
    );
  }

  onClose(listener: () => void): void {
    this.#closeListeners.push(listener);
  }

  async read(): Promise<Uint8Array | undefined> {
    for (;;) {
      const chunk = this.#arrived.shift();
      if (chunk !== undefined) return chunk;
      if (this.#failure !== undefined) throw this.#failure;
      if (this.#ended) return undefined;
      await new Promise<void>((resolve) => this.#wake.push(resolve));
    }
  }

  async write(bytes: Uint8Array): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    const copy = new Uint8Array(bytes);
    this.#post((peer) => peer.#receive(copy));
  }

  end(): void {
    this.#post((peer) => peer.#finish());
  }

  destroy(): void {
    this.#close(new StreamError('ECANCELED', 'the stream was closed'));
  }

  #post(deliver: (peer: MemoryStream) => void): void {
    const { peer } = this;
    if (peer === undefined) return;
    this.#outbox.push(() => peer.#clock.after(0, () => deliver(peer)));
    this.#carry();
  }

  #carry(): void {
    if (this.#inFlight || this.#outbox.length === 0) return;
    this.#inFlight = true;
    const { clock, delayMs, open } = this.#network;
    const travel = (waitMs: number): void => {
      clock.after(waitMs, () => {
        if (!open() && this.#failure === undefined) {
          travel(retransmitMs);
          return;
        }
        if (open()) for (const deliver of this.#outbox) deliver();
        this.#outbox.length = 0;
        this.#inFlight = false;
      });
    };
    travel(delayMs());
  }

  #receive(bytes: Uint8Array): void {
    if (this.#failure === undefined) this.#arrived.push(bytes);
    this.#notify();
  }

  #finish(): void {
    this.#ended = true;
    this.#notify();
  }

  #close(failure: StreamError): void {
    if (this.#failure !== undefined) return;
    this.#failure = failure;
    this.#deadline.cancel();
    this.#post((peer) => peer.#finish());
    this.#notify();
    for (const listener of this.#closeListeners) listener();
  }

  #notify(): void {
    const waiting = this.#wake;
    this.#wake = [];
    for (const wake of waiting) wake();
  }
}
