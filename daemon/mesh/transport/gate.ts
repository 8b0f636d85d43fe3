// The port of a closed pool. Callers with a certificate of the pool reach replication, and are known by their site.
// All others can only present an invitation.

import { Server, ServerCredentials } from '@grpc/grpc-js';
import { createServer, type Socket } from 'node:net';
import { createServer as createTlsServer, type TLSSocket } from 'node:tls';
import type { Gate } from './certificates.ts';
import { maxConnections } from '../replication/limits.ts';
import { ConnectionLimiter } from '../../support/connection-limiter.ts';
import { every, type Clock, type Timer } from '../../support/clock.ts';
import { listenOn } from '../../support/listen.ts';
import type { Logger } from '../../support/logger.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';
import { identifyCaller, type Caller } from '../trust/caller.ts';
import { linkProtocol } from '../trust/link-service.ts';
import { serveMembers, serveOutsiders } from '../trust/pool-service.ts';
import type { TokenList } from '../trust/shared-tokens.ts';

/** The first byte of a TLS connection. */
const tlsHandshake = 22;
/**
 * A caller that stays silent for this long gets an answer: replicas of an older version check like this that we are
 * alive.
 */
const greetAfterMs = 400;
const handshakeTimeoutMs = 10_000;
/** Beyond this many unauthenticated connections, the host with the most of them loses one. */
const maxUnauthenticated = 64;
/** How long an unauthenticated connection may stay open. */
const unauthenticatedTimeoutMs = 15_000;
/** An invitation and a root certificate fit into it many times. */
const maxUnauthenticatedBytes = 64 * 1024;
/** How often we check whether the certificate was renewed. */
const renewalCheckMs = 60_000;
/** Connections that gRPC has not closed by then are cut. */
const closeDelayMs = 1_000;

export interface GateOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Whether replicas knock here. */
  readonly greets: boolean;
  /** Without links, callers take this syncer for a version that has none. */
  readonly hasLinks?: boolean;
  readonly tokens: TokenList;
}

/** Returns the gate of a pool. */
export function createGate(pool: ClosedPool, options: GateOptions): Gate {
  const { clock, logger, greets, hasLinks = true, tokens } = options;
  const open = new Map<Socket, Caller | undefined>();
  const callers = new Map<string, Caller>();
  const invitationServer = new Server({
    'grpc.max_receive_message_length': maxUnauthenticatedBytes,
  });
  const inside = invitationServer.createConnectionInjector(ServerCredentials.createInsecure());
  const closing: (() => void)[] = [];
  const unauthenticated = new ConnectionLimiter(maxUnauthenticated);
  let timer: Timer | undefined;
  let shown = pool.certificate;

  const tls = createTlsServer({
    ...pool.tls(),
    requestCert: true,
    // Callers without a certificate may still have an invitation.
    rejectUnauthorized: false,
    ALPNProtocols: hasLinks ? [linkProtocol, 'h2'] : ['h2'],
    handshakeTimeout: handshakeTimeoutMs,
  });
  const refresh = (): void => {
    shown = pool.certificate;
    tls.setSecureContext(pool.tls());
  };
  const renew = (): void => {
    if (pool.certificate !== shown) refresh();
  };
  const stopListening = pool.onChange(() => {
    refresh();
    for (const [socket, caller] of open) {
      const isOut =
        caller === undefined
          ? pool.roster.isClosed
          : pool.roster.siteOf(caller.root) !== caller.site;
      if (isOut) socket.destroy();
    }
  });

  const parts = { pool, callers, tokens, logger };
  serveOutsiders(invitationServer, parts);

  return {
    siteOf: (address) => callers.get(address)?.site,

    async listen(servers, { host, port }) {
      const injectorOf = (server: Server): ReturnType<Server['createConnectionInjector']> => {
        serveMembers(server, parts);
        return server.createConnectionInjector(ServerCredentials.createInsecure());
      };
      const [direct, tunnelled] = [injectorOf(servers.direct), injectorOf(servers.tunnelled)];
      const { inLargePool } = servers;
      const large = inLargePool === undefined ? direct : injectorOf(inLargePool.server);
      const members = (): typeof direct => (inLargePool?.isInUse() === true ? large : direct);
      tls.on('secureConnection', (socket: TLSSocket) => {
        const caller = identifyCaller(pool, socket, clock.nowMs());
        const address = `${socket.remoteAddress ?? ''}:${socket.remotePort ?? 0}`;
        callers.set(address, caller);
        open.set(socket, caller);
        socket.once('close', () => {
          open.delete(socket);
          if (callers.get(address) === caller) callers.delete(address);
        });
        if (caller.site === undefined) {
          if (!unauthenticated.take(socket)) return;
          const timeout = setTimeout(() => socket.destroy(), unauthenticatedTimeoutMs);
          socket.once('close', () => clearTimeout(timeout));
        }
        if (socket.alpnProtocol === linkProtocol) {
          socket.on('error', () => undefined);
          // The port opens before the links have started.
          void pool.located.then(() => pool.linkService?.accept(socket, caller));
        } else if (caller.site === undefined) inside.injectConnection(socket);
        else if (pool.linkService?.isTunnel(address) === true) tunnelled.injectConnection(socket);
        else members().injectConnection(socket);
      });
      tls.on('tlsClientError', (error: NodeJS.ErrnoException) => {
        // Replicas check like this, several times a second, that we are alive (ha/failure-detector/tcp-probe.ts).
        const isProbe = greets && error.code === 'ERR_SSL_UNSUPPORTED_PROTOCOL';
        if (!isProbe) logger.debug({ error: error.message }, 'no TLS');
      });

      const places = new ConnectionLimiter(maxConnections);
      const listener = createServer((socket) => {
        socket.on('error', () => undefined);
        if (!places.take(socket)) return;
        // Otherwise a caller behind a slow proxy would never get to its first byte.
        const greeting =
          greets && pool.linkService?.seesOlder() !== false
            ? setTimeout(() => socket.end('\0'), greetAfterMs)
            : setTimeout(() => socket.destroy(), handshakeTimeoutMs);
        socket.once('close', () => clearTimeout(greeting));
        socket.once('readable', () => {
          clearTimeout(greeting);
          const first = socket.read(1) as Buffer | null;
          if (first === null) return;
          socket.unshift(first);
          if (first[0] === tlsHandshake) tls.emit('connection', socket);
          else if (pool.roster.isClosed) socket.destroy();
          else {
            open.set(socket, undefined);
            socket.once('close', () => open.delete(socket));
            members().injectConnection(socket);
          }
        });
      });
      closing.push(() => listener.close());
      timer = every(clock, renewalCheckMs, renew);
      renew();
      return (await listenOn(listener, { host, port }, '--rpc-addr')).port;
    },

    close() {
      timer?.cancel();
      stopListening();
      for (const end of closing) end();
      invitationServer.forceShutdown();
      // The last messages may still be on their way, such as how long this site will be away.
      clock.after(closeDelayMs, () => {
        for (const socket of open.keys()) socket.destroy();
      });
    },
  };
}
