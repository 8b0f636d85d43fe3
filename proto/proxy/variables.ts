// Finds the proxy on the way to a server in the environment, by the same rules as kubectl and other Go programs.

import { BlockList, isIP } from 'node:net';
import { withScheme } from '../text/typed-text.ts';

/**
 * Returns the proxy that `HTTPS_PROXY`, or `HTTP_PROXY` for plain HTTP, names for this server.
 * Returns `undefined` if there is none, or if `NO_PROXY` excludes the server.
 */
export function environmentProxy(server: string, env: NodeJS.ProcessEnv): string | undefined {
  const { protocol, hostname, port } = new URL(server);
  const proxy = valueOf(variableFor(server), env);
  const exceptions = valueOf('NO_PROXY', env).split(/[\s,]+/);
  const host = hostname.replace(/^\[|\]$/g, '');
  const target = { host, port: port || (protocol === 'https:' ? '443' : '80') };
  const isDirect = ['localhost', '127.0.0.0/8', '::1', ...exceptions].some((entry) =>
    isNamedBy(entry.toLowerCase(), target),
  );
  if (proxy === '' || isDirect) return undefined;
  return withScheme(proxy);
}

export function variableFor(server: string): 'HTTPS_PROXY' | 'HTTP_PROXY' {
  return /^https:/i.test(server) ? 'HTTPS_PROXY' : 'HTTP_PROXY';
}

/** Returns a variable in upper or else in lower case, or `''`. */
export function valueOf(name: string, env: NodeJS.ProcessEnv): string {
  return [env[name], env[name.toLowerCase()]].find(Boolean)?.trim() ?? '';
}

/**
 * Returns whether an entry of `NO_PROXY` means this server. It is `*`, a network such as
 * `10.0.0.0/8`, or an address or a name, with or without a port. A name includes those below it.
 */
function isNamedBy(entry: string, { host, port }: { host: string; port: string }): boolean {
  if (entry === '*') return true;
  if (entry.includes('/')) return isInNetwork(host, entry);
  const match = isIP(entry) > 0 ? null : /^\[?([^\]]*?)\]?(?::(\d+))?$/.exec(entry);
  const [, name = entry, only = port] = match ?? [];
  if (name === '' || only !== port) return false;
  return host === name || (isIP(host) === 0 && host.endsWith(name.replace(/^\*?\.?/, '.')));
}

function isInNetwork(host: string, network: string): boolean {
  const [address = '', bits] = network.split('/');
  if (isIP(host) === 0 || isIP(host) !== isIP(address)) return false;
  const family = isIP(host) === 4 ? 'ipv4' : 'ipv6';
  try {
    const list = new BlockList();
    list.addSubnet(address, Number(bits), family);
    return list.check(host, family);
  } catch {
    // There are not that many bits.
    return false;
  }
}
