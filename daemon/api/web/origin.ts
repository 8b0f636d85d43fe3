// Checks the `Host` and `Origin` headers, against DNS rebinding: a site can point its own name to our
// address, but the browser still sends that name in both headers.

import { X509Certificate } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { hostname, networkInterfaces } from 'node:os';
import { SyncerError } from '../../../proto/errors.ts';
import { bracketed, hostPort, isLoopback, isWildcard } from '../../support/address.ts';

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
  /** The server certificate as PEM. Undefined without TLS. */
  readonly certificate: string | undefined;
  /** The address of the page if it is behind a proxy. Ends in `/`. */
  readonly publicUrl: URL | undefined;
}

type Scheme = 'http' | 'https';

/** What all requests to one listener share. */
export interface AllowedOrigins {
  /** Whether a value of the `Host` header, in lower case, is accepted. */
  readonly isOwnHost: (host: string) => boolean;
  readonly scheme: Scheme;
  readonly publicUrl: URL | undefined;
  /** Path of the page in the browser. Ends in `/`. */
  readonly base: string;
  /** Name of the session cookie. Contains the port, because browsers share cookies between ports. */
  readonly cookie: string;
  /** Returns the attributes of a cookie. */
  readonly attributes: (seconds: number, sameSite: 'Strict' | 'Lax') => string;
}

export function listAllowedOrigins(listenAddress: ListenAddress, scheme: Scheme): AllowedOrigins {
  const { port, publicUrl } = listenAddress;
  const base = publicUrl?.pathname ?? '/';
  const isSecure = (publicUrl?.protocol ?? `${scheme}:`) === 'https:';
  // Browsers accept `__Host-` only with the path `/` (RFC 6265bis, 4.1.3).
  const prefix = base === '/' ? '__Host-' : '__Secure-';
  let hosts = ownHosts(listenAddress);
  return {
    isOwnHost(host) {
      // This machine may have got another address, for example because its network came after the start.
      if (!hosts.has(host)) hosts = ownHosts(listenAddress);
      return hosts.has(host);
    },
    scheme,
    publicUrl,
    base,
    cookie: `${isSecure ? prefix : ''}syncer-${port}`,
    attributes: (seconds, sameSite) =>
      `Path=${base}; HttpOnly; SameSite=${sameSite}; Max-Age=${seconds}${isSecure ? '; Secure' : ''}`,
  };
}

/** Returns the path of a request. Removes `base`, which some proxies keep and others strip. */
export function pathOf({ base }: AllowedOrigins, { url = '' }: IncomingMessage): string {
  const path = url.split('?')[0] ?? '';
  return path.startsWith(base) ? `/${path.slice(base.length)}` : path;
}

/** Throws `ui.wrong-origin` if the `Host` header is not one of ours. */
export function checkHost({ isOwnHost }: AllowedOrigins, { headers }: IncomingMessage): void {
  const host = headers.host ?? '';
  if (isOwnHost(host.toLowerCase())) return;
  throw new SyncerError('ui.wrong-origin', { header: 'Host', value: host });
}

/** Throws `ui.wrong-origin` if a POST does not come from our page. Browsers send `Origin` with every POST. */
export function checkOrigin(
  { scheme, publicUrl }: AllowedOrigins,
  { headers }: IncomingMessage,
): void {
  const { origin = '', host = '' } = headers;
  const from = origin.toLowerCase();
  if (from === `${scheme}://${host.toLowerCase()}` || from === publicUrl?.origin) return;
  throw new SyncerError('ui.wrong-origin', { header: 'Origin', value: origin });
}

/** Returns all accepted values of `Host`, such as `localhost:30193`, in lower case. */
function ownHosts({ host, port, certificate, publicUrl }: ListenAddress): ReadonlySet<string> {
  const names = new Set<string>([host]);
  if (isLoopback(host) || isWildcard(host)) {
    for (const name of ['localhost', '127.0.0.1', '::1']) names.add(name);
  }
  if (isWildcard(host)) {
    names.add(hostname());
    for (const list of Object.values(networkInterfaces())) {
      for (const { address } of list ?? []) names.add(address);
    }
  }
  for (const name of certifiedNames(certificate)) names.add(name);
  // Browsers leave these out. With a certificate both are possible: on loopback the page is also there without TLS.
  const isDefaultPort = port === 80 || port === 443;
  const hosts = [...names].flatMap((name) => {
    const written = bracketed(name).toLowerCase();
    return isDefaultPort ? [written, `${written}:${port}`] : [`${written}:${port}`];
  });
  return new Set(publicUrl === undefined ? hosts : [...hosts, publicUrl.host]);
}

/** Returns the address of the page for a link. It ends in `/` and has a real host name, not a wildcard. */
export function linkBase(
  { host, port, certificate, publicUrl }: ListenAddress,
  scheme: Scheme,
): string {
  if (publicUrl !== undefined) return publicUrl.href;
  const name = isWildcard(host) ? (certifiedNames(certificate)[0] ?? hostname()) : host;
  return `${scheme}://${hostPort(name, port)}/`;
}

/** Returns the names and addresses of the certificate, without wildcard names. */
function certifiedNames(certificate: string | undefined): readonly string[] {
  if (certificate === undefined) return [];
  // Looks like `DNS:a.example, IP Address:10.0.0.1`.
  const altNames = new X509Certificate(certificate).subjectAltName ?? '';
  return altNames
    .split(', ')
    .map((entry) => /^(?:DNS|IP Address):([^*]+)$/.exec(entry)?.[1])
    .filter((name) => name !== undefined);
}
