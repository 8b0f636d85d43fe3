// The HTTP client for the agents or servers of one Consul datacenter, with keep-alive pools,
// deadlines, failover, TLS and the token. It reports different kinds of failures separately.

import type { ExchangeAnswer } from '../../http/exchange.ts';
import type { FailoverEvents } from '../../http/failover.ts';
import { LoginKeeper, tokenIn } from '../../http/login.ts';
import { createRegistryHttp } from '../../http/client.ts';
import { badAnswer, type RegistryError } from '../../result.ts';
import type { ConsulSettings } from './options.ts';

export interface Call {
  readonly method: 'GET' | 'PUT';
  /** With the query, already escaped. */
  readonly path: string;
  readonly body?: string;
  /**
   * The connection pool. The feed and writers must not wait for each other, and nothing may wait
   * for blocking queries.
   */
  readonly use: 'read' | 'write' | 'watch';
  readonly signal?: AbortSignal;
  /** How long the server may hold the answer back, in addition to the usual timeout. */
  readonly waitMs?: number;
  /** Uses only this address, without failover. */
  readonly address?: string;
}

/** From the headers of an answer. */
interface AnswerFacts {
  /** `X-Consul-Index`, or 0 if it is missing. */
  readonly index: number;
  /** Consul left out what the token may not see. */
  readonly filtered: boolean;
  /** False if the server knows no leader. The answer may then be outdated. */
  readonly knownLeader: boolean;
  /** Without an explicit right, nothing is visible. */
  readonly deniesByDefault: boolean;
  /** Other datacenters call instances at their WAN addresses (`translate_wan_addrs`). */
  readonly translates: boolean;
}

export type Answer =
  /** Status 2xx. `body` is parsed JSON. */
  { readonly kind: 'ok'; readonly body: unknown; readonly facts: AnswerFacts } | RegistryError;

export interface HttpClient {
  /** The address in use. */
  readonly address: string;
  /** Rejects only if `signal` is aborted. */
  call(call: Call): Promise<Answer>;
  close(): Promise<void>;
}

/**
 * Connections per address. Consul accepts 200 from one client address in total (consul.md,
 * "Blocking"), and other programs on the machine need some. With a higher value, more calls run at
 * the same time.
 */
const connections = { read: 8, write: 8, watch: 3 } as const;

/** Connects at the first call. */
export function createHttpClient(
  settings: Pick<ConsulSettings, 'addresses' | 'tls' | 'credentials' | 'requestTimeoutMs'>,
  nowMs: () => number,
  events: FailoverEvents,
): HttpClient {
  const http = createRegistryHttp<Call['use'], string>({ settings, connections, events });
  const { credentials } = settings;
  const file = credentials && 'tokenFile' in credentials ? credentials.tokenFile : undefined;
  const keeper = file === undefined ? undefined : new LoginKeeper(() => tokenIn(file), nowMs);
  const given = credentials && 'token' in credentials ? credentials.token : undefined;

  const send = (
    address: string,
    call: Call,
    token: string | undefined,
    silence?: AbortSignal,
  ): Promise<Answer> => {
    const { method, path, body, use, signal, waitMs } = call;
    const headers: Record<string, string> = { accept: 'application/json' };
    if (body !== undefined) headers['content-type'] = 'application/json';
    if (token !== undefined) headers['x-consul-token'] = token;
    return http.send(
      address,
      use,
      { method, path, headers, body },
      { signal, silence, waitMs },
      read,
    );
  };

  const ask = (call: Call, token: string | undefined): Promise<Answer> =>
    http.ask(
      call.use,
      (address, silence) => send(address, call, token, silence),
      // Load balancers cut blocking queries that take long. That is no reason to use another address.
      call.use === 'watch' ? http.address : call.address,
    );

  return {
    get address() {
      return http.address;
    },
    call: (call) =>
      keeper === undefined
        ? ask(call, given)
        : keeper.call(
            (token) => ask(call, token),
            // This also means that a valid token lacks a right. Then the file has no other one.
            (answer) => answer.kind === 'refused' && answer.status === 403,
          ),
    close: () => http.close(),
  };
}

function read({ status, headers, body: bytes }: ExchangeAnswer): Answer {
  const text = bytes.toString();
  if (status < 200 || status > 299) {
    // The body of a refused transaction names the operations that failed, so it is not cut.
    const message = status === 409 ? text : text.trim().slice(0, 500);
    // The leader limits writes (`request_limits`). It is there, and no other server can write.
    const isLimited = status === 503 && message.includes('rate limit exceeded');
    return { kind: 'refused', status: isLimited ? 429 : status, code: '', message };
  }
  try {
    const body: unknown = text === '' ? undefined : JSON.parse(text);
    return { kind: 'ok', body, facts: factsIn(headers) };
  } catch {
    return badAnswer(`answer that is not JSON: ${text.slice(0, 100)}`);
  }
}

function factsIn(headers: ExchangeAnswer['headers']): AnswerFacts {
  const index = Number(headers['x-consul-index'] ?? 0);
  return {
    index: Number.isSafeInteger(index) && index > 0 ? index : 0,
    filtered: headers['x-consul-results-filtered-by-acls'] === 'true',
    knownLeader: headers['x-consul-knownleader'] !== 'false',
    deniesByDefault: headers['x-consul-default-acl-policy'] === 'deny',
    translates: headers['x-consul-translate-addresses'] === 'true',
  };
}
