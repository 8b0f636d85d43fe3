// Selects conditions that are easily forgotten. They are shown on every page until somebody resolves them.

import type { Condition } from '../../proto/gen/syncer/control/v1/control.ts';
import { having } from '../../proto/status/conditions.ts';

const isPinned = having('listing', 'pinned');

/** Returns these conditions. */
export function pinnedConditions(conditions: readonly Condition[]): readonly Condition[] {
  return conditions.filter(isPinned);
}

/** Returns the rest, for the pages that tell what is wrong. */
export function passingOf(conditions: readonly Condition[]): readonly Condition[] {
  return conditions.filter((one) => !isPinned(one));
}
