// The HTTP client for the agents or servers of one Consul datacenter. It adds the token, and knows Consul's errors.

import type { IncomingHttpHeaders } from 'node:http';
import { readAnswer } from '../../http/answer.ts';
import { createHttpClient, type HttpClient, type HttpRequest } from '../../http/client.ts';
import type { FailoverEvents } from '../../http/failover.ts';
import { TokenCache, tokenIn } from '../../http/login.ts';
import type { ConsulSettings } from './options.ts';

export type Client = Pick<HttpClient, 'address' | 'call' | 'close'>;

export const maxServiceWatches = 16;
/** Consul accepts 200 connections from one client address, and other programs on the machine need some. */
const connections = { read: 8, write: 8, watch: 3 + maxServiceWatches } as const;

export function createClient(
  settings: Pick<ConsulSettings, 'addresses' | 'tls' | 'credentials' | 'requestTimeoutMs'>,
  nowMs: () => number,
  events: FailoverEvents,
): Client & Pick<HttpClient, 'servers'> {
  const headers = { accept: 'application/json' };
  const http = createHttpClient({ settings, connections, events, headers, errorOf });
  const { credentials } = settings;
  const file = credentials && 'tokenFile' in credentials ? credentials.tokenFile : undefined;
  const login = file === undefined ? undefined : new TokenCache(() => tokenIn(file), nowMs);
  const fixedToken = credentials && 'token' in credentials ? credentials.token : undefined;

  const callWith = (request: HttpRequest, token: string | undefined) =>
    http.call(token === undefined ? request : { ...request, headers: { 'x-consul-token': token } });

  return {
    get address() {
      return http.address;
    },
    servers: http.servers,
    call: (request) =>
      login === undefined
        ? callWith(request, fixedToken)
        : login.call(
            (token) => callWith(request, token),
            // A valid token that lacks a permission also gets 403. The file then has no other token to try.
            (answer) => answer.kind === 'refused' && answer.status === 403,
          ),
    close: () => http.close(),
  };
}

/** Leaves the body of a successful answer unparsed. */
export const readAsText: HttpRequest['read'] = (response) =>
  readAnswer(response, { errorOf, parse: String });

/** Whether Consul has left out what the token may not read. */
export function isFiltered(headers: IncomingHttpHeaders): boolean {
  return headers['x-consul-results-filtered-by-acls'] === 'true';
}

function errorOf(
  body: string,
  status: number,
  headers: IncomingHttpHeaders,
): { message: string; status: number } {
  // The key/value store also answers 404 if the token may see none of the keys.
  if (status === 404 && isFiltered(headers)) return { message: 'Permission denied', status: 403 };
  // The body of a rejected transaction names the operations that failed, so it is not truncated.
  const message = status === 409 ? body : body.trim().slice(0, 500);
  // The leader limits writes (`request_limits`). It is there, and no other server can write.
  const isRateLimited = status === 503 && message.includes('rate limit exceeded');
  return { message, status: isRateLimited ? 429 : status };
}
