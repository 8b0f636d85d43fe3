import type { OriginCounts } from './service-presence.ts';

/** Returns the counts of a site whose instances are all here. */
export function originCounts(
  site: string,
  count: number,
  up = count,
  more: Partial<OriginCounts> = {},
): OriginCounts {
  const none = { outdated: 0, unreachable: 0, leftOut: 0, rule: '' };
  const counts = { registered: count, registeredUp: up, found: count, foundUp: up };
  return { site, serviceIds: [`id-at-${site}`], ...counts, ...none, ...more };
}
