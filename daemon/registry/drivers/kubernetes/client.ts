// The client for the API server: ordinary requests, and watches, which are read line by line. It has its own transport,
// because the shared one knows neither proxies, nor client certificates that are renewed, nor streams.

import type { IncomingHttpHeaders } from 'node:http';
import type { Dispatcher } from 'undici';
import { errorMessage } from '../../../../proto/error-message.ts';
import { redact } from '../../../../proto/text/redact.ts';
import { sleep, systemClock } from '../../../support/clock.ts';
import { readAnswer, type AnswerFormat } from '../../http/answer.ts';
import { classifyError } from '../../http/call-failure.ts';
import { nextBatch } from '../../http/client.ts';
import { credentialsOf } from '../../http/credentials.ts';
import { exchange, type ExchangeRequest } from '../../http/exchange.ts';
import { badAnswer, type Result, type RegistryError } from '../../result.ts';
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

/** Returns the client of a cluster. It connects at the first call. */
export function createClient(
  { server, proxy }: Pick<KubeContext, 'server' | 'proxy'>,
  logins: Logins,
  timeoutMs: number,
): Client {
  const { origin, pathname } = new URL(server);
  const prefix = pathname.replace(/\/$/, '');
  let open:
    | { readonly tls: string; readonly calls: Dispatcher; readonly watches: Dispatcher }
    | undefined;

  /** Opens new connections if the certificate has changed. Calls in progress can still finish. */
  const connected = (login: Login) => {
    const tls = JSON.stringify(login.tls);
    if (open?.tls === tls) return open;
    void open?.calls.close();
    void open?.watches.close();
    open = {
      tls,
      calls: dispatcherOf(login.tls, proxy, timeoutMs, maxConcurrentCalls),
      watches: dispatcherOf(login.tls, proxy, timeoutMs),
    };
    return open;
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
  const exchanged = async (
    use: 'calls' | 'watches',
    method: ExchangeRequest['method'],
    path: string,
    body: object | undefined,
    signal: AbortSignal | undefined,
  ): Promise<Result<unknown>> => {
    for (let tries = 1; ; tries += 1) {
      const login = await loggedIn();
      signal?.throwIfAborted();
      if (!login.ok) return login;
      const request = {
        method,
        path: prefix + path,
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
        const dispatcher = bound(connected(login.value)[use], origin, login.value);
        answer = await exchange(dispatcher, request, timeoutMs, signal);
      } catch (error) {
        signal?.throwIfAborted();
        return { ok: false, error: failed(error) };
      }
      if (method !== 'GET') await nextBatch();
      if (await shouldRetry(login.value, answer.status, answer.headers, tries, signal)) continue;
      const read = await readAnswer(answer, format);
      return read.kind === 'ok' ? { ok: true, value: read.body } : { ok: false, error: read };
    }
  };
  const watched = async (
    path: string,
    event: (value: unknown) => void,
    signal: AbortSignal,
    tries: number,
  ): Promise<RegistryError | 'again' | undefined> => {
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
      const { statusCode, headers, body } = await connected(login.value).watches.request({
        origin,
        method: 'GET',
        path: prefix + path,
        headers: {
          ...agent,
          ...login.value.headers,
          ...login.value.impersonation,
          accept: 'application/json',
        },
        headersTimeout: timeoutMs,
        bodyTimeout: 0,
        signal: AbortSignal.any([signal, silence.signal]),
      });
      if (statusCode !== 200) {
        const text = redact(await body.text(), credentialsOf(login.value));
        const isPassing = await shouldRetry(login.value, statusCode, headers, tries, signal);
        return isPassing ? 'again' : rejectionIn(statusCode, text);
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
    async call(method, path, body, signal) {
      if (inFlight < maxConcurrentCalls) inFlight += 1;
      // A call that ends passes its place to the next one.
      else await new Promise<void>((resolve) => void waiting.push(resolve));
      try {
        signal?.throwIfAborted();
        return await exchanged('calls', method, path, body, signal);
      } finally {
        const next = waiting.shift();
        if (next === undefined) inFlight -= 1;
        else next();
      }
    },
    probe: (path) => exchanged('watches', 'GET', path, undefined, undefined),

    async watch(path, event, signal) {
      let ended: RegistryError | 'again' | undefined = 'again';
      for (let tries = 1; ended === 'again'; tries += 1) {
        ended = await watched(path, event, signal, tries);
      }
      return ended;
    },

    async close() {
      logins.close();
      await Promise.all([open?.calls.destroy(), open?.watches.destroy()]);
    },
  };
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

export function rejectionIn(status: number, body: string): RegistryError {
  return { kind: 'refused', status, ...errorOf(body) };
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
