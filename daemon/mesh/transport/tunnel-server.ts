// Connects the tunnels that end at this member with its own RPC port, where they are checked like any other caller.

import { connect } from 'node:net';
import { pipeline, type Duplex } from 'node:stream';
import { isWildcard, plainAddress } from '../../support/address.ts';
import type { Tunnel } from './types.ts';

export class TunnelServer {
  readonly #rpc: { readonly host: string; readonly port: number };
  /** By the `host:port` from which each one is connected. */
  readonly #tunnels = new Map<string, Tunnel>();

  /** `rpc` is where this syncer listens. */
  constructor({ host, port }: { readonly host: string; readonly port: number }) {
    const loopback = host === '::' ? '::1' : '127.0.0.1';
    this.#rpc = { host: isWildcard(host) ? loopback : host, port };
  }

  readonly tunnelOf = (caller: string): Tunnel | undefined =>
    this.#tunnels.get(plainAddress(caller));

  serve(stream: Duplex, tunnel: Tunnel): void {
    // Not before there is something to send: a replica takes a silent caller for a liveness probe.
    stream.once('readable', () => this.#connect(stream, tunnel));
  }

  #connect(stream: Duplex, tunnel: Tunnel): void {
    const socket = connect({ ...this.#rpc, noDelay: true }, () => {
      // `pipeline` throws for a tunnel that has closed meanwhile.
      if (stream.destroyed) {
        socket.destroy();
        return;
      }
      const caller = `${socket.localAddress ?? ''}:${socket.localPort ?? 0}`;
      this.#tunnels.set(caller, tunnel);
      socket.once('close', () => this.#tunnels.delete(caller));
      pipeline(stream, socket, stream, () => undefined);
    });
    socket.on('error', () => stream.destroy());
  }
}
