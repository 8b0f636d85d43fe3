// The HTTP client for one registry with several addresses: connection pools, deadlines, gzip,
// failover, TLS and the login token. It distinguishes the reasons of failures (servicecenter.md §2,
// §14).

import { textOf, type ExchangeAnswer } from '../../http/exchange.ts';
import type { FailoverEvents } from '../../http/failover.ts';
import { createRegistryHttp } from '../../http/client.ts';
import { badAnswer, type RegistryError } from '../../result.ts';
import type { ServiceCenterSettings } from './options.ts';
import { createLogin } from './login.ts';

export interface Call {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** Path with query, already escaped. */
  readonly path: string;
  readonly domain: string;
  readonly body?: string | Buffer | undefined;
  /** Which connections to use. Reads must not wait for queued writes. */
  readonly use: 'read' | 'write';
  /** Requests gzip, for large answers. */
  readonly large?: boolean | undefined;
  /**
   * For calls whose answer is usually the same as the last one. With `again`, an identical answer
   * is returned as `isSame`, without its body. With `anew`, the body is always returned.
   */
  readonly repeats?: 'anew' | 'again' | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Uses only this address, without failover. */
  readonly address?: string | undefined;
}

/** The result of a call. */
export type Answer =
  /** 2xx. `body` is `undefined` if the answer is empty, or if its content type is not JSON. */
  | {
      readonly kind: 'ok';
      readonly status: number;
      readonly body: unknown;
      readonly summary: string;
      /**
       * True if the answer to a repeated call is identical to the last one. Then there is no body.
       */
      readonly isSame?: boolean;
    }
  /** The code of a refusal is ServiceCenter's `errorCode`, or empty if there is none. */
  | RegistryError;

export interface Client {
  /** The address in use. */
  readonly address: string;
  /** Rejects only when `signal` is aborted. */
  call(call: Call): Promise<Answer>;
  close(): Promise<void>;
}

/**
 * Connections for reads, per address. With a higher value, the details of services are read faster
 * after a start.
 */
const readConnections = 8;

/** Returns the client. It connects at the first call. */
export function createClient(
  settings: Pick<
    ServiceCenterSettings,
    'addresses' | 'tls' | 'credentials' | 'requestTimeoutMs' | 'writeConnections'
  >,
  nowMs: () => number,
  events: FailoverEvents,
): Client {
  const http = createRegistryHttp<Call['use'], string>({
    settings,
    events,
    connections: { read: readConnections, write: settings.writeConnections },
  });
  /** The last answers to repeated calls, as they were received, by domain, address and path. */
  const last = new Map<string, Buffer>();

  const readRepeated = async (key: string, given: ExchangeAnswer, isKnown: boolean) => {
    const isSame = given.status === 200 && last.get(key)?.equals(given.body) === true;
    if (isSame && isKnown) {
      return { kind: 'ok', status: 200, body: undefined, summary: '', isSame } as const;
    }
    const answer = await read(given);
    if (answer.kind === 'ok') last.set(key, given.body);
    else last.delete(key);
    return answer;
  };

  const send = (
    address: string,
    call: Call,
    token: string | undefined,
    silence?: AbortSignal,
  ): Promise<Answer> => {
    const { method, path, body, use, signal, repeats } = call;
    // Headers consist of bytes, which the server reads as UTF-8.
    const domain = Buffer.from(call.domain).toString('latin1');
    const headers: Record<string, string> = { 'x-domain-name': domain };
    if (body !== undefined) headers['content-type'] = 'application/json';
    if (call.large === true) headers['accept-encoding'] = 'gzip';
    if (token !== undefined) headers.authorization = `Bearer ${token}`;
    const request = { method, path, headers, body };
    return http.send(address, use, request, { signal, silence }, (given) =>
      repeats === undefined
        ? read(given)
        : readRepeated(`${call.domain} ${address}${path}`, given, repeats === 'again'),
    );
  };

  const { credentials } = settings;
  const keeper =
    credentials &&
    createLogin(credentials, nowMs, (body) =>
      http.ask('read', (address, silence) => {
        const call = {
          method: 'POST',
          path: '/v4/token',
          domain: 'default',
          body,
          use: 'read',
        } as const;
        return send(address, call, undefined, silence);
      }),
    );

  const ask = (call: Call, token?: string): Promise<Answer> =>
    http.ask(call.use, (address, silence) => send(address, call, token, silence), call.address);

  return {
    get address() {
      return http.address;
    },
    // Without a token, nothing is sent. So the login must come first, or its refusal would count as
    // an answer to the call.
    call: (call) =>
      keeper === undefined
        ? ask(call)
        : keeper.call(
            (token) => ask(call, token),
            (answer) => answer.kind === 'refused' && answer.status === 401 && !isUnscoped(answer),
            // The account's roles are part of the token.
            (answer) => answer.kind === 'refused' && answer.status === 403,
          ),
    close: () => http.close(),
  };
}

/**
 * Returns whether a 2.x with logins did not find a service that the call is about. It says so only to
 * accounts that are no administrators, and like for an invalid token.
 */
export function isUnscoped(answer: Answer): answer is Extract<Answer, { kind: 'refused' }> {
  return (
    answer.kind === 'refused' &&
    answer.status === 401 &&
    /no valid reso\w+ scope/.test(answer.message)
  );
}

async function read(answer: ExchangeAnswer): Promise<Answer> {
  const { status, headers } = answer;
  const text = await textOf(answer);
  const json = (headers['content-type'] ?? '').includes('json');
  if (status < 200 || status > 299) {
    const { code, message } = errorOf(text);
    return { kind: 'refused', status, code, message };
  }
  const summary = String(headers['x-schema-summary'] ?? '');
  if (!json || text === '') return { kind: 'ok', status, body: undefined, summary };
  try {
    return { kind: 'ok', status, body: JSON.parse(text) as unknown, summary };
  } catch {
    return badAnswer(`answer that is not JSON: ${text.slice(0, 100)}`);
  }
}

function errorOf(text: string): { readonly code: string; readonly message: string } {
  try {
    const body = JSON.parse(text) as {
      errorCode?: unknown;
      errorMessage?: unknown;
      detail?: unknown;
    };
    const parts = [body.errorMessage, body.detail].filter((part) => typeof part === 'string');
    return {
      code: typeof body.errorCode === 'string' ? body.errorCode : '',
      message: parts.join(': ').slice(0, 500),
    };
  } catch {
    return { code: '', message: text.trim().slice(0, 200) };
  }
}
