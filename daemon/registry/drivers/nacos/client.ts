// The HTTP client for the servers of one Nacos cluster, with failover and login.

import { readConnections } from '../../http/load-balancer.ts';
import { textOf } from '../../http/exchange.ts';
import type { FailoverEvents } from '../../http/failover.ts';
import { createRegistryHttp } from '../../http/client.ts';
import { badAnswer, type RegistryError } from '../../result.ts';
import type { NacosAddress, NacosSettings } from './options.ts';
import { createTokenCache } from './login.ts';

export interface Call {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** Without the base path. */
  readonly path: string;
  /** Sent as a form with POST, otherwise as the query. */
  readonly form: URLSearchParams;
  /** Which connections to use. Reads must not wait for queued writes. */
  readonly use: 'read' | 'write';
  readonly signal?: AbortSignal;
  /** Uses only this server, without failover. */
  readonly address?: NacosAddress;
}

/** The result of a call. `body` is parsed JSON. */
export type Answer = { readonly kind: 'ok'; readonly body: unknown } | RegistryError;

export interface HttpClient {
  /** The server in use. */
  readonly address: NacosAddress;
  /** Rejects only when `signal` is aborted. */
  call(call: Call): Promise<Answer>;
  /** Returns the login token for this server, or `undefined` if none is required or available. */
  token(address: NacosAddress): Promise<string | undefined>;
  close(): Promise<void>;
}

/** A call that 2.x has, and that needs no permissions. */
const probe: Call = {
  method: 'GET',
  path: '/v1/ns/operator/metrics',
  use: 'read',
  form: new URLSearchParams(),
};

/** Returns the client. It connects at the first call. */
export function createHttpClient(
  settings: Pick<
    NacosSettings,
    'addresses' | 'tls' | 'requestTimeoutMs' | 'writeConnections' | 'credentials'
  >,
  events: FailoverEvents,
): HttpClient {
  const http = createRegistryHttp<Call['use'], NacosAddress>({
    settings,
    events,
    connections: { read: readConnections, write: settings.writeConnections },
  });

  /** Context paths that answers have shown, for addresses without a path. */
  const found = new Map<NacosAddress, string>();

  const sendOnce = async (
    address: NacosAddress,
    call: Call,
    token: string | undefined,
    silence?: AbortSignal,
  ): Promise<Answer> => {
    const known = address.basePath || found.get(address);
    if (known !== undefined) return sendTo(address, known, call, token, silence);
    const [usual, other] = ['/nacos', ''] as const;
    const first = await sendTo(address, usual, call, token, silence);
    // A 2.x server lacks calls of 3.x, and something else may answer outside its context path.
    const isThere =
      !isMissing(first) || !isMissing(await sendTo(address, usual, probe, token, silence));
    const answer = isThere ? first : await sendTo(address, other, call, token, silence);
    if (answer.kind === 'ok') found.set(address, isThere ? usual : other);
    return isMissing(answer) ? first : answer;
  };

  const sendTo = (
    address: NacosAddress,
    basePath: string,
    call: Call,
    token: string | undefined,
    silence?: AbortSignal,
  ): Promise<Answer> => {
    const { method, use, signal } = call;
    const headers: Record<string, string> = { 'accept-encoding': 'gzip' };
    const inQuery = method !== 'POST';
    if (!inQuery) headers['content-type'] = 'application/x-www-form-urlencoded';
    if (token !== undefined) headers.accessToken = token;
    const form = call.form.toString();
    const request = {
      method,
      headers,
      body: inQuery ? undefined : form,
      path: basePath + call.path + (inQuery ? `?${form}` : ''),
    };
    return http.send(address, use, request, { signal, silence }, async (answer) =>
      answerOf(answer.status, await textOf(answer)),
    );
  };

  const tokens = createTokenCache(settings.credentials, async (address, form) => {
    const login = (path: string): Promise<Answer> =>
      sendOnce(address, { method: 'POST', path, form, use: 'read' }, undefined);
    const answer = await login('/v3/auth/user/login');
    const isOld = answer.kind === 'refused' && answer.status === 404;
    return isOld ? login('/v1/auth/login') : answer;
  });

  const send = async (
    address: NacosAddress,
    call: Call,
    silence?: AbortSignal,
  ): Promise<Answer> => {
    const token = await tokens.get(address);
    const error = token.kind === 'trouble' ? token.trouble : undefined;
    if (error?.kind === 'failed' && error.failure.code !== 'bad-answer') return error;
    // An open server needs no login, and may refuse it. So the call is sent without a token, too.
    const answer = await sendOnce(
      address,
      call,
      token.kind === 'token' ? token.value : undefined,
      silence,
    );
    // A token may become invalid early, because the server was restarted or its secret was changed.
    const refused = answer.kind === 'refused' && (answer.status === 401 || answer.status === 403);
    if (!refused) return answer;
    if (token.kind === 'trouble') return token.trouble;
    if (token.value === undefined) return { ...answer, message: loginRequired(answer.message) };
    if (!tokens.forget(address, token.value)) return answer;
    const next = await tokens.get(address);
    if (next.kind === 'trouble') return next.trouble;
    return sendOnce(address, call, next.value, silence);
  };

  return {
    get address() {
      return http.address;
    },
    call: (call) =>
      http.ask(call.use, (address, silence) => send(address, call, silence), call.address),
    async token(address) {
      const token = await tokens.get(address);
      return token.kind === 'token' ? token.value : undefined;
    },
    close: () => http.close(),
  };
}

/** Web servers also answer 405 if they have nothing at a path. */
function isMissing(answer: Answer): boolean {
  return answer.kind === 'refused' && [404, 405].includes(answer.status);
}

/**
 * By default, a 3.x server requires a login for these calls, but its message only says that a user
 * was not found.
 */
function loginRequired(reason: string): string {
  return `it asks for a login: give registry.credentials.account and .password (it said: ${reason})`;
}

interface ErrorBody {
  readonly code?: unknown;
  readonly data?: unknown;
  readonly message?: unknown;
}

/**
 * Nacos returns the reason of a rejection as JSON (`{code, message, data}`), or as plain text if a
 * filter refused the call. `/v1` answers `ok`.
 */
function answerOf(status: number, text: string): Answer {
  let body: unknown;
  try {
    body = JSON.parse(text);
  } catch {
    if (status >= 200 && status < 300) {
      if (text === 'ok') return { kind: 'ok', body: text };
      return badAnswer(`answer that is not JSON: ${text.slice(0, 100)}`);
    }
  }
  if (status >= 200 && status < 300) return { kind: 'ok', body };
  const { code, data, message } = (typeof body === 'object' ? (body ?? {}) : {}) as ErrorBody;
  const reason = [data, message].find((each) => typeof each === 'string' && each !== '');
  return {
    kind: 'refused',
    status,
    code: typeof code === 'number' ? String(code) : '',
    message: (typeof reason === 'string' ? reason : text).trim().slice(0, 200),
  };
}
