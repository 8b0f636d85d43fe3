// Notices a leader that keeps changing. Each replica counts what it has seen since its own start, so a rolling restart
// does not add up. Hand-overs that a person has asked for do not count.

import type { Clock } from '../support/clock.ts';

const windowMs = 10 * 60_000;
/** Each of three replicas may lose the lead once, for example while their etcd is being encrypted. */
const usualChanges = 3;

export interface FrequentChanges {
  readonly count: number;
  readonly withinMs: number;
}

export class LeaderChanges {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  #epoch: number | undefined;
  #changedMs: readonly number[] = [];
  #requestedMs: readonly number[] = [];

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** `undefined` while the leader is stable. */
  get frequent(): FrequentChanges | undefined {
    const count = this.#recent(this.#changedMs).length - this.#recent(this.#requestedMs).length;
    return count > usualChanges ? { count, withinMs: windowMs } : undefined;
  }

  noteTerm(epoch: number): void {
    if (epoch !== (this.#epoch ?? epoch)) this.#changedMs = this.#withNow(this.#changedMs);
    this.#epoch = epoch;
  }

  noteRequest(): void {
    this.#requestedMs = this.#withNow(this.#requestedMs);
  }

  #withNow(times: readonly number[]): readonly number[] {
    return [...this.#recent(times), this.#clock.monotonicMs()];
  }

  #recent(times: readonly number[]): readonly number[] {
    return times.filter((atMs) => this.#clock.monotonicMs() - atMs < windowMs);
  }
}
