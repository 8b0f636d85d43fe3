// Parses the addresses of a registry.

import { InvalidSettingError } from '../invalid-setting.ts';

/** One server whose API may be below a path. */
export interface ServerAddress {
  readonly origin: string;
  /** Without a final slash. */
  readonly basePath: string;
  /** Origin and path, without user and password; for people. */
  readonly shown: string;
}

/** A URL without a final slash, below which all paths are. Or a server whose driver adds the base path itself. */
export type HttpAddress = string | Pick<ServerAddress, 'origin' | 'shown'>;

export function originOf(address: HttpAddress): string {
  if (typeof address !== 'string') return address.origin;
  const pathAt = address.indexOf('/', 'https://'.length);
  return pathAt < 0 ? address : address.slice(0, pathAt);
}

export function nameOf(address: HttpAddress): string {
  return typeof address === 'string' ? address : address.shown;
}

/** Throws an error with `example` if the address is not an HTTP URL. */
export function urlOf(address: string, example: string): URL {
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url !== undefined && /^https?:$/.test(url.protocol)) return url;
  const shown = address.replace(/\/\/[^/@]*@/, '//');
  throw new InvalidSettingError('addresses', `'${shown}' is no address; write it as ${example}`, {
    is: 'base-url',
  });
}

/** Returns the server that an address names. `defaultPath` applies if it has no path. */
export function serverAt({ origin, pathname, search, hash }: URL, defaultPath = ''): ServerAddress {
  const basePath = pathname.replace(/\/+$/, '') || defaultPath;
  const shown = `${origin}${basePath}`;
  if (search + hash === '') return { origin, basePath, shown };
  throw new InvalidSettingError('addresses', `'${shown}' has a query or a fragment; take it away`, {
    is: 'base-url',
  });
}
