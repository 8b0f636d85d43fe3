// The HTTP client for the addresses of one registry: connections for each use, deadlines, TLS and failover. Each driver
// creates its own requests and reads the answers.

import { setImmediate as endOfTurn } from 'node:timers/promises';
import { exchange, type ExchangeAnswer, type ExchangeRequest } from './exchange.ts';
import { createFailover, type Failover, type FailoverEvents } from './failover.ts';
import { createHttpPools, type HttpPoolsOptions } from './pools.ts';
import type { RegistryError } from '../result.ts';

export interface RegistryHttpOptions<Use extends string, Address> {
  readonly settings: {
    readonly addresses: readonly Address[];
    /** Limit of one call. */
    readonly requestTimeoutMs: number;
    readonly tls?: HttpPoolsOptions<Use>['tls'];
  };
  readonly connections: HttpPoolsOptions<Use>['connections'];
  readonly aside?: HttpPoolsOptions<Use>['aside'];
  readonly events: FailoverEvents;
}

export interface Sending {
  readonly signal?: AbortSignal | undefined;
  readonly silence?: AbortSignal | undefined;
  /** How long the server may wait for a change before it answers. */
  readonly waitMs?: number | undefined;
}

export interface RegistryHttp<Use extends string, Address> extends Failover<Address> {
  /** Sends to one address and reads the answer; rejects only when `signal` is aborted. */
  send<R>(
    address: Address,
    use: Use,
    request: ExchangeRequest,
    how: Sending,
    read: (answer: ExchangeAnswer) => R | Promise<R>,
  ): Promise<R | RegistryError>;
  close(): Promise<void>;
}

let turn: Promise<void> | undefined;

/**
 * Resolves for all callers at once, when the answers that have arrived are read. Each further step then runs for all of
 * them in a row, while the processor has its code at hand. That saves a fifth of the main thread's time in an import.
 */
function together(): Promise<void> {
  return (turn ??= endOfTurn().then(() => (turn = undefined)));
}

/** Returns the client; it connects when it is first used. */
export function createRegistryHttp<
  Use extends string,
  Address extends string | { readonly origin: string; readonly shown: string },
>(options: RegistryHttpOptions<Use, Address>): RegistryHttp<Use, Address> {
  const { settings, connections, aside, events } = options;
  const { addresses, requestTimeoutMs, tls } = settings;
  const [first] = addresses;
  if (first === undefined) throw new TypeError('a client without an address');
  const originOf = (address: Address): string =>
    typeof address === 'string' ? address : address.origin;
  const shownOf = (address: Address): string =>
    typeof address === 'string' ? address : address.shown;
  const failover = createFailover(first, addresses, shownOf, events);
  const pools = createHttpPools<Use>({
    connections,
    aside,
    connectTimeoutMs: requestTimeoutMs,
    tls,
    cut(origin, detail) {
      if (origin === originOf(failover.address)) events.interrupted(detail);
    },
  });
  return {
    get address() {
      return failover.address;
    },
    ask: (use, send, only) => failover.ask(use, send, only),
    async send(address, use, request, { signal, silence, waitMs = 0 }, read) {
      try {
        const pool = pools.to(originOf(address), use);
        const answer = await exchange(pool, request, requestTimeoutMs + waitMs, signal, silence);
        // Not for reads: their order against cut connections shows whether the registry was away.
        if (use === 'write') await together();
        return await read(answer);
      } catch (error) {
        signal?.throwIfAborted();
        return { kind: 'failed', failure: pools.failure(error) };
      }
    },
    close: () => pools.close(),
  };
}
