// Limits read-only requests to half of the main thread's time, so that no number of them stops the synchronisation.

import { setImmediate } from 'node:timers/promises';
import { systemClock, type Clock } from '../../support/clock.ts';
import type { Steps } from '../../support/steps.ts';

/** Work up to this much is not delayed, so that a page loads and a person types without waiting. */
const burstMs = 200;
const sliceMs = 10;

/** Runs more work of a read-only request in its caller's turn. */
export type InTurn = <Result>(work: () => Result | Promise<Result>) => Promise<Result>;

/** For work that nobody has requested. */
export const atOnce: InTurn = async (work) => work();

export interface Turn {
  readonly signal: AbortSignal;
  readonly inTurn: InTurn;
}

/** Runs long work a slice at a time, so that the synchronisation goes on meanwhile. */
export async function inSlices<Result>(steps: Steps<Result>, inTurn: InTurn): Promise<Result> {
  for (;;) {
    const step = await inTurn(() => {
      const untilMs = systemClock.monotonicMs() + sliceMs;
      let next = steps.next();
      while (next.done !== true && systemClock.monotonicMs() < untilMs) next = steps.next();
      return next;
    });
    if (step.done === true) return step.value;
    await setImmediate();
  }
}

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
