// Finds out whether a silent site is dark: whether its applications are out of reach too, or only its syncer.

import type { Clock } from '../../support/clock.ts';
import type { PeerState } from '../peers/peer-state.ts';
import { reconnectMs, startGraceMs } from '../rules/absence.ts';
import type { ProbeTarget } from '../rules/address-scope.ts';
import type { Findings } from './findings.ts';
import type { Candidate } from './probed-copies.ts';

/** A site is dark after this many failures in a row. */
const failuresNeeded = 5;
/** Sampling begins when a heartbeat is overdue, so that the result is there when the site counts as silent. */
const overdueMs = 3_000;
/** Between two samples while they keep saying the same. Long if no copy would be withheld anyway. */
const pauseMs = { contested: 2_000, other: 60_000 };
/** After our start, a site has this long to connect before it can count as dark. */
const connectMs = 10_000;

export interface Sample extends Candidate {
  readonly target: ProbeTarget;
}

export interface Samples {
  /** The most promising first. Empty if none may be probed. */
  readonly list: readonly Sample[];
  /** Whether a copy of the site has an alternative. */
  readonly isContested: boolean;
  /** False until all copies of the site have been planned once. */
  readonly isComplete: boolean;
}

/** Whether a site may be out of reach, and so has to be watched. */
export function isInDoubt({ streamState, silentForMs, intervalMs }: PeerState): boolean {
  if (streamState !== 'connected') return true;
  const lateMs = silentForMs - intervalMs;
  // A stream that stays connected beyond that needs no heartbeats.
  return lateMs >= overdueMs && lateMs < 2 * overdueMs;
}

/** Watches one site for as long as `isInDoubt`. */
export class DarkWatch {
  readonly #clock: Clock;
  readonly #choose: () => Samples;
  #samples: Samples;
  #chosenMs: number;
  /** The index of the next sample. It stays at one that answers. */
  #next = 0;
  /** Since the last answer. */
  #begun = 0;
  #failed = 0;
  #hasAnswered = false;
  #lastMs = -Infinity;

  constructor(clock: Clock, choose: () => Samples) {
    this.#clock = clock;
    this.#choose = choose;
    this.#samples = choose();
    this.#chosenMs = clock.monotonicMs();
  }

  /** Whether the last sample has answered. */
  get isLit(): boolean {
    return this.#hasAnswered && this.#failed === 0;
  }

  /** Whether the next sample may change the verdict, and so goes before all other probes. */
  get isUrgent(): boolean {
    return !this.isLit && this.#begun < failuresNeeded && this.#samples.list.length > 0;
  }

  /** When the next sample is due if it is not urgent; monotonic. */
  get dueMs(): number {
    const { list, isContested } = this.#samples;
    return this.#lastMs + pauseMs[isContested && list.length > 0 ? 'contested' : 'other'];
  }

  take(): Sample | undefined {
    this.#lastMs = this.#clock.monotonicMs();
    if (this.#lastMs - this.#chosenMs >= pauseMs.other) this.#chooseAgain();
    const { list } = this.#samples;
    if (list.length === 0) return undefined;
    this.#begun += 1;
    return list[this.#next++ % list.length];
  }

  #chooseAgain(): void {
    this.#samples = this.#choose();
    this.#chosenMs = this.#clock.monotonicMs();
    if (this.isLit) this.#next = 0;
  }

  note(sample: Sample, isOpen: boolean): void {
    if (!isOpen) {
      this.#failed += 1;
      return;
    }
    this.#hasAnswered = true;
    this.#begun = this.#failed = 0;
    this.#next = Math.max(0, this.#samples.list.indexOf(sample));
  }

  /** Returns the verdict, which stays as it is until more is known. */
  judge(
    peer: Pick<PeerState, 'streamState' | 'silentForMs' | 'heardHere' | 'listeningForMs'>,
    { hasAnnouncedStop, isEdge }: Record<'hasAnnouncedStop' | 'isEdge', boolean>,
    { dark, hasAnswered }: Findings,
  ): Findings['dark'] {
    const { streamState, silentForMs, heardHere, listeningForMs } = peer;
    // If no address has ever answered, this syncer may just lack a route, and only the silence says something.
    const isProbed = this.#samples.list.length > 0 && hasAnswered;
    if (streamState === 'connected' || this.isLit || (!isProbed && hasAnnouncedStop))
      return undefined;
    const isSilent = hasAnnouncedStop || silentForMs >= reconnectMs;
    // We cannot dial an edge, which pauses between its attempts.
    const waitMs = isEdge && !isProbed ? startGraceMs : connectMs;
    const mayBeConnecting = !heardHere && listeningForMs < waitMs;
    if (!isSilent || mayBeConnecting) return dark;
    // Silence alone only counts if there is nothing to probe even now.
    if (dark === undefined && this.#samples.list.length === 0) this.#chooseAgain();
    const { list, isComplete } = this.#samples;
    if (list.length > 0 ? this.#failed < failuresNeeded : !isComplete) return dark;
    return isProbed ? 'probed' : 'silent';
  }
}
