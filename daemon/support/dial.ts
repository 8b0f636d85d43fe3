// Opens a TCP connection to another syncer: directly if that works, and otherwise through an HTTP proxy.

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { systemProxyResolver } from '../../proto/system-proxy.ts';
import { isLoopback, readAddress } from './address.ts';
import { systemClock, type Clock } from './clock.ts';
import { ProxyError, readProxy, type HttpProxy, type ProxyProblem } from '../../proto/proxy/url.ts';
import { environmentProxy } from '../../proto/proxy/variables.ts';
import { hasProxyVariable } from './proxy/environment-proxy.ts';
import { connectThrough } from './proxy/http-proxy.ts';

/** Long enough for a direct attempt whose first packet is lost, which is repeated after a second. */
const headStartMs = 1_500;
const shortHeadStartMs = 200;

export interface DialOptions {
  /** Ends the attempt, which has no time limit of its own. It does not close the returned socket. */
  readonly signal: AbortSignal;
  /** The proxy was needed last time, so it is asked sooner. */
  readonly preferProxy?: boolean;
  readonly clock?: Pick<Clock, 'after'>;
}

export interface Dialled {
  readonly socket: Socket;
  /** `host:port` of the proxy; `undefined` for a direct connection. */
  readonly proxy: string | undefined;
}

const remedies: Partial<Record<ProxyProblem, string>> = {
  invalid: 'write http://USER:PASSWORD@HOST:PORT, with special characters percent-encoded',
  login: 'set HTTPS_PROXY to http://USER:PASSWORD@HOST:PORT with a login that the proxy accepts',
  forbidden: 'many proxies allow only port 443: let the other site serve on that port',
};

export class DialError extends Error {
  /** The message without the remedy. */
  readonly reasons: string;
  /** `undefined` if no proxy was asked. */
  readonly proxyProblem: ProxyProblem | undefined;

  constructor(reasons: string, proxyProblem: ProxyProblem | undefined) {
    const remedy = proxyProblem === undefined ? undefined : remedies[proxyProblem];
    super(remedy === undefined ? reasons : `${reasons} (${remedy})`);
    this.reasons = reasons;
    this.proxyProblem = proxyProblem;
  }
}

/** Connects to `host:port`. Rejects with a `DialError`, also when `signal` ends the attempt. */
export async function dial(address: string, options: DialOptions): Promise<Dialled> {
  const { preferProxy = false, clock = systemClock } = options;
  const decided = new AbortController();
  const signal = AbortSignal.any([options.signal, decided.signal]);
  const direct = connectDirectly(address, signal);
  const proxyTurn = Promise.withResolvers<undefined>();
  const askProxy = (): void => proxyTurn.resolve(undefined);
  const headStart = clock.after(preferProxy ? shortHeadStartMs : headStartMs, askProxy);
  direct.catch(askProxy);
  const attempts = [direct, proxyTurn.promise.then(() => connectByProxy(address, signal))];
  try {
    const first = await Promise.any(attempts);
    for (const attempt of attempts) {
      attempt.then((other) => other === first || other.socket.destroy()).catch(() => undefined);
    }
    return first;
  } catch (error) {
    const [{ message }, byProxy] = (error as AggregateError).errors as [Error, unknown];
    throw byProxy instanceof ProxyError
      ? new DialError(`${message}, and ${byProxy.message}`, byProxy.problem)
      : new DialError(message, undefined);
  } finally {
    headStart.cancel();
    decided.abort();
  }
}

/** Whether `dial` may use a proxy. The desktop program's daemon only knows for certain when it dials. */
export function hasProxyFor(address: string): boolean {
  if (isLoopback(readAddress(address).host)) return false;
  if (!hasProxyVariable(process.env)) return systemProxyResolver() !== undefined;
  const url = `https://${address}/`;
  return URL.canParse(url) && environmentProxy(url, process.env) !== undefined;
}

async function connectDirectly(address: string, signal: AbortSignal): Promise<Dialled> {
  const { host, port } = readAddress(address);
  let socket: Socket | undefined;
  try {
    signal.throwIfAborted();
    socket = connect({ host, port: Number(port), noDelay: true });
    await once(socket, 'connect', { signal });
    return { socket, proxy: undefined };
  } catch (error) {
    socket?.destroy();
    if (signal.aborted) throw new Error(`${address} is silent`, { cause: error });
    // A name with several addresses fails with one error for each, and without a message.
    const errors = (error instanceof AggregateError ? error.errors : [error]) as Error[];
    throw new Error(errors.map(({ message }) => message).join(', '), { cause: error });
  }
}

async function connectByProxy(address: string, signal: AbortSignal): Promise<Dialled> {
  signal.throwIfAborted();
  const proxy = await proxyFor(address, signal);
  if (proxy === undefined) throw new Error('no proxy');
  return { socket: await connectThrough(proxy, address, signal), proxy: proxy.address };
}

async function proxyFor(address: string, signal: AbortSignal): Promise<HttpProxy | undefined> {
  if (!hasProxyFor(address)) return undefined;
  const url = `https://${address}/`;
  const own = environmentProxy(url, process.env);
  if (own !== undefined) return readProxy(own, 'HTTPS_PROXY');
  // A PAC script may take long to load.
  const aborted = once(signal, 'abort').then(() => undefined);
  const ofSystem = await Promise.race([systemProxyResolver()?.(url), aborted]);
  return ofSystem === undefined ? undefined : readProxy(ofSystem, 'system');
}
