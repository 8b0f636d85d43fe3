// Beside a registry that replicates by itself, we learn of a change before the replication has delivered it. A copy
// written then would double a new instance, or bring back one that has just left. So it waits for the replication first.
// No registry tells which site is at the other end, so that is learnt from the instances.

import type { Clock } from '../../support/clock.ts';
import type { DesiredInstance } from './desired.ts';
import { isReplicated } from './other-writers.ts';
import type { ServicePlan } from './plan.ts';
import type { SyncState } from './state.ts';

export class ReplicationWait {
  readonly #state: SyncState;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** By site: true once the replication has delivered one of its instances, false if it only ever failed to. */
  readonly #isDelivered = new Map<string, boolean>();
  /** Since when copies have been missing, by service and id. */
  readonly #since = new Map<string, ReadonlyMap<string, number>>();

  constructor(state: SyncState, clock: Pick<Clock, 'monotonicMs'>) {
    this.#state = state;
    this.#clock = clock;
  }

  /** Returns those of the plan's new copies that may be written now. Every plan must pass here. */
  due({ keyText, adds, desired }: ServicePlan): readonly DesiredInstance[] {
    const before = this.#since.get(keyText);
    this.#since.delete(keyText);
    const replication = this.#state.driver.builtIn?.replication?.();
    if (replication === undefined) return adds;
    const local = this.#state.view.byKey(keyText);
    for (const each of desired.leftOut) {
      if (isReplicated(each, local)) this.#isDelivered.set(each.contribution.peer.cluster, true);
    }
    const nowMs = this.#clock.monotonicMs();
    const since = new Map<string, number>();
    const due = adds.filter(({ contribution: { peer }, copyId }) => {
      const isDelivered = this.#isDelivered.get(peer.cluster);
      if (isDelivered === false) return true;
      const sinceMs = before?.get(copyId) ?? nowMs;
      since.set(copyId, sinceMs);
      if (nowMs - sinceMs < replication.delayMs) return false;
      this.#isDelivered.set(peer.cluster, isDelivered ?? false);
      return true;
    });
    if (since.size > 0) this.#since.set(keyText, since);
    return due;
  }
}
