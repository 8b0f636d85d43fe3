// Mutual TLS with other gateways. The daemon says who a certificate belongs to.

import type { Socket } from 'node:net';
import { createServer, type TLSSocket } from 'node:tls';
import { handshakeTimeoutMs, secure } from '../../mesh/transport/tls-client.ts';
import { callsProtocol, type DaemonQueries } from './api.ts';
import { CallError } from './call-error.ts';

/** A site needs few, unless it relays the sessions of many others. */
const maxPerSite = 256;

export interface Secured {
  readonly socket: TLSSocket;
  readonly site: string;
}

export class MemberTls {
  readonly #daemon: DaemonQueries;
  readonly #open = new Set<Secured & { readonly root: string }>();

  constructor(daemon: DaemonQueries) {
    this.#daemon = daemon;
  }

  /** Rejects unless a gateway of `site` answers. */
  async asClient(plain: Socket, site: string, signal: AbortSignal): Promise<TLSSocket> {
    const secured = await this.#handshake(plain, async () =>
      secure(plain, await this.#daemon.tls(), callsProtocol, signal),
    );
    const { socket } = secured;
    if (secured.site === site && socket.alpnProtocol === callsProtocol) return socket;
    socket.destroy();
    throw secured.site === site
      ? new CallError('no-gateway', site)
      : new CallError('no-route', site, `'${secured.site}' has answered instead`);
  }

  asServer(plain: Socket): Promise<Secured> {
    return this.#handshake(plain, async () => {
      const server = createServer({
        ...(await this.#daemon.tls()),
        requestCert: true,
        ALPNProtocols: [callsProtocol],
        handshakeTimeout: handshakeTimeoutMs,
      });
      return new Promise((resolve, reject) => {
        server
          .on('secureConnection', resolve)
          .on('tlsClientError', reject)
          .emit('connection', plain);
      });
    });
  }

  /** Ends the connections with everybody else. */
  keepOnly(roots: readonly string[]): void {
    for (const { socket, root } of this.#open) if (!roots.includes(root)) socket.destroy();
  }

  async #handshake(plain: Socket, run: () => Promise<TLSSocket>): Promise<Secured> {
    plain.on('error', () => undefined);
    try {
      const socket = (await run()).on('error', () => undefined);
      const certificate = socket.getPeerX509Certificate()?.toString() ?? '';
      const { site, root, refused } = await this.#daemon.identify(certificate);
      if (site === undefined || socket.destroyed)
        throw new Error(refused ?? 'the connection was closed');
      if ([...this.#open].filter((one) => one.site === site).length >= maxPerSite) {
        throw new Error(`there are ${maxPerSite} sessions with '${site}'`);
      }
      const secured = { socket, site, root };
      this.#open.add(secured);
      socket.once('close', () => this.#open.delete(secured));
      return secured;
    } catch (error) {
      plain.destroy();
      throw error;
    }
  }
}
