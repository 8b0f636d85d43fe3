// Groups held removals by reason and site.

import type { HeldRemoval } from '../../proto/gen/syncer/control/v1/control.ts';

export interface HeldGroup {
  readonly id: string;
  readonly cluster: string;
  readonly reason: string;
  readonly removals: readonly HeldRemoval[];
}

/** Returns the groups, the largest first. `reasonOf` puts a reason into words. */
export function groupsOf(
  removals: readonly HeldRemoval[],
  reasonOf: (removal: HeldRemoval) => string,
): readonly HeldGroup[] {
  const groups = Map.groupBy(removals, (removal) => `${removal.cluster}\n${reasonOf(removal)}`);
  return [...groups]
    .map(([id, held]) => {
      const [cluster = '', reason = ''] = id.split('\n');
      return { id, cluster, reason, removals: held };
    })
    .sort((a, b) => b.removals.length - a.removals.length);
}
