// Opens a TCP connection to another syncer: directly if that works, and otherwise through an HTTP proxy.

import dns from 'node:dns/promises';
import { once } from 'node:events';
import { connect, isIP, type Socket } from 'node:net';
import { ProxyError, type HttpProxy, type ProxyProblem } from '../../proto/proxy/url.ts';
import { environmentProxy } from '../../proto/proxy/variables.ts';
import { systemProxyResolver } from '../../proto/system/system-proxy.ts';
import { hostPort, isLoopback, readAddress } from './address.ts';
import { systemClock, type Clock } from './clock.ts';
import { isHandshakeFailure } from './handshake.ts';
import { hasProxyVariable, proxiesFor } from './proxy/environment-proxy.ts';
import { connectThrough } from './proxy/http-proxy.ts';
import { race, type AllFailed } from './proxy/race.ts';

/** Long enough for a direct attempt whose first packet is lost, which is repeated after a second. */
const headStartMs = 1_500;
const shortHeadStartMs = 200;
const pickTimeoutMs = 2_500;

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

const stalled = 'the connection was accepted and then stalled at';

/** The reason if TCP has connected, and the first messages have not arrived in time. */
export function stalledAt(address: string): string {
  return `${stalled} ${address}`;
}

/** Returns what has failed after a port accepted the connection, if any of the reasons shows that one did. */
export function faultBehindOpenPort(
  reasons: readonly string[],
): 'handshake' | 'stalled' | undefined {
  if (reasons.some(isHandshakeFailure)) return 'handshake';
  return reasons.some((reason) => reason.includes(stalled)) ? 'stalled' : undefined;
}

const portRemedy = 'many proxies allow only port 443: let the other site serve on that port';

export class DialError extends Error {
  /** The message without the remedy. */
  readonly reasons: string;
  /** `undefined` if no proxy was asked. */
  readonly proxyProblem: ProxyProblem | undefined;

  constructor(reasons: string, proxyProblem: ProxyProblem | undefined, remedy?: string) {
    super(remedy === undefined ? reasons : `${reasons} (${remedy})`);
    this.reasons = reasons;
    this.proxyProblem = proxyProblem;
  }
}

/** Connects to `host:port`. Rejects with a `DialError`, also when `signal` ends the attempt. */
export async function dial(address: string, options: DialOptions): Promise<Dialled> {
  const { preferProxy = false, clock = systemClock } = options;
  const pace = { clock, headStartMs, discard: ({ socket }: Dialled) => void socket.destroy() };
  const direct = (signal: AbortSignal) => connectDirectly(address, signal);
  const through = (proxy: HttpProxy) => async (signal: AbortSignal) => ({
    socket: await connectThrough(proxy, address, signal),
    proxy: proxy.address,
  });
  const proxied = async (signal: AbortSignal): Promise<Dialled> => {
    const proxies = await proxiesFor(`https://${address}/`, process.env, signal);
    return race<Dialled>(proxies.map(through), { ...pace, signal });
  };
  try {
    return await race(hasProxyFor(address) ? [direct, proxied] : [direct], {
      ...pace,
      headStartMs: preferProxy ? shortHeadStartMs : headStartMs,
      signal: options.signal,
    });
  } catch (error) {
    throw dialErrorOf(error as AllFailed);
  }
}

function dialErrorOf({ message, errors }: AllFailed): DialError {
  const ofProxies = errors.filter((error) => error instanceof ProxyError);
  // A proxy that refuses says more than one that is down.
  const { problem, remedy } =
    ofProxies.find((one) => one.problem !== 'failed') ?? ofProxies[0] ?? {};
  return new DialError(message, problem, problem === 'forbidden' ? portRemedy : remedy);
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
    throw new Error(errors.map(messageOf).join(', '), { cause: error });
  }
}

/** Node writes an IPv6 address without brackets, so that its port looks like a part of it. */
function messageOf({
  message,
  address = '',
  port = 0,
}: Error & { address?: string; port?: number }): string {
  return address === '' ? message : message.replace(`${address}:${port}`, hostPort(address, port));
}

/**
 * For a name with several IP addresses, returns the first that accepts a connection, and otherwise `address`. gRPC would
 * try them itself, but never closes the attempts that have lost. Never rejects.
 */
export async function pickAddress(address: string): Promise<string> {
  const { host, port } = readAddress(address);
  if (isIP(host) !== 0) return address;
  const signal = AbortSignal.timeout(pickTimeoutMs);
  try {
    const found = await Promise.race([
      dns.lookup(host, { all: true }),
      once(signal, 'abort').then(() => []),
    ]);
    if (found.length < 2) return address;
    const attempts = found.map((one) => async (decided: AbortSignal) => {
      const target = hostPort(one.address, Number(port));
      (await connectDirectly(target, decided)).socket.destroy();
      return target;
    });
    return await race(attempts, {
      signal,
      headStartMs: shortHeadStartMs,
      discard: () => undefined,
    });
  } catch {
    // The caller's own attempt reports why.
    return address;
  }
}
