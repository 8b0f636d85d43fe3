// Eureka's virtual address may list several names. The first is the name of the service, and only another Eureka gets
// the rest. Pure.

import type { ConsumerView, ViewDifference } from '../../model/consumer-view.ts';
import { because } from '../../model/reason.ts';
import type { StringMap } from '../../model/service.ts';

/** The property with the virtual address of a native, unless that is the name of its service. */
export const virtualAddressKey = 'eureka-vip';

/** Whether consumers of other kinds could ask for this entry. Netflix' own default is `host:port`. */
export function isServiceName(entry: string): boolean {
  return /^[\p{L}\p{N}]([\p{L}\p{N}._-]*[\p{L}\p{N}])?$/u.test(entry);
}

/** Returns the names after the first one. */
export function furtherNames(virtualAddress: string): readonly string[] {
  const [first = '', ...rest] = virtualAddress.split(',').map((entry) => entry.trim());
  return rest.filter((name) => isServiceName(name) && name.toUpperCase() !== first.toUpperCase());
}

/** Returns the difference of a copy that consumers find under fewer names than at its origin, if it has one. */
export function lostNames(
  { name, otherNames = [] }: ConsumerView,
  properties: StringMap | undefined,
): readonly ViewDifference[] {
  const virtualAddress = properties?.[virtualAddressKey];
  if (virtualAddress?.includes(',') !== true) return [];
  const here = new Set([name, ...otherNames].map((each) => each.toUpperCase()));
  const lost = furtherNames(virtualAddress).filter((each) => !here.has(each.toUpperCase()));
  if (lost.length === 0) return [];
  const reason = because('view-other-names', { name, names: lost.join(', ') });
  return [{ kind: 'renamed', reason }];
}
