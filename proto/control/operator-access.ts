// How operators reach the control API of the system service without elevation (proto/service/README.md).

import { readFile } from 'node:fs/promises';
import type { ConnectionOptions } from 'node:tls';
import { namedControlAddress, type OperatorAccess } from './address.ts';
import { probeControl } from './probe.ts';

/** The content of the credentials file. Both sides present this certificate, and trust no other. */
export interface OperatorCredentials {
  /** On 127.0.0.1. */
  readonly port: number;
  readonly certificate: string;
  readonly key: string;
}

/** A socket or pipe, or a port with TLS. */
export type Endpoint = { readonly path: string } | (ConnectionOptions & { readonly port: number });

/** Returns `undefined` if this user is no operator, or if the daemon offers no such access. */
export async function operatorEndpoint(access: OperatorAccess): Promise<Endpoint | undefined> {
  if (access.kind === 'group-socket') {
    const { outcome, path } = await probeControl(namedControlAddress(access.path));
    return outcome === 'open' ? { path } : undefined;
  }
  try {
    const text = await readFile(access.path, 'utf8');
    const { port, certificate, key } = JSON.parse(text) as OperatorCredentials;
    const identity = { ca: certificate, cert: certificate, key };
    return { host: '127.0.0.1', port, ...identity, checkServerIdentity: () => undefined };
  } catch {
    // The caller falls back to the daemon's own address, which tells a stopped daemon from a closed one.
    return undefined;
  }
}
