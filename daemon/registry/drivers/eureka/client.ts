// The HTTP client for the servers of one Eureka cluster, with keep-alive pools, deadlines, gzip,
// failover, TLS and basic authentication. It reports different kinds of failures separately.

import { readConnections } from '../../http/load-balancer.ts';
import { textOf, type ExchangeAnswer } from '../../http/exchange.ts';
import type { FailoverEvents } from '../../http/failover.ts';
import { createRegistryHttp } from '../../http/client.ts';
import { badAnswer, type RegistryError } from '../../result.ts';
import type { EurekaAddress, EurekaSettings } from './options.ts';

export interface Call {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** Below the base path, with the query, already escaped. */
  readonly path: string;
  readonly body?: string;
  /**
   * The connection pool. Reads must not wait for a queue of writes. `about` is for calls outside
   * the API. Their result shows nothing about the registry, and they only go to `address`.
   */
  readonly use: 'read' | 'write' | 'about';
  readonly signal?: AbortSignal;
  /** Uses only this server, without failover. It does not forward a write to the others. */
  readonly address?: EurekaAddress;
  /** `page`: the text of a page outside the API, whose path begins at the server's root. */
  readonly expects?: 'json' | 'text' | 'page';
}

type Answer =
  /**
   * Status 2xx. `body` is the text if that was requested, and otherwise parsed JSON, or `undefined`
   * if the answer is empty.
   */
  | { readonly kind: 'ok'; readonly status: number; readonly body: unknown }
  /** Eureka has no error codes of its own, so `code` is always empty if it refuses a call. */
  | RegistryError;

export interface HttpClient {
  /** The server in use. */
  readonly address: EurekaAddress;
  /** Rejects only if `signal` is aborted. */
  call(call: Call): Promise<Answer>;
  close(): Promise<void>;
}

const starting: RegistryError = {
  kind: 'failed',
  failure: {
    code: 'unreachable',
    interrupts: true,
    sent: false,
    detail:
      'the server refuses its lists and answers otherwise: it has started without its peers, and waits up to five minutes for applications',
  },
};

/** Connects at the first call. */
export function createHttpClient(
  settings: Pick<EurekaSettings, 'addresses' | 'tls' | 'requestTimeoutMs' | 'writeConnections'>,
  events: FailoverEvents,
): HttpClient {
  const http = createRegistryHttp<Call['use'], EurekaAddress>({
    settings,
    events,
    connections: { read: readConnections, write: settings.writeConnections, about: 1 },
    // The dashboard breaks off if an instance at Amazon has no `ami-id`. That is no interruption.
    aside: 'about',
  });

  /**
   * The session cookie of each server. Without it, a server with a login and Spring Security 5 creates
   * a session for each call, and keeps it for half an hour.
   */
  const sessions = new Map<string, string>();

  const send = (address: EurekaAddress, call: Call, silence?: AbortSignal): Promise<Answer> => {
    const { method, body, signal, expects = 'json' } = call;
    const headers: Record<string, string> = {
      accept: expects === 'json' ? 'application/json' : '*/*',
      'accept-encoding': 'gzip',
    };
    if (body !== undefined) headers['content-type'] = 'application/json';
    if (address.authorization !== undefined) headers.authorization = address.authorization;
    const session = sessions.get(address.origin);
    if (session !== undefined) headers.cookie = session;
    // The copy may have been written again by the time when the others receive a forwarded removal.
    if (call.address !== undefined) headers['x-netflix-discovery-replication'] = 'true';
    const path = expects === 'page' ? call.path : address.basePath + call.path;
    const request = { method, path, headers, body };
    return http.send(address, call.use, request, { signal, silence }, (answer) => {
      const cookies = [answer.headers['set-cookie'] ?? []].flat().join('\n');
      const next = /^\w*SESSION\w*=[^;\n]*/im.exec(cookies)?.[0];
      if (next !== undefined) sessions.set(address.origin, next);
      return read(answer, expects);
    });
  };

  /**
   * Returns true if a server refuses only its lists. A Netflix server does so for five minutes
   * after a start in which it got no data from its peers. Another server may have all of it.
   */
  const isStarting = async (address: EurekaAddress, call: Call, answer: Answer) => {
    if (answer.kind !== 'refused' || answer.status !== 403) return false;
    // Deltas are also refused by servers that have none. Single instances are never refused.
    if (call.method !== 'GET' || !/^\/apps(\/(?!delta\b)[^/?]+)?(\?|$)/.test(call.path))
      return false;
    const status = await send(address, {
      method: 'GET',
      path: '/status',
      use: 'about',
      expects: 'text',
    });
    return status.kind === 'ok';
  };

  return {
    get address() {
      return http.address;
    },
    async call(call) {
      const use = call.use === 'write' ? 'write' : 'read';
      const sent = (address: EurekaAddress, silence?: AbortSignal) => send(address, call, silence);
      if (call.address !== undefined) return http.ask(use, sent, call.address);
      return http.ask(use, async (address, silence) => {
        const answer = await sent(address, silence);
        return (await isStarting(address, call, answer)) ? starting : answer;
      });
    },
    close: () => http.close(),
  };
}

async function read(
  answer: ExchangeAnswer,
  expects: NonNullable<Call['expects']>,
): Promise<Answer> {
  const { status } = answer;
  const text = await textOf(answer);
  if (status < 200 || status > 299) {
    return { kind: 'refused', status, code: '', message: text.trim().slice(0, 200) };
  }
  if (expects !== 'json') return { kind: 'ok', status, body: text };
  if (text === '') return { kind: 'ok', status, body: undefined };
  try {
    return { kind: 'ok', status, body: JSON.parse(text) as unknown };
  } catch {
    return badAnswer(`answer that is not JSON: ${text.slice(0, 100)}`);
  }
}
