// The client for the API server: ordinary requests, and watches, which are read line by line. It has its own transport,
// because the shared one knows neither proxies, nor client certificates that are renewed, nor streams.

import type { IncomingHttpHeaders } from 'node:http';
import { errors, type Dispatcher } from 'undici';
import { errorMessage } from '../../../../proto/error-message.ts';
import { redact } from '../../../../proto/text/redact.ts';
import { sleep, systemClock } from '../../../support/clock.ts';
import { Emitter } from '../../../../proto/system/emitter.ts';
import { serverAt, type ServerAddress } from '../../http/addresses.ts';
import { readAnswer, type Answer, type AnswerFormat } from '../../http/answer.ts';
import { classifyError } from '../../http/call-failure.ts';
import { nextBatch } from '../../http/client.ts';
import { credentialsOf } from '../../http/credentials.ts';
import { exchange, type ExchangeRequest } from '../../http/exchange.ts';
import { createFailover, type Failover } from '../../http/failover.ts';
import { badAnswer, type Result, type RegistryError } from '../../result.ts';
import type { ServerSet } from '../../servers/server-set.ts';
import { dispatcherOf } from './dispatcher.ts';
import type { KubeContext } from './kubeconfig.ts';
import type { Login, Logins } from './login.ts';

/** Leaves the server's capacity to its other users. */
const maxConcurrentCalls = 24;
/** Identifies the writer in the history of an object's fields. */
const agent = { 'user-agent': 'servicecenter-syncer' };
/**
 * A watch receives something every minute. If it receives nothing for this time, its connection is
 * dead.
 */
const silenceMs = 90_000;

/**
 * An overloaded server rejects calls, and says after how many seconds they may be repeated. A longer
 * pause than this is reported instead. The number of repetitions is that of client-go.
 */
const maxRetryAfterSeconds = 10;
const maxRetries = 10;

/** Every answer has a body. */
const format: AnswerFormat = { errorOf, parse: (json): unknown => JSON.parse(json) };

export interface Client {
  /**
   * Waits if too many other calls are in progress. The timeout applies only to the call itself.
   */
  call(
    method: ExchangeRequest['method'],
    path: string,
    body?: object,
    signal?: AbortSignal,
  ): Promise<Result<unknown>>;
  /** A GET that does not wait for other calls, to check whether the server answers. */
  probe(path: string): Promise<Result<unknown>>;
  /**
   * Passes each line of a watch to `event` as JSON, until the watch ends. Returns `undefined` if it
   * ended normally.
   */
  watch(
    path: string,
    event: (value: unknown) => void,
    signal: AbortSignal,
  ): Promise<RegistryError | undefined>;
  close(): Promise<void>;
}

export interface ClusterClient extends Client {
  readonly servers: ServerSet<string>;
  /** Another server is in use, or the name of this one leads elsewhere. */
  readonly moved: Emitter;
  /** Like `probe`, at one server. */
  probeAt(server: string, path: string): Promise<Result<unknown>>;
}

