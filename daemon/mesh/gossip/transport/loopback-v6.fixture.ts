// Checks whether this machine has IPv6. Many containers do not, so that tests with `::1` must be
// skipped.

import { networkInterfaces } from 'node:os';

/**
 * Returns why nothing can bind to `::1`, or an empty text if it is possible. For `skip(reason !==
 * '', reason)`.
 */
export function noLoopbackV6(): string {
  const addresses = Object.values(networkInterfaces()).flatMap((found) => found ?? []);
  return addresses.some(({ address }) => address === '::1')
    ? ''
    : 'this machine has no ::1 (IPv6 is off)';
}
