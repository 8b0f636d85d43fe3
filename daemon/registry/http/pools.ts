// Keep-alive connection pools for the addresses of one registry, one for each use.

import type { LookupFunction } from 'node:net';
import { buildConnector, errors, Pool } from 'undici';
import { certificateProblem, renewed } from '../../support/renewed-certificates.ts';
import { trustSystemCas } from '../../support/system-ca.ts';
import { classifyError, isCut, type CallFailure } from './call-failure.ts';
import { maxAnswerBytes } from './exchange.ts';
import { trustOptions, type ClientTls } from './tls-options.ts';

/** A server that ends closes all its connections within this time. An older cut was that of an idle connection. */
const shutdownWindowMs = 3_000;
/** A connection to a restarted server can be reported before the end of the old ones, so a newer one proves nothing. */
const reorderWindowMs = 100;

export interface HttpPoolsOptions<Use extends string> {
  /** The most connections to one address. */
  readonly connections: Readonly<Record<Use, number>>;
  /** The timeout of a call. Connecting gets half of it, so that an absent server differs from a slow one. */
  readonly connectTimeoutMs: number;
  readonly tls: ClientTls | undefined;
  /** Cut connections of these uses are ignored, because they show nothing about the registry. */
  readonly aside?: readonly Use[];
  /**
   * The other side cut a connection, and no older one is left. This is the only sign of a process that restarted
   * between two calls.
   */
  cut(origin: string, detail: string): void;
}

export interface HttpPools<Use extends string> {
  to(origin: string, use: Use, lookup?: LookupFunction): Pool;
  /** Ends the connections to a server, and their calls. The next call opens new ones. */
  disconnect(origin: string): void;
  /** Returns why a call got no answer. Names our own certificate if that is the cause. */
  failure(error: unknown): CallFailure;
  close(): Promise<void>;
}

/** Returns the pools; each connects when it is first used. */
export function createHttpPools<Use extends string>(
  options: HttpPoolsOptions<Use>,
): HttpPools<Use> {
  const pools = new Map<string, Pool>();
  /** The open connections, by undici's client. */
  const connections = new Map<unknown, { readonly origin: string; readonly sinceMs: number }>();
  /** Why and when a connection to an address was last cut. */
  const cuts = new Map<string, { readonly detail: string; readonly atMs: number }>();
  return {
    to(origin, use, lookup) {
      const key = `${use} ${origin}`;
      let pool = pools.get(key);
      if (pool === undefined) {
        const tls = options.tls ?? {};
        if (origin.startsWith('https:') && tls.ca === undefined) trustSystemCas();
        pool = new Pool(origin, {
          connections: options.connections[use],
          keepAliveTimeout: 15_000,
          keepAliveMaxTimeout: 50_000,
          maxResponseSize: maxAnswerBytes,
          connect: connectorOf(tls, options.connectTimeoutMs / 2, lookup),
        });
        pool.on('connect', (_origin, [, client]) => {
          connections.set(client, { origin, sinceMs: performance.now() });
        });
        pool.on('disconnect', (_origin, [, client], error) => {
          connections.delete(client);
          const atMs = performance.now();
          if (options.aside?.includes(use) !== true && isCut(error))
            cuts.set(origin, { detail: error.message, atMs });
          const cut = cuts.get(origin);
          if (cut === undefined || atMs - cut.atMs > shutdownWindowMs) return;
          // A server that ends closes all connections. A load balancer closes single ones that were idle.
          const hasSurvivor = [...connections.values()].some(
            (each) => each.origin === origin && each.sinceMs < cut.atMs - reorderWindowMs,
          );
          if (hasSurvivor) return;
          cuts.delete(origin);
          options.cut(origin, cut.detail);
        });
        pools.set(key, pool);
      }
      return pool;
    },
    disconnect(origin) {
      for (const [key, pool] of pools) {
        if (!key.endsWith(` ${origin}`)) continue;
        pools.delete(key);
        void pool.destroy(new errors.SocketError(`${origin} leads to another server now`));
      }
    },
    failure(error) {
      const failure = classifyError(error);
      // If nobody listens, the certificate is not the cause.
      const isOfTls = failure.code === 'unreachable' && (failure.sent || !failure.interrupts);
      const problem = isOfTls ? certificateProblem(options.tls ?? {}, Date.now()) : undefined;
      return problem === undefined ? failure : { ...failure, detail: problem };
    },
    async close() {
      await Promise.all([...pools.values()].map((pool) => pool.destroy()));
    },
  };
}

/** Connects with the current content of the certificate files. */
function connectorOf(tls: ClientTls, timeout: number, lookup: LookupFunction | undefined) {
  let loaded = '';
  let connector: buildConnector.connector | undefined;
  return (...[wanted, done]: Parameters<buildConnector.connector>): void => {
    const { insecure, serverName, ...pem } = renewed(tls);
    const now = JSON.stringify(pem);
    // Reused while the certificates are the same, because it caches TLS sessions.
    if (connector === undefined || now !== loaded) {
      connector = buildConnector({
        timeout,
        ...(lookup && { lookup }),
        ...pem,
        ...trustOptions({ ca: pem.ca, serverName, insecure }),
      });
      loaded = now;
    }
    connector(wanted, done);
  };
}
