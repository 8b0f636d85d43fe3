// Says when the registry cannot keep up with the changes. Both the site itself and the origins of the changes show that.

import type { ImportReport } from '../../model/import-report.ts';
import type { SyncState } from '../plan/state.ts';
import type { WriteQueue } from '../apply/write-queue.ts';

/** Writes are a backlog when the oldest has waited for this long. */
const backlogAfterMs = 10_000;

/** Returns the backlog of one site's changes, or of all. A registry that does not answer has its own condition. */
export function backlogOf(
  { state, queue }: { readonly state: SyncState; readonly queue: WriteQueue },
  site?: string,
): Pick<ImportReport, 'backlogWrites' | 'backlogMs'> {
  if (!state.isAnswering || queue.waiting + queue.inFlight === 0) return {};
  const { count, ageMs } = queue.due(site);
  return ageMs < backlogAfterMs ? {} : { backlogWrites: count, backlogMs: ageMs };
}
