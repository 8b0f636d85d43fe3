// Identifies the other end of a connection by its certificate.

import type { Clock } from '../../support/clock.ts';
import type { Identity, ShownCertificate, Trust } from '../transport/types.ts';
import type { ClosedPool } from './closed-pool.ts';
import { clockToleranceMs } from './site-key.ts';

/** Gets by about how much the clock of a site is ahead of ours; `undefined` if certificates tolerate that. */
type ClockListener = (site: string, aheadMs: number | undefined) => void;

/** Returns what the transport needs of a closed pool. */
export function trustIn(pool: ClosedPool, clock: Clock, onClock?: ClockListener): Trust {
  return {
    isClosed: () => pool.roster.isClosed,
    tls: (site) => pool.tls(site),
    uncheckedTls: () => ({ ...pool.ownTls(), rejectUnauthorized: false }),
    identify: (socket) => identify(pool, socket, clock.nowMs(), onClock),
    siteOf: (root) => pool.roster.siteOf(root),
    onChange: (listener) => pool.onChange(listener),
  };
}

/** TLS has proved that the other end has the key of its certificate. That must be current, and signed by a member's root. */
function identify(
  pool: ClosedPool,
  socket: ShownCertificate,
  nowMs: number,
  onClock?: ClockListener,
): Identity {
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
  const name = pool.roster.admissionOf(root)?.site ?? root;
  // A certificate is up to a day old, and valid from a day before it was made.
  const aheadMs = certificate.validFromDate.getTime() + clockToleranceMs - nowMs;
  onClock?.(
    name,
    aheadMs > clockToleranceMs || aheadMs < -2 * clockToleranceMs ? aheadMs : undefined,
  );
  if (aheadMs > clockToleranceMs || nowMs > certificate.validToDate.getTime()) {
    const [ahead, behind] = aheadMs > 0 ? [name, pool.site] : [pool.site, name];
    const refused = `the clock of '${ahead}' is more than a day ahead of that of '${behind}'`;
    return { root, site: undefined, refused };
  }
  const site = pool.roster.siteOf(root);
  const refused = site === undefined ? 'this site was not admitted to the pool' : undefined;
  return { root, site, refused };
}
