// HTTP to servers that may be behind a proxy: webhooks, sign-in, Kubernetes, and the downloads of `syncer import`.
// The route is chosen while connecting, so no request is sent twice. That is why `http://` asks for a tunnel first: a
// refused tunnel is the proxy's answer, but a 403 for a plain request may be the server's.
// Webhooks and sign-in prefer a variable's proxy, because a receiver may accept only the proxy's address.

import type { Socket } from 'node:net';
import { unescape } from 'node:querystring';
import { Agent, buildConnector, errors, Pool, ProxyAgent, type Dispatcher } from 'undici';
import { ProxyError, readProxy, type HttpProxy } from '../../../proto/proxy/url.ts';
import { environmentProxy } from '../../../proto/proxy/variables.ts';
import { trustSystemCas } from '../system-ca.ts';
import { proxiesFor, webVariables } from './environment-proxy.ts';
import { forwarding, NoTunnel } from './forward.ts';
import { connectThrough, withRemedy, type TlsOptions } from './http-proxy.ts';
import { race, type AllFailed, type Attempt } from './race.ts';

/**
 * - `variable`: only the proxy that a variable names for the server, like curl. Without one, like `direct-first`.
 * - `direct-first`: directly, and then the proxies, like a link between sites.
 * - `direct`, or a proxy with the name of its setting: only that.
 */
export type Route =
  | 'variable'
  | 'direct-first'
  | 'direct'
  | { readonly proxy: string; readonly setting: string };

export interface InternetOptions extends Pick<Pool.Options, 'connections' | 'pipelining'> {
  /** `variable` by default. */
  readonly route?: Route;
  /** For the server, on every route. Without `ca`, the system's CAs count. */
  readonly tls?: TlsOptions;
  /** For an `https://` proxy. */
  readonly proxyTls?: TlsOptions;
  /** For all attempts to connect together. */
  readonly connectTimeoutMs?: number;
}

/** Just below the timeout of webhooks and sign-in, which would hide a proxy's refusal while the direct attempt is silent. */
const defaultConnectTimeoutMs = 9_500;

type Connection = Socket | NoTunnel;

export function internetAgent(options: InternetOptions): Dispatcher {
  return new Agent({ factory: (origin) => poolFor(new URL(origin), options) }).compose(
    forwarding(options.proxyTls),
  );
}

function poolFor(server: URL, options: InternetOptions): Dispatcher {
  const {
    route = 'variable',
    tls = {},
    proxyTls,
    connectTimeoutMs = defaultConnectTimeoutMs,
    ...limits
  } = options;
  const isTls = server.protocol === 'https:';
  if (isTls && tls.ca === undefined && tls.rejectUnauthorized !== false) trustSystemCas();
  const env = route === 'variable' ? webVariables(process.env) : process.env;
  const required = requiredProxy(server, route, env);
  const socks = URL.parse(required ?? '');
  if (socks !== null && /^socks5?:$/.test(socks.protocol)) return socksAgent(socks, tls);

  const address = `${server.hostname}:${server.port || (isTls ? '443' : '80')}`;
  const connector = buildConnector({ ...tls, timeout: 0 });
  // Leaves time for a second proxy, if the server and the first one are silent.
  const pace = { headStartMs: connectTimeoutMs / 3, discard };

  const attemptsFor = (target: buildConnector.Options): readonly Attempt<Connection>[] => {
    const direct: Attempt<Connection> = (signal) => open(connector, target, signal);
    const through = (proxy: HttpProxy) => async (signal: AbortSignal) => {
      const tunnel = connectThrough(proxy, address, signal, proxyTls);
      return isTls
        ? open(connector, { ...target, httpSocket: await tunnel }, signal)
        : tunnel.catch((error: unknown) => orForward(error as ProxyError, proxy));
    };
    const proxied: Attempt<Connection> = async (signal) => {
      const proxies =
        typeof route === 'object'
          ? [readProxy(route.proxy, route.setting)]
          : await proxiesFor(server.href, env, signal);
      return race(proxies.map(through), { ...pace, signal });
    };
    if (route === 'direct') return [direct];
    return required === undefined ? [direct, proxied] : [proxied];
  };

  const connect: buildConnector.connector = (target, done) => {
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), connectTimeoutMs);
    race(attemptsFor(target), { ...pace, signal: timeout.signal })
      .finally(() => clearTimeout(timer))
      .then(
        (result) => (result instanceof NoTunnel ? done(result, null) : done(null, result)),
        (failed: unknown) => done(failureOf(failed as AllFailed), null),
      );
  };
  return new Pool(server, { ...limits, connect });
}

/** Returns the proxy that no connection to this server may bypass. */
function requiredProxy(server: URL, route: Route, env: NodeJS.ProcessEnv): string | undefined {
  if (typeof route === 'object') return route.proxy;
  return route === 'variable' ? environmentProxy(server.href, env) : undefined;
}

function socksAgent({ protocol, host, username, password }: URL, tls: TlsOptions): Dispatcher {
  // undici would not decode the login.
  const login = { username: unescape(username), password: unescape(password) };
  return new ProxyAgent({ uri: `${protocol}//${host}`, requestTls: tls, ...login });
}

/** Connects, or begins TLS in the tunnel `httpSocket`. */
function open(
  connector: buildConnector.connector,
  target: buildConnector.Options,
  signal: AbortSignal,
): Promise<Socket> {
  // The types of undici omit that a connector returns its socket.
  const begin = connector as (...all: Parameters<typeof connector>) => Socket;
  return new Promise((resolve, reject) => {
    const silence = `Connect Timeout Error (attempted address: ${target.host})`;
    const abort = (): void => void socket.destroy(new errors.ConnectTimeoutError(silence));
    const socket = begin(target, (error: Error | null, _socket: Socket | null) => {
      signal.removeEventListener('abort', abort);
      if (error === null) resolve(socket);
      // A name with several addresses fails with one error for each, and without a message.
      else reject(error instanceof AggregateError ? (error.errors[0] as Error) : error);
    });
    if (signal.aborted) abort();
    else signal.addEventListener('abort', abort);
  });
}

/** A proxy that forbids or does not know CONNECT may still forward a plain request. */
function orForward(error: ProxyError, proxy: HttpProxy): NoTunnel {
  const { status = 0, code } = error;
  if (![400, 403, 404, 405, 501].includes(status) && code !== 'ECONNRESET') throw error;
  return new NoTunnel(proxy);
}

function discard(connection: Connection): void {
  if (!(connection instanceof NoTunnel)) connection.destroy();
}

/** Returns the failure that has a remedy, or else all of them. Callers tell failures apart by `code`. */
function failureOf(failed: AllFailed): Error {
  const { errors: all } = failed;
  const certificate = all.find(({ code = '' }) => /CERT|UNABLE_TO_VERIFY/.test(code));
  if (certificate !== undefined) return certificate;
  const setting = all
    .filter((error) => error instanceof ProxyError)
    .find(({ problem }) => problem !== 'failed' && problem !== 'forbidden');
  const [first = failed] = all;
  if (setting === undefined && all.length === 1) return first;
  const { code } = all.find((error) => error.code !== undefined) ?? {};
  return Object.assign(setting === undefined ? failed : withRemedy(setting), { code });
}
