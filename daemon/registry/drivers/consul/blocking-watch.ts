// Runs one blocking query after the other (consul.md, "Blocking"). Each waits until the index of
// its data changes. An index that gets smaller means that the server was reset.

import { backoff } from '../../../support/backoff.ts';
import { sleep, type Clock } from '../../../support/clock.ts';
import type { Random } from '../../../support/random.ts';
import type { Result } from '../../result.ts';
import type { Blocking, Indexed } from './api.ts';

export interface BlockingWatch<T> {
  start(): void;
  stop(): Promise<void>;
  /** `undefined` before the first answer. */
  readonly last: Indexed<T> | undefined;
  /** False while the last query has failed. */
  readonly isWorking: boolean;
  /** Returns the last answer, or the result of `read` if the watch has none or is failing. */
  latestOr(read: () => Promise<Result<Indexed<T>>>): Promise<Result<Indexed<T>>>;
}

export interface BlockingWatchOptions<T> {
  readonly clock: Clock;
  readonly random: Random;
  query(blocking: Blocking): Promise<Result<Indexed<T>>>;
  /** Returns the number of entries in a value. */
  entries(value: T): number;
  /**
   * Called for a new value, after a failed query, and when queries succeed again. `unwatchedMs` is the
   * length of the pause before the query, in which no change was noticed.
   */
  changed(unwatchedMs: number): void;
  /** The index got smaller, so what is known of the server may be outdated. */
  reset(detail: string): void;
  /** After a change, the next query also waits for this. Rejects if `signal` aborts. */
  readonly nextTurn?: ((signal: AbortSignal) => Promise<unknown>) | undefined;
}

/** Time between an answer and the next query, so that one answer can contain several changes. */
const minPauseMs = 20;
/** The pause grows by 1 ms for this many entries, because Consul sends the whole list each time. */
const entriesPerMs = 20;
/**
 * Bounds the delay of changes at a server whose long lists change all the time.
 */
const maxPauseMs = 2_000;

export function createBlockingWatch<T>(options: BlockingWatchOptions<T>): BlockingWatch<T> {
  const { clock } = options;
  const stopping = new AbortController();
  const retries = backoff({ initialMs: 100, maxMs: 5_000, factor: 1.6 }, options.random);
  let last: Indexed<T> | undefined;
  let isWorking = true;
  let running: Promise<void> | undefined;

  const run = async (signal: AbortSignal): Promise<void> => {
    let index = 0;
    let pauseMs = 0;
    while (!signal.aborted) {
      const answer = await options.query({ index, signal });
      if (!answer.ok) {
        isWorking = false;
        // A change may have been lost with the connection, so the next query does not wait.
        index = 0;
        options.changed(pauseMs);
        await sleep(clock, retries.nextMs(), signal);
        continue;
      }
      retries.reset();
      const recovered = !isWorking;
      isWorking = true;
      const next = answer.value.index;
      const before = last?.index;
      const smaller = before !== undefined && next < before;
      if (smaller) options.reset(`the index went from ${before} to ${next}`);
      const hasChanged = next !== before;
      // Consul answers a query with index 0 at once. That is useful after a reset, and after a query
      // that ended without a change: a restored snapshot ends it with the old index.
      const isUnclear = !hasChanged && index > 0;
      index = smaller || isUnclear ? 0 : Math.max(1, next);
      last = answer.value;
      if (hasChanged || recovered) options.changed(pauseMs);
      pauseMs = 0;
      if (!hasChanged) continue;
      const weight = options.entries(answer.value.value) / entriesPerMs;
      const pausedAtMs = clock.monotonicMs();
      const pause = sleep(clock, Math.min(maxPauseMs, minPauseMs + weight), signal);
      await Promise.all([pause, options.nextTurn?.(signal)]);
      pauseMs = clock.monotonicMs() - pausedAtMs;
    }
  };

  return {
    start() {
      running ??= run(stopping.signal).catch((error: unknown) => {
        if (!stopping.signal.aborted) throw error;
      });
    },
    async stop() {
      stopping.abort(new Error('the driver stops'));
      await running;
    },
    get last() {
      return last;
    },
    get isWorking() {
      return isWorking;
    },
    latestOr: async (read) =>
      isWorking && last !== undefined ? { ok: true, value: last } : read(),
  };
}
