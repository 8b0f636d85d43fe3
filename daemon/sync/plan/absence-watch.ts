// Plans the copies of a silent peer again when its absence policy enters another phase: nothing else would mark them.

import type { Clock, Timer } from '../../support/clock.ts';
import { learnDepartures } from '../peers/reported-imports.ts';
import { absencePhase, startGraceMs } from '../rules/absence.ts';
import type { DirtySet } from './dirty-set.ts';
import type { SyncState } from './state.ts';

/** The end of a countdown is noticed at most this late. */
export const lookMs = 1000;

export class AbsenceWatch {
  readonly #state: SyncState;
  readonly #dirty: DirtySet;
  readonly #clock: Clock;
  readonly #phases = new Map<string, string>();
  #timer: Timer | undefined;

  constructor(state: SyncState, dirty: DirtySet, clock: Clock) {
    this.#state = state;
    this.#dirty = dirty;
    this.#clock = clock;
  }

  /** `andThen` runs after each look at the peers. */
  start(andThen: () => void): void {
    const dueMs = this.#clock.monotonicMs() + lookMs;
    this.#timer = this.#clock.after(lookMs, () => {
      const lateMs = this.#clock.monotonicMs() - dueMs;
      for (const peer of this.#state.peers.all.values()) peer.frozen(lateMs);
      this.#tick();
      andThen();
      this.start(andThen);
    });
  }
  stop(): void {
    this.#timer?.cancel();
  }

  #tick(): void {
    const { rules, peers } = this.#state;
    learnDepartures(peers.all, this.#clock.nowMs());
    for (const [site, peer] of peers.all) {
      // Once the grace after our start is over, other sites may take its copies over (evidence.ts).
      const isNew = peer.listeningForMs < startGraceMs;
      const phases =
        peer.streamState === 'connected' && !isNew
          ? 'present'
          : [isNew, ...rules.policies.map((policy) => absencePhase(policy, peer).phase)].join(' ');
      if (this.#phases.get(site) === phases) continue;
      this.#phases.set(site, phases);
      this.#dirty.markPeer(site);
    }
  }
}
