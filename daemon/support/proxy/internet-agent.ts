// Connections to services outside the company's network: webhooks and sign-in. Registries and peers never use this.

import type { Socket } from 'node:net';
import { Agent, buildConnector, EnvHttpProxyAgent, type Dispatcher } from 'undici';
import { systemProxyResolver, type ProxyResolver } from '../../../proto/system-proxy.ts';
import { readProxy } from '../../../proto/proxy/url.ts';
import { connectThrough } from './http-proxy.ts';

export interface InternetOptions {
  readonly connect?: { readonly timeout?: number; readonly ca?: string };
  readonly pipelining?: number;
}

/** A firewall that drops direct connections must leave enough of a request's time for the proxy. */
const directTimeoutMs = 3_000;
const tunnelTimeoutMs = 30_000;

const proxyVariables = ['http_proxy', 'HTTP_PROXY', 'https_proxy', 'HTTPS_PROXY'];

/** Uses the proxy of the environment. Without one, a desktop's daemon falls back on the system's. */
export function internetAgent(options: InternetOptions): Dispatcher {
  const resolver = systemProxyResolver();
  const hasVariable = proxyVariables.some((name) => (process.env[name] ?? '') !== '');
  if (resolver === undefined || hasVariable) return new EnvHttpProxyAgent(options);
  return new Agent({ ...options, connect: fallbackConnector(options, resolver) });
}

/** Connects directly first, because a company's proxy often cannot reach a receiver in its own network. */
function fallbackConnector(
  { connect: options }: InternetOptions,
  resolver: ProxyResolver,
): buildConnector.connector {
  const direct = promised(buildConnector({ ...options }));
  const brief = promised(buildConnector({ ...options, timeout: directTimeoutMs }));
  const open = async (target: buildConnector.Options): Promise<Socket> => {
    const { protocol, hostname, port } = target;
    const isTls = protocol === 'https:';
    const host = hostname.includes(':') ? `[${hostname}]` : hostname;
    const authority = `${host}:${port || (isTls ? '443' : '80')}`;
    const proxy = await resolver(`${protocol}//${authority}/`);
    if (proxy === undefined) return direct(target);
    return brief(target).catch(async () => {
      const httpSocket = await connectThrough(
        readProxy(proxy, 'system'),
        authority,
        AbortSignal.timeout(tunnelTimeoutMs),
      );
      return isTls ? direct({ ...target, httpSocket }) : httpSocket;
    });
  };
  return (target, done) =>
    void open(target).then(
      (socket) => done(null, socket),
      (error: unknown) => done(error as Error, null),
    );
}

function promised(connector: buildConnector.connector) {
  return (target: buildConnector.Options): Promise<Socket> =>
    new Promise((resolve, reject) => {
      connector(target, (error, socket) => (error === null ? resolve(socket) : reject(error)));
    });
}
