// Streams between two members with nothing but TLS. The caller learns that it is accepted before it sends anything.

import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import type { SecureContext, TLSSocket } from 'node:tls';
import { goodbyeMs } from './grpc-servers.ts';
import { readBytes } from './read-bytes.ts';
import { secure } from './tls-client.ts';
import type { Identity, Trust } from './types.ts';

const accepted = '\0';

interface Wanted {
  readonly site: string;
  readonly protocol: string;
  readonly secureContext: SecureContext;
  readonly trust: Trust;
}

/** Returns nothing unless the wanted site has answered and accepted. Only rejects if `signal` aborts. */
export async function openMemberStream(
  stream: Duplex,
  { site, protocol, secureContext, trust }: Wanted,
  signal: AbortSignal,
): Promise<TLSSocket | undefined> {
  try {
    const socket = await secure(stream, { secureContext }, protocol, signal);
    if (socket.alpnProtocol !== protocol || trust.identify(socket).site !== site) return undefined;
    await readBytes(socket, accepted.length, signal);
    return socket;
  } catch {
    signal.throwIfAborted();
    return undefined;
  }
}

export class AcceptedStreams {
  readonly #open = new Set<TLSSocket>();
  #isShutDown = false;

  /** Returns false, and closes the connection, if the caller is no member. */
  take(socket: TLSSocket, { site }: Identity): boolean {
    if (site === undefined || this.#isShutDown || socket.destroyed) {
      socket.destroy();
      return false;
    }
    this.#open.add(socket);
    socket.on('close', () => this.#open.delete(socket)).write(accepted);
    return true;
  }

  /** Gives the callers a moment to read the goodbye and close. */
  async shutDown(): Promise<void> {
    this.#isShutDown = true;
    const timer = setTimeout(() => {
      for (const socket of this.#open) socket.destroy();
    }, goodbyeMs);
    await Promise.allSettled([...this.#open].map((socket) => once(socket, 'close')));
    clearTimeout(timer);
  }
}
