// Finds out from the incidents why a site no longer lists so many instances.

import type { HeldSite } from '../../../proto/gen/syncer/control/v1/held.ts';
import { textArgument } from '../../../proto/status/health.ts';
import type { Incident } from '../../model/incident.ts';

/** An incident that ended longer before the removals were held has not caused them. */
const relatedMs = 120_000;

type Cause = Pick<HeldSite, 'cause' | 'causeFromMs' | 'causeToMs'>;

/** `heldMs` is when the removals were held. `incidents` begin with the newest. */
export function causeOfHeld(site: string, heldMs: number, incidents: readonly Incident[]): Cause {
  const related = incidents.filter(
    ({ cluster: of, fromMs, toMs = heldMs }) =>
      of === site && fromMs <= heldMs && heldMs - toMs < relatedMs,
  );
  // The registry explains more than a silence of the same time.
  const registry = related.find(({ kind }) => kind === 'origin');
  if (registry !== undefined) {
    const isLoss = textArgument(registry.reason, 'cause') === 'suspicious_loss';
    return {
      cause: isLoss ? 'registry-loss' : 'registry-away',
      causeFromMs: registry.fromMs,
      causeToMs: registry.counters.waits?.firstMs ?? registry.toMs ?? heldMs,
    };
  }
  const absence = related.find(({ kind }) => kind === 'silent' || kind === 'away');
  if (absence === undefined) return { cause: 'unknown' };
  return {
    cause: absence.kind === 'silent' ? 'silent' : 'stopped',
    causeFromMs: absence.fromMs,
    causeToMs: absence.toMs ?? heldMs,
  };
}
