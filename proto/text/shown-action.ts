// The word for an entry of the activity log, shared by the page and the command line.

import type { Activity } from '../gen/syncer/control/v1/control.ts';

/** The words that stand for a stored action with this reason. */
export const actionsByReason = {
  withheld: { action: 'removed', key: 'reason.withheld' },
  offered: { action: 'created', key: 'reason.offered-again' },
} as const;

/** In the store and for scripts, a replaced or withheld copy is `removed`, and one that is offered again `created`. */
export function shownAction({
  action,
  replaced,
  reason,
}: Pick<Activity, 'action' | 'replaced'> & {
  readonly reason?: { key: string } | undefined;
}): string {
  for (const [word, stored] of Object.entries(actionsByReason))
    if (action === stored.action && reason?.key === stored.key) return word;
  return replaced === true ? 'replaced' : action;
}
