// Passes on to a closed pool what its members announce of their rules.

import type { Directory } from './directory/directory.ts';
import type { ClosedPool } from './trust/closed-pool.ts';

/** Returns the function that stops it. */
export function followRulesMarks(directory: Directory, pool: ClosedPool): () => void {
  const note = (node?: string): void => {
    for (const { name, status, info } of directory.syncers()) {
      if (info.rules !== undefined && name === (node ?? name) && pool.roster.has(info.cluster))
        pool.rulesMarks.note(info.cluster, info.rules, status === 'alive');
    }
  };
  note();
  return directory.onEvent((event) => 'member' in event && note(event.member.name));
}
