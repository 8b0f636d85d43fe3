// Limits read-only requests to half of the main thread's time, so that no number of them stops the synchronisation.

import type { Clock } from '../../support/clock.ts';

/** Work up to this much is not delayed, so that a page loads and a person types without waiting. */
const burstMs = 200;

/** A token bucket of processor time. Callers take turns, so the requests of one do not hold up another's. */
export class RequestScheduler {
  readonly #clock: Pick<Clock, 'monotonicMs' | 'after'>;
  /** The waiting jobs of each caller. The first caller is next. */
  readonly #queues = new Map<string, (() => void)[]>();
  /** When the bucket is full again. */
  #fullAtMs = 0;

  constructor(clock: Pick<Clock, 'monotonicMs' | 'after'>) {
    this.#clock = clock;
  }

  /** Runs `work` in the caller's turn. Rejects without running it if `signal` has been aborted by then. */
  async run<Result>(
    caller: string,
    signal: AbortSignal,
    work: () => Result | Promise<Result>,
  ): Promise<Result> {
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const job = (): void => {
      try {
        signal.throwIfAborted();
        resolve(this.charge(work));
      } catch (error) {
        reject(error);
      }
    };
    const isIdle = this.#queues.size === 0;
    if (isIdle && this.#waitMs() === 0) job();
    else {
      const queue = this.#queues.get(caller) ?? [];
      queue.push(job);
      this.#queues.set(caller, queue);
      if (isIdle) this.#scheduleNext();
    }
    return await promise;
  }

  /** Runs `work` at once, and delays later jobs by the time that it took. */
  charge<Result>(work: () => Result): Result {
    const startMs = this.#clock.monotonicMs();
    try {
      return work();
    } finally {
      const costMs = this.#clock.monotonicMs() - startMs;
      this.#fullAtMs = Math.max(this.#fullAtMs, startMs) + 2 * costMs;
    }
  }

  #waitMs(): number {
    return Math.max(0, this.#fullAtMs - burstMs - this.#clock.monotonicMs());
  }

  #scheduleNext(): void {
    this.#clock.after(this.#waitMs(), () => {
      const [next] = this.#queues;
      if (next === undefined) return;
      const [caller, queue] = next;
      queue.shift()?.();
      this.#queues.delete(caller);
      if (queue.length > 0) this.#queues.set(caller, queue);
      if (this.#queues.size > 0) this.#scheduleNext();
    });
  }
}
