// The ids under which Go syncers get our instances. They never update an instance whose id they know, so the id changes
// with the content: they then register the new copy, and remove the old one afterwards.

import { hash } from 'node:crypto';

/**
 * Returns `ID~HASH`. Go syncers tell instances apart by this id alone, and put it into URLs as it is. The hash has two
 * colons, because the Eureka plugin keeps only such ids. For any other it uses the address, and would remove the new
 * copy together with the old one.
 */
export function offeredId(instanceId: string, content: readonly (string | number)[]): string {
  const digits = hash('sha1', JSON.stringify([instanceId, ...content]), 'hex');
  const parts = [0, 4, 8].map((at) => digits.slice(at, at + 4));
  return `${instanceId.slice(0, 40).replaceAll(/[^\w.-]/g, '_')}~${parts.join(':')}`;
}

const offeredHash = /~[\da-f]{4}:[\da-f]{4}:[\da-f]{4}$/;

export function isOfferedId(id: string): boolean {
  return offeredHash.test(id);
}

/** Returns `ID` for `ID~HASH`, and any other id as it is. */
export function withoutHash(id: string): string {
  return id.replace(offeredHash, '');
}
