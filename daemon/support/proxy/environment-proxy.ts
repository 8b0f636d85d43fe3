// Which proxies lead to a server: that of the variables, or else those of the desktop's system.
// The system's proxies come last, because a company's proxy often cannot reach its own network.

import { once } from 'node:events';
import { readProxy, type HttpProxy } from '../../../proto/proxy/url.ts';
import { environmentProxy, valueOf, variableFor } from '../../../proto/proxy/variables.ts';
import { systemProxyResolver } from '../../../proto/system/system-proxy.ts';

/** Whether `HTTPS_PROXY` is set, in either case. */
export function hasProxyVariable(env: NodeJS.ProcessEnv): boolean {
  return valueOf('HTTPS_PROXY', env) !== '';
}

/** Returns the proxies in the order to try them. Rejects with a `ProxyError`. */
export async function proxiesFor(
  server: string,
  env: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<readonly HttpProxy[]> {
  const variable = variableFor(server);
  if (valueOf(variable, env) !== '') {
    const proxy = environmentProxy(server, env);
    return proxy === undefined ? [] : [readProxy(proxy, variable)];
  }
  // A PAC script may take long to load.
  const aborted = once(signal, 'abort').then(() => []);
  const ofSystem = await Promise.race([systemProxyResolver()?.(server) ?? [], aborted]);
  return ofSystem.map((proxy) => readProxy(proxy, variable, true));
}

/**
 * Settles what programs disagree on in the way that released webhooks and sign-in rely on: lower case takes precedence,
 * `HTTP_PROXY` stands in for `HTTPS_PROXY`, and `.example.com` includes `example.com`.
 */
export function webVariables(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const http = [env.http_proxy, env.HTTP_PROXY].find(Boolean);
  return {
    HTTP_PROXY: http,
    HTTPS_PROXY: [env.https_proxy, env.HTTPS_PROXY, http].find(Boolean),
    NO_PROXY: [env.no_proxy, env.NO_PROXY].find(Boolean)?.replaceAll(/(?<=^|[\s,])\*?\./g, ''),
  };
}
