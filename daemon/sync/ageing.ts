// Forgets what is only about instances and services that ended long ago, so that ever new names fill neither the memory
// nor the disk.

import type { Store } from '../store/ports.ts';
import { Moment, type Clock } from '../support/clock.ts';
import { forgetSharedTexts } from '../support/compact-strings.ts';
import { removalsKeptMs, type ExportLog } from './export/export-log.ts';
import type { DecisionLog } from './history/decision-log.ts';
import type { Plans } from './plan/plans.ts';
import type { SyncState } from './plan/state.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const auditKeptMs = 28 * dayMs;

interface Dependencies {
  readonly state: SyncState;
  readonly plans: Plans;
  readonly decisions: DecisionLog;
  readonly log: ExportLog;
  readonly store: Pick<Store, 'trimAudit'>;
  readonly clock: Clock;
}

/** Returns a function for the housekeeping, which does its work once an hour. */
export function createAgeing({
  state,
  plans,
  decisions,
  log,
  store,
  clock,
}: Dependencies): () => void {
  let last = new Moment(clock);
  let trustedFromMs = 0;
  return () => {
    if (last.agoMs < hourMs) return;
    const monotonicMs = clock.monotonicMs();
    // A wall clock that was set far has to keep its time for a day before anything is deleted because of it.
    if (Math.abs(last.stepMs) > hourMs) trustedFromMs = monotonicMs + dayMs;
    last = new Moment(clock);
    forgetSharedTexts();
    plans.forgetRejections(monotonicMs - dayMs);
    for (const [site, peer] of state.peers.all) {
      // Otherwise copies may still wait for these removals.
      const isApplied = state.isAnswering && peer.isCurrent && !state.peers.isPaused(site);
      if (isApplied) peer.forgetRemovals(monotonicMs - removalsKeptMs);
    }
    if (monotonicMs < trustedFromMs) return;
    log.forgetOldRemovals(last.dateMs);
    decisions.forgetOld(last.dateMs - auditKeptMs);
    store.trimAudit(last.dateMs - auditKeptMs);
  };
}
