// The gRPC servers behind the one port. Members need three, because gRPC sets the interval of pings for a whole server.

import { logVerbosity, Server, setLogVerbosity } from '@grpc/grpc-js';
import type { ConnectionInjector, ServerCredentials, ServerOptions } from '@grpc/grpc-js';
import type { Socket } from 'node:net';
import type { Caller } from './types.ts';

/**
 * Pings detect a frozen peer, whose kernel would still keep the TCP connection alive. An importer needs none, because it
 * misses the heartbeats sooner.
 */
export const pingOptions = {
  'grpc.keepalive_time_ms': 10_000,
  'grpc.keepalive_timeout_ms': 5_000,
  'grpc.keepalive_permit_without_calls': 1,
} as const;

/** In a large pool, pings would cost more than the heartbeats. There they only clear away dead connections. */
const rarePingOptions = { ...pingOptions, 'grpc.keepalive_time_ms': 300_000 } as const;

/** An invitation and a root certificate fit into it many times. */
const maxUnauthenticatedBytes = 64 * 1024;
/** How long a shutdown waits for the goodbyes to be sent. */
export const goodbyeMs = 300;

/** Adds services to a server. */
export interface Services {
  members(server: Server): void;
  /** For callers at the port of a closed pool that have not proven to be members. */
  outsiders?(server: Server): void;
  /** For callers that an open pool has not admitted. */
  waiting?(server: Server): void;
  /** Connections stay open until it resolves. */
  drain?(): Promise<void>;
}

export interface ServerTuning {
  readonly options?: ServerOptions;
  /** Asked for each new connection. */
  isLargePool?(): boolean;
}

type Audience = 'direct' | 'inLargePool' | 'tunnelled' | 'outsiders' | 'waiting';

export class GrpcServers {
  readonly #credentials: ServerCredentials;
  readonly #services: Services[] = [];
  /** Each is made for its first connection. */
  readonly #servers = new Map<
    Audience,
    { readonly server: Server; readonly injector: ConnectionInjector }
  >();
  #isShutDown = false;

  constructor(credentials: ServerCredentials) {
    this.#credentials = credentials;
    // Otherwise gRPC would also write errors to standard error that it reports to us.
    setLogVerbosity(logVerbosity.NONE);
  }

  add(services: Services): void {
    this.#services.push(services);
    for (const [audience, { server }] of this.#servers) addTo(server, audience, services);
  }

  serve(socket: Socket, caller: Caller | 'waiting', tuning: ServerTuning): void {
    const audience = caller === 'waiting' ? caller : chooseAudience(caller, tuning);
    if (this.#isShutDown) socket.destroy();
    else this.#injectorFor(audience, tuning).injectConnection(socket);
  }

  async drain(): Promise<void> {
    for (const services of this.#services) await services.drain?.();
  }

  async shutDown(): Promise<void> {
    this.#isShutDown = true;
    await Promise.all([...this.#servers.values()].map(({ server }) => shutDown(server)));
  }

  #injectorFor(audience: Audience, { options }: ServerTuning): ConnectionInjector {
    const known = this.#servers.get(audience);
    if (known !== undefined) return known.injector;
    const byAudience = {
      direct: { ...options, ...pingOptions },
      inLargePool: { ...options, ...rarePingOptions },
      // A tunnel closes when its other end is gone.
      tunnelled: { ...options },
      outsiders: { 'grpc.max_receive_message_length': maxUnauthenticatedBytes },
      waiting: { ...options, 'grpc.max_receive_message_length': maxUnauthenticatedBytes },
    };
    const server = new Server(byAudience[audience]);
    for (const services of this.#services) addTo(server, audience, services);
    const injector = server.createConnectionInjector(this.#credentials);
    this.#servers.set(audience, { server, injector });
    return injector;
  }
}

function chooseAudience({ identity, tunnel }: Caller, tuning: ServerTuning): Audience {
  if (identity !== undefined && identity.site === undefined) return 'outsiders';
  if (tunnel !== undefined) return 'tunnelled';
  return tuning.isLargePool?.() === true ? 'inLargePool' : 'direct';
}

function addTo(server: Server, audience: Audience, services: Services): void {
  if (audience === 'outsiders' || audience === 'waiting') services[audience]?.(server);
  else services.members(server);
}

function shutDown(server: Server): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => {
      server.forceShutdown();
      resolve();
    }, goodbyeMs);
    server.tryShutdown(() => {
      clearTimeout(timer);
      resolve();
    });
  });
}
