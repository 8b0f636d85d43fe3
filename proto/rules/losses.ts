// The copies that changed rules remove.

import type { RuleLoss } from '../gen/syncer/control/v1/control.ts';

/** Returns how many copies go in all. */
export function countOf(losses: readonly RuleLoss[]): number {
  return losses.reduce((sum, { count }) => sum + count, 0);
}
