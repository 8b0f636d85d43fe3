// Identifies the other end of a connection by its certificate.

import type { TLSSocket } from 'node:tls';
import type { Clock } from '../../support/clock.ts';
import type { Identity, Trust } from '../transport/types.ts';
import type { ClosedPool } from './closed-pool.ts';

/** Returns what the transport needs of a closed pool. */
export function trustIn(pool: ClosedPool, clock: Clock): Trust {
  return {
    isClosed: () => pool.roster.isClosed,
    tls: (site) => pool.tls(site),
    identify: (socket) => identify(pool, socket, clock.nowMs()),
    siteOf: (root) => pool.roster.siteOf(root),
    onChange: (listener) => pool.onChange(listener),
  };
}

/** Only a certificate that TLS has verified, signed by a root of the pool, identifies a site. */
function identify(pool: ClosedPool, socket: TLSSocket, nowMs: number): Identity {
  const certificate = socket.getPeerX509Certificate();
  const root = certificate?.issuer.replace(/^CN=/, '') ?? '';
  const known = pool.roster.rootOf(root);
  if (certificate === undefined || known === undefined || !certificate.verify(known.publicKey)) {
    return { root: '', site: undefined, refused: 'no certificate of this pool was shown' };
  }
  const expulsion = pool.roster.expelled.get(root);
  if (expulsion !== undefined) {
    const by = pool.roster.admissionOf(expulsion.by)?.site ?? expulsion.by;
    const at = new Date(expulsion.atMs).toISOString();
    return {
      root,
      site: undefined,
      refused: `${by} has expelled this site from the pool on ${at}`,
    };
  }
  const { validFromDate: from, validToDate: to } = certificate;
  if (nowMs < from.getTime() || nowMs > to.getTime()) {
    const refused =
      `the clocks differ by more than a day: the certificate is good from ${from.toISOString()} to ` +
      `${to.toISOString()}, and here it is ${new Date(nowMs).toISOString()}`;
    return { root, site: undefined, refused };
  }
  const site = socket.authorized ? pool.roster.siteOf(root) : undefined;
  const refused = site === undefined ? 'this site was not admitted to the pool' : undefined;
  return { root, site, refused };
}
