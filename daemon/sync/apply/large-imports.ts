// Records the import of a large site with one decision for each service. A row for each copy would take a twentieth of
// the import's processor time, and displace the history of all other copies.

import { because } from '../../model/reason.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { DecisionLog } from '../history/decision-log.ts';
import { isFromSnapshot, type Contribution } from '../plan/desired.ts';
import type { WriteEvent } from './write-event.ts';

/** A site with this many instances is large. */
export const largeSiteInstances = 10_000;
/** The copies of a service that are written within this time share a decision. */
const gatherMs = 500;

export class LargeImports {
  readonly #decisions: Pick<DecisionLog, 'add'>;
  readonly #clock: Clock;
  readonly #counts = new Map<Contribution, number>();
  #timer: Timer | undefined;

  constructor(decisions: Pick<DecisionLog, 'add'>, clock: Clock) {
    this.#decisions = decisions;
    this.#clock = clock;
  }

  /** Counts the write if it is part of a large import, and returns whether it is. */
  take(event: WriteEvent): boolean {
    if (event.type !== 'put' || !event.isNew || event.isRepeat) return false;
    const { contribution } = event.planned;
    const isLarge = contribution.peer.instanceCount >= largeSiteInstances;
    if (!isLarge || !isFromSnapshot(event.planned)) return false;
    this.#counts.set(contribution, (this.#counts.get(contribution) ?? 0) + 1);
    this.#timer ??= this.#clock.after(gatherMs, () => this.flush());
    return true;
  }

  /** A decision follows its writes, so all its copies exist at its time. */
  flush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    for (const [{ peer, service }, count] of this.#counts) {
      this.#decisions.add({
        action: 'imported',
        cluster: peer.cluster,
        service: service.name,
        instance: '',
        reason: because('imported', { count }),
      });
    }
    this.#counts.clear();
  }
}
