// Identifies the other end of a connection by its certificate.

import type { TLSSocket } from 'node:tls';
import type { ClosedPool } from './closed-pool.ts';
import type { RootId } from './site-key.ts';

export interface Caller {
  /** The root that signed the certificate; empty if none was shown. */
  readonly root: RootId;
  /** `undefined` if it belongs to no site of the pool. */
  readonly site: string | undefined;
  /** Why not. */
  readonly refused: string | undefined;
}

/** Only a certificate that TLS has verified, signed by a root of the pool, identifies a site. */
export function identifyCaller(pool: ClosedPool, socket: TLSSocket, nowMs: number): Caller {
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
