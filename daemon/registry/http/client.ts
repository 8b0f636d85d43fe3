// The JSON-over-HTTP client for the servers of one registry, with connection pools, timeouts, TLS and failover.

import { setImmediate as endOfTurn } from 'node:timers/promises';
import { systemClock, type Clock } from '../../support/clock.ts';
import type { Result } from '../result.ts';
import type { ServerSet } from '../servers/server-set.ts';
import { originOf, type HttpAddress } from './addresses.ts';
import { readAnswer, type Answer, type AnswerCheck, type AnswerFormat } from './answer.ts';
import { exchange, type ExchangeAnswer, type ExchangeRequest } from './exchange.ts';
import { createFailover, type FailoverEvents } from './failover.ts';
import { decodedCall } from './json.ts';
import { readConnections } from './load-balancer.ts';
import { createHttpPools, type HttpPoolsOptions } from './pools.ts';

/**
 * Each use has its own connections, so that reads never wait for a queue of writes or for a long poll.
 *
 * - `write`: is not repeated at another server if it may have been carried out.
 * - `watch`: stays at the server in use. Load balancers cut long polls, which is no reason to fail over.
 * - `probe`: for requests outside the API. A cut connection says nothing about the registry.
 * - `check`: a health check of `address`, which is also sent to a server that is known to fail.
 */
export type Use = 'read' | 'write' | 'watch' | 'probe' | 'check';

export interface HttpRequest<Address = string> {
  readonly method: ExchangeRequest['method'];
  /** Below the address, with the query, already escaped. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** The content type is JSON unless `headers` has another one. */
  readonly body?: string | Buffer | undefined;
  /** The default is `read` for GET, and `write` otherwise. */
  readonly use?: Use | undefined;
  readonly signal?: AbortSignal | undefined;
  /** How long the server may hold the response back, in addition to the timeout. */
  readonly waitMs?: number | undefined;
  /** Uses only this server, without failover. */
  readonly address?: Address | undefined;
  /** Replaces `readAnswer`. */
  readonly read?: ((response: ExchangeAnswer, address: Address) => Promise<Answer>) | undefined;
  /** Set by `decodedCall`. */
  readonly check?: AnswerCheck | undefined;
}

export interface HttpClientOptions<Address, Request> extends AnswerFormat {
  readonly settings: {
    readonly addresses: readonly Address[];
    readonly requestTimeoutMs?: number | undefined;
    readonly tls?: HttpPoolsOptions<Use>['tls'];
  };
  /** Pass `context.events`: the informer must know when the registry may have restarted. */
  readonly events: FailoverEvents;
  /** Measures the timeout of a request. The default is the system's clock. */
  readonly clock?: Clock;
  /** The most connections to one server. */
  readonly connections?: Readonly<Partial<Record<Use, number>>>;
  /** Sent with every request. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Wraps each attempt at one server, for a login, a session or a base path. It may call `send` several times. */
  readonly intercept?: (
    request: Request,
    address: Address,
    send: (request: HttpRequest<Address>) => Promise<Answer>,
  ) => Promise<Answer>;
}

/** All calls reject only if their signal is aborted. */
export interface HttpClient<Address = string, Request = HttpRequest<Address>> {
  /** The server in use. */
  readonly address: Address;
  readonly servers: ServerSet<Address>;
  call(request: Request): Promise<Answer>;
  /** Like `call`, but returns the body. If `decode` throws an `AnswerError`, the result is a bad answer. */
  json<T>(request: Request, decode: (body: unknown) => T): Promise<Result<T>>;
  /** Sends to one server, without failover and `intercept`. */
  send(address: Address, request: HttpRequest<Address>): Promise<Answer>;
  close(): Promise<void>;
}

const defaultTimeoutMs = 5_000;
const defaultConnections = { read: readConnections, write: 8, watch: 1, probe: 1, check: 1 };
/**
 * Reads change between two pools this often, and the idle one closes its connections. Otherwise, a load balancer that
 * chooses for each connection would show us one server for ever.
 */
