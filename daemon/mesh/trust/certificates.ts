// TLS between members: each side shows its own certificate, and accepts only one of the site that it dials.

import { ChannelCredentials, ServerCredentials } from '@grpc/grpc-js';
import { createSecureContext } from 'node:tls';
import type { Certificates, Gate } from '../transport/certificates.ts';
import type { ClosedPool } from './closed-pool.ts';

/** Returns what replication needs. */
export function poolCertificates(pool: ClosedPool, gate: Gate): Certificates {
  return {
    // The gate deals with TLS.
    server: ServerCredentials.createInsecure(),
    gate,
    // Until the pool is closed, some members know only plain connections.
    client: (_tls, _host, site) =>
      pool.roster.isClosed ? credentialsFor(pool, site) : ChannelCredentials.createInsecure(),
    get facts() {
      const { madeMs, endMs } = pool.certificate;
      return { subject: pool.site, validUntilMs: endMs, loadedAtMs: madeMs, loadError: '' };
    },
    close: () => gate.close(),
  };
}

/**
 * Returns the credentials for dialling a site, or any member. Only its roots are trusted: a name in a certificate would
 * prove less.
 */
export function credentialsFor(pool: ClosedPool, site: string | undefined): ChannelCredentials {
  return ChannelCredentials.createFromSecureContext(createSecureContext(pool.tls(site)), {
    checkServerIdentity: () => undefined,
  });
}