interface Call {
  readonly pool: 'calls' | 'watches';
  readonly method: ExchangeRequest['method'];
  readonly path: string;
  readonly body?: object | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Returns the client of a cluster. It connects at the first call. */
export function createClient(
  {
    server: first,
    otherServers = [],
    proxy,
  }: Pick<KubeContext, 'server' | 'otherServers' | 'proxy'>,
  logins: Logins,
  timeoutMs: number,
): ClusterClient {
  const open = new Map<
    string,
    Readonly<Record<Call['pool'], Dispatcher> & { tls: string } & ServerAddress>
  >();
  const moved = new Emitter();
  /** The watches at the server in use. The next server may have other data, so they end with an error, and list again. */
  let watching = { server: first, end: new AbortController() };

  const leave = (): void => {
    watching.end.abort(new errors.SocketError('another server is in use'));
    watching = { server: servers.current, end: new AbortController() };
    moved.emit();
  };
  const disconnect = async (server: string): Promise<void> => {
    const pools = open.get(server);
    open.delete(server);
    const reason = new errors.SocketError(`the connections to ${server} were closed`);
    await Promise.all([pools?.calls.destroy(reason), pools?.watches.destroy(reason)]);
  };
  const failover: Failover<string> = createFailover({
    addresses: [first, ...otherServers],
    // The source reports answers and failures itself.
    events: {
      answered: () => undefined,
      interrupted() {
        if (watching.server !== servers.current) leave();
      },
    },
    disconnect(server) {
      if (server === servers.current) leave();
      void disconnect(server);
    },
  });
  const { servers } = failover;
  let isClosed = false;

  /** Opens new connections if the certificate has changed. Calls in progress can still finish. */
  const connected = (server: string, login: Login) => {
    if (isClosed) throw new errors.ClientClosedError();
    const tls = JSON.stringify(login.tls);
    const before = open.get(server);
    if (before?.tls === tls) return before;
    void before?.calls.close();
    void before?.watches.close();
    const lookup = servers.lookupOf(server);
    const pools = {
      ...serverAt(new URL(server.replace(/[?#].*/, ''))),
      tls,
      calls: dispatcherOf(login.tls, proxy, timeoutMs, { lookup, connections: maxConcurrentCalls }),
      watches: dispatcherOf(login.tls, proxy, timeoutMs, { lookup }),
    };
    open.set(server, pools);
    return pools;
  };
  const loggedIn = async (): Promise<Result<Login>> => {
    try {
      return { ok: true, value: await logins.now() };
    } catch (error) {
      const message = errorMessage(error);
      return { ok: false, error: { kind: 'refused', status: 401, code: 'Login', message } };
    }
  };
  /** Returns whether to repeat a rejected call, after the pause that the server has asked for. */
  const shouldRetry = async (
    login: Login,
    status: number,
    headers: IncomingHttpHeaders,
    tries: number,
    signal: AbortSignal | undefined,
  ): Promise<boolean> => {
    if (status === 401) {
      // The token may have been renewed after we read it.
      logins.refused(login);
      return tries === 1;
    }
    logins.accepted(login);
    const seconds = status === 429 ? Number(headers['retry-after']) : NaN;
    if (!(seconds <= maxRetryAfterSeconds) || tries > maxRetries) return false;
    await sleep(systemClock, 1_000 * seconds, signal);
    return true;
  };
  const failed = (error: unknown): RegistryError => ({
    kind: 'failed',
    failure: classifyError(error),
  });
  const send = async (
    { pool, method, path, body, signal }: Call,
    server: string,
    abandoned?: AbortSignal,
  ): Promise<Answer> => {
    for (let tries = 1; ; tries += 1) {
      const login = await loggedIn();
      signal?.throwIfAborted();
      if (!login.ok) return login.error;
      const request = {
        method,
        headers: {
          ...agent,
          ...login.value.headers,
          accept: 'application/json',
          ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        },
        body: body === undefined ? undefined : JSON.stringify(body),
      };
      let answer;
      try {
        const { origin, basePath, [pool]: agentOfPool } = connected(server, login.value);
        const dispatcher = bound(agentOfPool, origin, login.value);
        answer = await exchange(
          dispatcher,
          { ...request, path: basePath + path },
          timeoutMs,
          signal,
          abandoned,
        );
      } catch (error) {
        signal?.throwIfAborted();
        return failed(error);
      }
      if (method !== 'GET') await nextBatch();
      if (await shouldRetry(login.value, answer.status, answer.headers, tries, signal)) continue;
      const read = await readAnswer(answer, format);
      if (read.kind === 'refused') return withPause(read, answer.headers['retry-after']);
      const isForeign = read.kind === 'ok' && path.startsWith('/api') && !isApiObject(read.body);
      return isForeign ? badAnswer(`${method} ${path} gave no object of the API`) : read;
    }
  };
  const exchanged = async (call: Call): Promise<Result<unknown>> =>
    resultOf(
      await failover.ask(call.method === 'GET' ? 'read' : 'write', (server, abandoned) =>
        send(call, server, abandoned),
      ),
    );
  const watched = async (
    path: string,
    event: (value: unknown) => void,
    signal: AbortSignal,
    tries: number,
  ): Promise<RegistryError | 'again' | undefined> => {
    const { server, end } = watching;
    const login = await loggedIn();
    if (!login.ok) return login.error;
    const silence = new AbortController();
    const quiet = (): NodeJS.Timeout =>
      setTimeout(() => {
        silence.abort(new DOMException(`a watch was silent for ${silenceMs} ms`, 'TimeoutError'));
      }, silenceMs).unref();
    let timer = quiet();
    let isBegun = false;
    try {
      const { origin, basePath, watches } = connected(server, login.value);
      const { statusCode, headers, body } = await watches.request({
        origin,
        method: 'GET',
        path: basePath + path,
        headers: {
          ...agent,
          ...login.value.headers,
          ...login.value.impersonation,
          accept: 'application/json',
        },
        headersTimeout: timeoutMs,
        bodyTimeout: 0,
        signal: AbortSignal.any([signal, silence.signal, end.signal]),
      });
      if (statusCode !== 200) {
        const text = redact(await body.text(), credentialsOf(login.value));
        const isPassing = await shouldRetry(login.value, statusCode, headers, tries, signal);
        return isPassing ? 'again' : rejectionIn(statusCode, text, headers['retry-after']);
      }
      isBegun = true;
      let rest = '';
      body.setEncoding('utf8');
      for await (const chunk of body) {
        clearTimeout(timer);
        timer = quiet();
        const lines = (rest + String(chunk)).split('\n');
        rest = lines.pop() ?? '';
        for (const line of lines) {
          const value = parsed(line);
          if (value === undefined) return badAnswer(`a watch gave no JSON: ${line.slice(0, 100)}`);
          event(value);
        }
      }
      return undefined;
    } catch (error) {
      if (end.signal.aborted) return failed(end.signal.reason);
      // Load balancers cut watches in which nothing happens, often after less than a minute. The
      // next call shows whether the server works.
      return isBegun || signal.aborted || silence.signal.aborted ? undefined : failed(error);
    } finally {
      clearTimeout(timer);
    }
  };
  const waiting: (() => void)[] = [];
  let inFlight = 0;

  return {
    servers,
    moved,
    async call(method, path, body, signal) {
      if (inFlight < maxConcurrentCalls) inFlight += 1;
      // A call that ends passes its place to the next one.
      else await new Promise<void>((resolve) => void waiting.push(resolve));
      try {
        signal?.throwIfAborted();
        return await exchanged({ pool: 'calls', method, path, body, signal });
      } finally {
        const next = waiting.shift();
        if (next === undefined) inFlight -= 1;
        else next();
      }
    },
    probe: (path) => exchanged({ pool: 'watches', method: 'GET', path }),
    probeAt: async (server, path) =>
      resultOf(await send({ pool: 'watches', method: 'GET', path }, server)),

    async watch(path, event, signal) {
      let ended: RegistryError | 'again' | undefined = 'again';
      for (let tries = 1; ended === 'again'; tries += 1) {
        ended = await watched(path, event, signal, tries);
      }
      return ended;
    },

    async close() {
      logins.close();
      servers.stop();
      isClosed = true;
      await Promise.all([...open.keys()].map(disconnect));
    },
  };
}

function isApiObject(body: unknown): boolean {
  return typeof body === 'object' && body !== null && ('kind' in body || 'metadata' in body);
}

function resultOf(answer: Answer): Result<unknown> {
  return answer.kind === 'ok' ? { ok: true, value: answer.body } : { ok: false, error: answer };
}

/** An agent can call several servers, but `exchange` expects only one, and one value for each header. */
function bound(
  dispatcher: Dispatcher,
  origin: string,
  { impersonation }: Login,
): Pick<Dispatcher, 'dispatch'> {
  return {
    dispatch(options: Dispatcher.DispatchOptions, handler: Dispatcher.DispatchHandler) {
      const headers = { ...(options.headers as ExchangeRequest['headers']), ...impersonation };
      // By default, undici would close the connection after each DELETE with a body.
      return dispatcher.dispatch({ ...options, origin, headers, reset: false }, handler);
    },
  };
}

/** An error within a watch has no headers, so its `Status` names the pause. */
export function rejectionIn(status: number, body: string, retryAfter?: unknown): RegistryError {
  const { details } = (parsed(body) ?? {}) as { details?: { retryAfterSeconds?: unknown } | null };
  const seconds = retryAfter ?? details?.retryAfterSeconds;
  return withPause({ kind: 'refused', status, ...errorOf(body) }, seconds);
}

function withPause(error: Extract<Answer, { kind: 'refused' }>, seconds: unknown): RegistryError {
  return Number(seconds) > 0 ? { ...error, retryAfterMs: 1_000 * Number(seconds) } : error;
}

/** Reads a `Status` object. A proxy may answer with anything else. */
function errorOf(body: string): { readonly code: string; readonly message: string } {
  const status = parsed(body) as { reason?: unknown; message?: unknown } | undefined;
  return {
    code: typeof status?.reason === 'string' ? status.reason : '',
    message: typeof status?.message === 'string' ? status.message : body.slice(0, 300),
  };
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
