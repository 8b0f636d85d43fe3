// How addresses are written and read: `host:port`, `[2001:db8::1]:port`, `rest://host:port/path?query`.

export interface AddressParts {
  /** With its `://`, or empty. */
  readonly scheme: string;
  /** `host:port`, with the brackets of an IPv6 address. */
  readonly authority: string;
  /** Without brackets. */
  readonly host: string;
  /** May be empty. */
  readonly port: string;
  /** Path and query. */
  readonly rest: string;
}

/** Splits an address or an endpoint. Anything else is returned as `host`. */
export function readAddress(text: string): AddressParts {
  const [, scheme = '', authority = '', rest = ''] =
    /^((?:[^/?#]*?:\/\/)?)([^/?#]*)(.*)$/s.exec(text) ?? [];
  // A bare IPv6 address has several colons, so it does not match.
  const found = /^(?:\[([^\]]*)\]|([^:]*))(?::(\d+))?$/.exec(authority);
  const host = found?.[1] ?? found?.[2] ?? authority;
  return { scheme, authority, host, port: found?.[3] ?? '', rest };
}

/** Returns `host:port`, with brackets around an IPv6 address. */
export function hostPort(host: string, port: number): string {
  return `${bracketed(host)}:${port}`;
}

/** Returns a host as part of an address: IPv6 gets brackets, unless it has them. */
export function bracketed(host: string): string {
  return host.includes(':') && !host.startsWith('[') ? `[${host}]` : host;
}

/** Whether a server that binds to this host listens on all addresses of the machine. */
export function isWildcard(host: string): boolean {
  return host === '0.0.0.0' || host === '::';
}

/** Returns the IPv4 address of an IPv4-mapped one such as `::ffff:10.0.0.1`, and any other address as it is. */
export function plainAddress(address: string): string {
  return address.startsWith('::ffff:') && address.includes('.') ? address.slice(7) : address;
}

/** Whether only this machine can reach a host. */
export function isLoopback(host: string): boolean {
  return ['localhost', '::1', '[::1]'].includes(host) || host.startsWith('127.');
}
