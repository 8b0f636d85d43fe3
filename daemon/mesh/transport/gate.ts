// Guards the port of a closed pool: identifies each caller by its certificate, and limits those that are no members.

import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import { every, type Clock, type Timer } from '../../support/clock.ts';
import { ConnectionLimiter } from '../../support/connection-limiter.ts';
import type { Logger } from '../../support/logger.ts';
import { readBytes } from './read-bytes.ts';
import { handshakeTimeoutMs } from './tls-client.ts';
import type { Downloads, HandOff, Identity, Trust } from './types.ts';

/** The first byte of a TLS connection. */
const tlsHandshake = 22;
/** Type, version and length of a TLS record. */
const recordHeaderBytes = 5;
const http1 = 'http/1.1';
/** Beyond this many unauthenticated connections, the host with the most of them loses one. */
const maxUnauthenticated = 64;
/** How long an unauthenticated connection may stay open. */
const unauthenticatedTimeoutMs = 15_000;
/** How often we check whether the certificate was renewed. */
const renewalCheckMs = 60_000;
/** Connections that gRPC has not closed by then are cut. */
const closeDelayMs = 1_000;

export interface GateOptions {
  readonly trust: Trust;
  /** The ALPN names to offer beside that of gRPC. */
  readonly protocols: readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
}

interface GateHandlers {
  secured(socket: TLSSocket, identity: Identity): void;
  /** Only called until the pool is closed. */
  plain(socket: Socket): void;
}

export class Gate {
  handOff: HandOff | undefined;
  downloads: Downloads | undefined;
  readonly #options: GateOptions;
  readonly #handlers: GateHandlers;
  readonly #tls: Server;
  /** By the `host:port` of the caller. */
  readonly #open = new Map<
    string,
    { readonly socket: Socket; readonly identity: Identity | undefined }
  >();
  readonly #unauthenticated = new ConnectionLimiter(maxUnauthenticated);
  readonly #renewal: Timer;
  readonly #stopListening: () => void;

  constructor(options: GateOptions, handlers: GateHandlers) {
    const { trust, protocols, clock, logger } = options;
    this.#options = options;
    this.#handlers = handlers;
    // Callers without a certificate may still have an invitation.
    let context = trust.uncheckedTls();
    this.#tls = createServer({
      ...context,
      requestCert: true,
      ALPNCallback: ({ protocols: asked }) =>
        [...protocols, 'h2', ...(this.downloads?.isOffered() === true ? [http1] : [])].find(
          (name) => asked.includes(name),
        ),
      handshakeTimeout: handshakeTimeoutMs,
    });
    this.#tls.on('secureConnection', (socket) => this.#identify(socket));
    this.#tls.on('tlsClientError', ({ code, message }: NodeJS.ErrnoException) => {
      // Replicas check like this, several times a second, that we are alive (ha/failure-detector/tcp-probe.ts).
      if (code !== 'ERR_SSL_UNSUPPORTED_PROTOCOL') logger.debug({ error: message }, 'no TLS');
    });
    const refresh = (): void => this.#tls.setSecureContext((context = trust.uncheckedTls()));
    this.#renewal = every(clock, renewalCheckMs, () => {
      if (trust.uncheckedTls().cert !== context.cert) refresh();
    });
    this.#stopListening = trust.onChange(() => {
      refresh();
      for (const { socket, identity } of this.#open.values()) {
        const isOut = identity ? trust.siteOf(identity.root) !== identity.site : trust.isClosed();
        if (isOut) socket.destroy();
      }
    });
  }

  /** Takes a new connection. */
  admit(socket: Socket): void {
    const timeout = setTimeout(() => socket.destroy(), handshakeTimeoutMs);
    socket.once('close', () => clearTimeout(timeout));
    socket.once('readable', () => {
      clearTimeout(timeout);
      const first = socket.read(1) as Buffer | null;
      if (first === null) return;
      socket.unshift(first);
      if (first[0] === tlsHandshake) this.#secure(socket).catch(() => socket.destroy());
      else if (this.#options.trust.isClosed()) socket.destroy();
      else if (this.#track(socket, undefined)) this.#handlers.plain(socket);
    });
  }

  /** Returns who is connected from this `host:port`; `undefined` for a caller without TLS. */
  identityOf(address: string): Identity | undefined {
    return this.#open.get(address)?.identity;
  }

  close(): void {
    this.#renewal.cancel();
    this.#stopListening();
    // The last messages may still be on their way, such as how long this site will be away.
    this.#options.clock.after(closeDelayMs, () => {
      for (const { socket } of this.#open.values()) socket.destroy();
    });
  }

  async #secure(socket: Socket): Promise<void> {
    const { handOff } = this;
    if (handOff !== undefined) {
      const signal = AbortSignal.timeout(handshakeTimeoutMs);
      const header = await readBytes(socket, recordHeaderBytes, signal);
      const hello = Buffer.concat([
        header,
        await readBytes(socket, header.readUInt16BE(3), signal),
      ]);
      // This only chooses the process that checks the caller, so the ClientHello need not be parsed.
      if (hello.includes(handOff.protocol)) {
        handOff.take(socket, hello);
        return;
      }
      socket.unshift(hello);
    }
    this.#tls.emit('connection', socket);
  }

  #identify(socket: TLSSocket): void {
    const identity = this.#options.trust.identify(socket);
    socket.on('error', () => undefined);
    if (!this.#track(socket, identity)) return;
    let timeout: NodeJS.Timeout | undefined;
    if (identity.site === undefined) {
      if (!this.#unauthenticated.take(socket)) return;
      timeout = setTimeout(() => socket.destroy(), unauthenticatedTimeoutMs);
      socket.once('close', () => clearTimeout(timeout));
    }
    if (socket.alpnProtocol === http1) this.downloads?.take(socket, () => clearTimeout(timeout));
    else this.#handlers.secured(socket, identity);
  }

  /** Refuses a second connection from one address, whose calls gRPC could not tell from those of the first. */
  #track(socket: Socket, identity: Identity | undefined): boolean {
    const address = remoteAddressOf(socket);
    if (this.#open.has(address)) {
      socket.destroy();
      return false;
    }
    this.#open.set(address, { socket, identity });
    socket.once('close', () => this.#open.delete(address));
    return true;
  }
}

/** Returns `host:port` as gRPC names the peer of a call. */
export function remoteAddressOf({ remoteAddress = '', remotePort = 0 }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}
