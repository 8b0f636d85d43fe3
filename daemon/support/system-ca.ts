// Node trusts its own list of CAs. A private CA, which curl accepts, is only in the system's
// list.

import tls from 'node:tls';

/** Node 23 lacks these functions, as do versions before 22.19 and 24.5. `launch.mjs` avoids those if it can. */
const canChoose = 'setDefaultCACertificates' in tls;

let isDone = false;

/**
 * Makes this thread trust the system's CAs too, wherever none are given. Call it before the first such
 * connection; it takes a tenth of a second, once.
 */
export function trustSystemCas(): void {
  if (isDone || !canChoose) return;
  isDone = true;
  tls.setDefaultCACertificates([...trustedCas(), ...tls.getCACertificates('system')]);
}

/** Returns the CAs that this thread trusts wherever none are given. */
export function trustedCas(): readonly string[] {
  const { getCACertificates } = tls as Partial<typeof tls>;
  return getCACertificates?.('default') ?? tls.rootCertificates;
}