const readTurnMs = 20_000;

/** Connects at the first call. */
export function createHttpClient<
  Address extends HttpAddress = string,
  Request extends HttpRequest<Address> = HttpRequest<Address>,
>(options: HttpClientOptions<Address, Request>): HttpClient<Address, Request> {
  const { events, intercept, clock = systemClock } = options;
  const { addresses, requestTimeoutMs = defaultTimeoutMs, tls } = options.settings;
  const [first, ...others] = addresses;
  if (first === undefined) throw new TypeError('a client without an address');
  const failover = createFailover({
    addresses: [first, ...others],
    events,
    clock,
    disconnect: (address): void => pools.disconnect(originOf(address)),
  });
  const { servers } = failover;
  const connections = { ...defaultConnections, ...options.connections };
  const createdMs = clock.monotonicMs();
  const isSecondTurn = (): boolean =>
    (clock.monotonicMs() - createdMs) % (2 * readTurnMs) >= readTurnMs;
  const pools = createHttpPools<Use | 'second-read'>({
    connections: { ...connections, 'second-read': connections.read },
    aside: ['probe', 'check'],
    connectTimeoutMs: requestTimeoutMs,
    tls,
    cut(origin, detail) {
      if (origin === originOf(servers.current)) events.interrupted(detail);
    },
  });

  const send = async (
    address: Address,
    request: HttpRequest<Address>,
    silence?: AbortSignal,
  ): Promise<Answer> => {
    const { method, body, signal, waitMs = 0 } = request;
    const origin = originOf(address);
    const path = (typeof address === 'string' ? address.slice(origin.length) : '') + request.path;
    const use = useOf(request);
    const headers = { ...options.headers, ...request.headers };
    if (body !== undefined) headers['content-type'] ??= 'application/json';
    try {
      const pool = pools.to(
        origin,
        use === 'read' && isSecondTurn() ? 'second-read' : use,
        servers.lookupOf(address),
      );
      const timeoutMs = requestTimeoutMs + waitMs;
      const response = await exchange(
        pool,
        { method, path, headers, body },
        timeoutMs,
        signal,
        silence,
        clock,
      );
      // Not for reads: their order relative to cut connections shows whether the registry was away.
      if (use === 'write') await nextBatch();
      return await (request.read?.(response, address) ?? readAnswer(response, options));
    } catch (error) {
      signal?.throwIfAborted();
      return { kind: 'failed', failure: pools.failure(error) };
    }
  };

  const call = (request: Request): Promise<Answer> => {
    const use = useOf(request);
    const attempt = async (address: Address, silence?: AbortSignal): Promise<Answer> => {
      const answer = await (intercept?.(request, address, (changed) =>
        send(address, changed, silence),
      ) ?? send(address, request, silence));
      return (answer.kind === 'ok' ? request.check?.(answer) : undefined) ?? answer;
    };
    const only = request.address ?? (use === 'watch' ? servers.current : undefined);
    if (only !== undefined)
      return use === 'check' ? attempt(only) : failover.askOnly(only, attempt);
    if (use !== 'write') return failover.ask('read', attempt);
    return failover.ask(request.method === 'GET' ? 'lookup' : 'write', attempt);
  };

  return {
    get address() {
      return servers.current;
    },
    servers,
    call,
    json: (request, decode) =>
      decodedCall(
        (check) => call({ ...request, check }),
        (body) => decode(body),
      ),
    send: (address, request) => send(address, request),
    close() {
      servers.stop();
      return pools.close();
    },
  };
}

function useOf({ use, method }: Pick<HttpRequest, 'use' | 'method'>): Use {
  return use ?? (method === 'GET' ? 'read' : 'write');
}

let batch: Promise<void> | undefined;

/**
 * Resolves for all callers at once, when the responses that have arrived are read. Each further step then runs for all of
 * them in a row, while the processor has its code cached. That saves a fifth of the main thread's time in an import.
 */
export function nextBatch(): Promise<void> {
  return (batch ??= endOfTurn().then(() => (batch = undefined)));
}
