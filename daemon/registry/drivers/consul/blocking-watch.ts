// Runs one blocking query after the other (consul.md, "Blocking"). Each waits until the index of
// its data changes. An index that gets smaller means that the server was reset.

import { backoff } from '../../../support/backoff.ts';
import { sleep, type Clock } from '../../../support/clock.ts';
import type { Random } from '../../../support/random.ts';
import type { Result, RegistryError } from '../../result.ts';
import type { Blocking, Indexed } from './api.ts';

/** The last answer. */
interface Watched<T> {
  readonly index: number;
  readonly value: T;
}

export interface BlockingWatch<T> {
  start(): void;
  stop(): Promise<void>;
  /** `undefined` before the first answer. */
  readonly last: Watched<T> | undefined;
  /** Why the last query failed, or `undefined` if it succeeded. */
  readonly trouble: RegistryError | undefined;
}

export interface BlockingWatchParts<T> {
  readonly clock: Clock;
  readonly random: Random;
  query(blocking: Blocking): Promise<Result<Indexed<T>>>;
  /** Returns the number of entries in a value. */
  entries(value: T): number;
  /**
   * Called for a new value, after a failed query, and when queries succeed again. `blindMs` is the
   * length of the pause before the query, in which no change was noticed.
   */
  changed(blindMs: number): void;
  /** The index got smaller, so what is known of the server may be outdated. */
  reset(detail: string): void;
}

/** Time between an answer and the next query, so that one answer can contain several changes. */
const minPauseMs = 20;
/** The pause grows by 1 ms for this many entries, because Consul sends the whole list each time. */
const entriesPerMs = 20;
/**
 * Longest such pause. A higher value reduces the load on a server whose long lists change all the
 * time, but delays changes.
 */
const maxPauseMs = 2_000;

/** Sends nothing before `start`. */
export function createBlockingWatch<T>(parts: BlockingWatchParts<T>): BlockingWatch<T> {
  const { clock } = parts;
  const stopping = new AbortController();
  const retries = backoff({ initialMs: 100, maxMs: 5_000, factor: 1.6 }, parts.random);
  let last: Watched<T> | undefined;
  let trouble: RegistryError | undefined;
  let running: Promise<void> | undefined;

  const run = async (signal: AbortSignal): Promise<void> => {
    let index = 0;
    let pauseMs = 0;
    while (!signal.aborted) {
      const answer = await parts.query({ index, signal });
      if (!answer.ok) {
        trouble = answer.error;
        // A change may have been lost with the connection, so the next query does not wait.
        index = 0;
        parts.changed(pauseMs);
        await sleep(clock, retries.nextMs(), signal);
        continue;
      }
      retries.reset();
      const recovered = trouble !== undefined;
      trouble = undefined;
      const next = answer.value.index;
      const before = last?.index;
      const smaller = before !== undefined && next < before;
      if (smaller) parts.reset(`the index went from ${before} to ${next}`);
      const hasChanged = next !== before;
      // Consul answers a query with index 0 at once. That is useful after a reset, and after a query
      // that ended without a change: a restored snapshot ends it with the old index.
      const isUnclear = !hasChanged && index > 0;
      index = smaller || isUnclear ? 0 : Math.max(1, next);
      last = { index: next, value: answer.value.value };
      if (hasChanged || recovered) parts.changed(pauseMs);
      pauseMs = 0;
      if (!hasChanged) continue;
      const weight = parts.entries(answer.value.value) / entriesPerMs;
      pauseMs = Math.min(maxPauseMs, minPauseMs + weight);
      await sleep(clock, pauseMs, signal);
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
    get trouble() {
      return trouble;
    },
  };
}
