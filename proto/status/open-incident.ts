// Whether an incident is still going on, for the window and the command line.

import type { Incident } from '../gen/syncer/control/v1/control.ts';

/** A site that was retired may never return, and needs nobody's attention. */
export function isOpen({ toMs, kind, cluster }: Incident): boolean {
  return toMs === undefined && !(kind === 'closed' && cluster !== '');
}
