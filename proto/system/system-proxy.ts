// Lets a daemon ask the desktop program which proxy the system uses for an address. Only Chromium can
// evaluate the system's settings, with their exceptions and PAC scripts, and they change with the network.

/** Returns the URLs of HTTP proxies in the order to try them; none for a direct connection. */
export type ProxyResolver = (url: string) => Promise<readonly string[]>;

let offered: ProxyResolver | undefined;

export function offerSystemProxy(resolver: ProxyResolver | undefined): void {
  offered = resolver;
}

/** Returns `undefined` unless the desktop program has started this process. */
export function systemProxyResolver(): ProxyResolver | undefined {
  return offered;
}
