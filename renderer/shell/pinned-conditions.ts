// Selects conditions that are easily forgotten. They are shown on every page until somebody resolves them.

import type { Condition } from '../../proto/gen/syncer/control/v1/control.ts';

const codes: ReadonlySet<string> = new Set([
  'paused-all',
  'peer-paused',
  'withdrawn',
  'config-restart',
  'config-waits',
  'config-mistake',
  'config-doubted',
  'config-unshared',
  'config-withheld',
]);

/** Returns these conditions. */
export function pinnedConditions(conditions: readonly Condition[]): readonly Condition[] {
  return conditions.filter(({ code }) => codes.has(code));
}

/** Returns the rest, for the pages that tell what is wrong. */
export function passingOf(conditions: readonly Condition[]): readonly Condition[] {
  return conditions.filter(({ code }) => !codes.has(code));
}
