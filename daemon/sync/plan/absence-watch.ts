// Plans the copies of a silent peer again when its absence policy enters another phase: nothing else would touch them.

import type { Clock, Timer } from '../../support/clock.ts';
import { absencePhase, startGraceMs } from '../rules/absence.ts';
import type { Known } from './state.ts';
import type { Plans } from './dirty-set.ts';

/** The end of a countdown is noticed at most this late. */
const intervalMs = 1000;

export class AbsenceWatch {
  readonly #known: Known;
  readonly #plans: Plans;
  readonly #clock: Clock;
  readonly #phases = new Map<string, string>();
  #timer: Timer | undefined;

  constructor(known: Known, plans: Plans, clock: Clock) {
    this.#known = known;
    this.#plans = plans;
    this.#clock = clock;
  }

  start(): void {
    const dueMs = this.#clock.monotonicMs() + intervalMs;
    this.#timer = this.#clock.after(intervalMs, () => {
      const lateMs = this.#clock.monotonicMs() - dueMs;
      for (const peer of this.#known.peers.all.values()) peer.frozen(lateMs);
      this.#look();
      this.start();
    });
  }
  stop(): void {
    this.#timer?.cancel();
  }

  #look(): void {
    const { rules, peers } = this.#known;
    for (const [cluster, peer] of peers.all) {
      // Once the grace after our start is over, other clusters may take its copies over (evidence.ts).
      const isNew = peer.listeningForMs < startGraceMs;
      const phases = [
        isNew,
        ...rules.policies.map((policy) => absencePhase(policy, peer).phase),
      ].join(' ');
      if (this.#phases.get(cluster) === phases) continue;
      this.#phases.set(cluster, phases);
      this.#plans.touchPeer(cluster);
    }
  }
}
