// Node trusts its own list of CAs. A private CA, which curl accepts, is only in the system's
// list.

import { getCACertificates, setDefaultCACertificates } from 'node:tls';

let isDone = false;

/**
 * Makes this thread trust the system's CAs too, wherever none are given. Call it before the first such
 * connection; it takes a tenth of a second, once.
 */
export function trustSystemCas(): void {
  if (isDone) return;
  isDone = true;
  setDefaultCACertificates([...getCACertificates('default'), ...getCACertificates('system')]);
}
