// Notices a leader that keeps changing. Each replica counts what it has seen since its own start, so a rolling restart
// does not add up. Hand-overs that a person has asked for do not count, nor does an orderly stop.

import type { ReplicaQueries } from '../mesh/replica-queries.ts';
import type { Clock } from '../support/clock.ts';

const windowMs = 10 * 60_000;
/** Each of three replicas may lose the lead once, for example while their etcd is being encrypted. */
const usualChanges = 3;
const announceQuery = 'syncer-hand-over-requested';

export interface FrequentChanges {
  readonly count: number;
  readonly withinMs: number;
}

export class LeaderChanges {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  #epoch: number | undefined;
  #changedMs: readonly number[] = [];
  #requestedMs: readonly number[] = [];
  #tellOthers: (() => void) | undefined;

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

  /** From now on, it exchanges announcements with the other replicas. */
  connect(queries: ReplicaQueries, others: () => readonly string[]): void {
    queries.answer(announceQuery, () => {
      this.#noteRequest();
      return Buffer.from('understood');
    });
    const tell = (name: string) =>
      queries.query(announceQuery, Buffer.alloc(0), { filterNodes: [name] });
    this.#tellOthers = () => void Promise.allSettled(others().map(tell));
  }

  /** Says at every replica that the next change is wanted. Waits for no answer. */
  announce(): void {
    this.#noteRequest();
    this.#tellOthers?.();
  }

  #noteRequest(): void {
    this.#requestedMs = this.#withNow(this.#requestedMs);
  }

  #withNow(times: readonly number[]): readonly number[] {
    return [...this.#recent(times), this.#clock.monotonicMs()];
  }

  #recent(times: readonly number[]): readonly number[] {
    return times.filter((atMs) => this.#clock.monotonicMs() - atMs < windowMs);
  }
}
