// What Nacos adds to the shared HTTP client: forms, context paths, the login, and the format of its errors.

import type { Answer, AnswerFormat } from '../../http/answer.ts';
import { createHttpClient, type HttpClient, type HttpRequest } from '../../http/client.ts';
import type { FailoverEvents } from '../../http/failover.ts';
import { createServerTokens } from './login.ts';
import type { NacosAddress, NacosSettings } from './options.ts';

/** `path` lacks the context path and the query. */
export interface Call extends Pick<
  HttpRequest<NacosAddress>,
  'method' | 'path' | 'use' | 'signal' | 'address' | 'check'
> {
  /** The body of a POST, otherwise the query. */
  readonly form: URLSearchParams;
  /** For a server that does not read the body. */
  readonly isFormInQuery?: boolean;
}

export interface NacosClient extends Pick<
  HttpClient<NacosAddress, Call>,
  'address' | 'servers' | 'call' | 'close'
> {
  /** Returns the login token for this server, or `undefined` if none is required or available. */
  token(address: NacosAddress): Promise<string | undefined>;
}

type Send = (request: HttpRequest<NacosAddress>) => Promise<Answer>;

/** The reason for a rejection may follow the name of the service, which can have 512 characters. */
const maxMessageLength = 800;
const defaultContextPath = '/nacos';
/** A call that 1.x and 2.x have, and that needs no permissions. */
const probe: Call = { method: 'GET', path: '/v1/ns/operator/metrics', form: new URLSearchParams() };

const format: AnswerFormat = {
  // `/v1` answers a write with the plain word.
  parse: (text): unknown => (text === 'ok' ? text : JSON.parse(text)),
  errorOf,
};

/** Connects at the first call. */
export function createNacosClient(
  settings: Pick<
    NacosSettings,
    'addresses' | 'tls' | 'requestTimeoutMs' | 'writeConnections' | 'credentials'
  >,
  events: FailoverEvents,
): NacosClient {
  /** Detected for the addresses that have no path. */
  const contextPaths = new Map<NacosAddress, string>();

  const sendInContext = async (
    send: Send,
    address: NacosAddress,
    call: Call,
    token?: string,
  ): Promise<Answer> => {
    const known = address.basePath || contextPaths.get(address);
    if (known !== undefined) return send(requestOf(call, known, token));
    const first = await send(requestOf(call, defaultContextPath, token));
    // A 2.x server lacks the calls of 3.x, and something else may answer outside its context path.
    const isDefault =
      !isMissing(first) || !isMissing(await send(requestOf(probe, defaultContextPath, token)));
    const answer = isDefault ? first : await send(requestOf(call, '', token));
    if (answer.kind === 'ok') contextPaths.set(address, isDefault ? defaultContextPath : '');
    return isMissing(answer) ? first : answer;
  };

  const tokens = createServerTokens(settings.credentials, async (address, form) => {
    const send: Send = (request) => http.send(address, request);
    const logIn = (path: string): Promise<Answer> =>
      sendInContext(send, address, { method: 'POST', path, form, use: 'read' });
    const answer = await logIn('/v3/auth/user/login');
    return answer.kind === 'refused' && answer.status === 404 ? logIn('/v1/auth/login') : answer;
  });

  const sendWithLogin = async (call: Call, address: NacosAddress, send: Send): Promise<Answer> => {
    const login = await tokens.get(address);
    const loginError = login.kind === 'token' ? undefined : login.error;
    if (loginError?.kind === 'failed' && loginError.failure.code !== 'bad-answer')
      return loginError;
    // An open server needs no login, and may reject it. So the call is also sent without a token.
    const token = login.kind === 'token' ? login.value : undefined;
    const answer = await sendInContext(send, address, call, token);
    if (answer.kind !== 'refused' || ![401, 403].includes(answer.status)) return answer;
    if (loginError !== undefined) return loginError;
    if (token === undefined) return { ...answer, message: loginRequired(answer.message) };
    // A token may become invalid early, because the server was restarted or its secret was changed.
    if (!tokens.forget(address, token)) return answer;
    const next = await tokens.get(address);
    return next.kind === 'token' ? sendInContext(send, address, call, next.value) : next.error;
  };

  const http: HttpClient<NacosAddress, Call> = createHttpClient({
    ...format,
    settings,
    events,
    connections: { write: settings.writeConnections },
    headers: { 'accept-encoding': 'gzip' },
    intercept: sendWithLogin,
  });

  return {
    get address() {
      return http.address;
    },
    servers: http.servers,
    call: (call) => http.call(call),
    async token(address) {
      const login = await tokens.get(address);
      return login.kind === 'token' ? login.value : undefined;
    },
    close: () => http.close(),
  };
}

function requestOf(
  { method, path, form, isFormInQuery = false, use, signal }: Call,
  contextPath: string,
  token: string | undefined,
): HttpRequest<NacosAddress> {
  // 1.x and 2.0 read only the second header.
  const headers: Record<string, string> =
    token === undefined ? {} : { accessToken: token, authorization: `Bearer ${token}` };
  const fields = form.toString();
  if (method !== 'POST' || isFormInQuery) {
    return { method, path: `${contextPath}${path}?${fields}`, headers, use, signal };
  }
  headers['content-type'] = 'application/x-www-form-urlencoded';
  return { method, path: contextPath + path, headers, body: fields, use, signal };
}

/** Web servers also answer 405 if they have nothing at a path. */
function isMissing(answer: Answer): boolean {
  return answer.kind === 'refused' && [404, 405].includes(answer.status);
}

/** By default, a 3.x server requires a login for these calls, but only says that a user was not found. */
function loginRequired(reason: string): string {
  return `it asks for a login: give registry.credentials.account and .password (it said: ${reason})`;
}

/** An error is JSON (`{code, message, data}`), or plain text if a filter rejected the call. */
function errorOf(text: string): { readonly code: string; readonly message: string } {
  let body: Readonly<Record<string, unknown>> = {};
  try {
    body = Object(JSON.parse(text)) as typeof body;
  } catch {
    // The text itself is the message.
  }
  const reason = [body.data, body.message].find((each) => typeof each === 'string' && each !== '');
  return {
    code: typeof body.code === 'number' ? String(body.code) : '',
    message: (typeof reason === 'string' ? reason : text).trim().slice(0, maxMessageLength),
  };
}
