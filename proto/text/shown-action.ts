// The word for an entry of the activity log, shared by the page and the command line.

import type { Activity } from '../gen/syncer/control/v1/control.ts';

/** In the store and for scripts, the action of a replaced copy is `removed`. */
export function shownAction({ action, replaced }: Pick<Activity, 'action' | 'replaced'>): string {
  return replaced === true ? 'replaced' : action;
}
