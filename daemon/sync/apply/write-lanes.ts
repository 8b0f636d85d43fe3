// Chooses the next write. Each priority has a FIFO lane. Strict priorities would starve removals whenever instances come
// faster than the registry takes them, so lanes that have waited for too long get a fixed share of the writes.

import { FifoSet } from '../../support/fifo-set.ts';

/**
 * Lower numbers are written first. `prepare` and `fill` are for the services and copies of a snapshot, of which there may
 * be very many. `drop` is for instances that still run, but are no longer wanted here.
 */
export const priorities = {
  make: 0,
  add: 1,
  prepare: 2,
  fill: 3,
  update: 4,
  remove: 5,
  drop: 6,
  service: 7,
} as const;

const { add, prepare, fill, update, remove } = priorities;
const all = Object.values(priorities);
/** The remaining lanes, in the order in which they use their turn. */
const others = [update, prepare, fill, priorities.drop, priorities.service];
const changes = [update, remove];

/** A write that has waited for this long is overdue. Until then, removals wait for their replacements. */
const overdueAfterMs = 1_000;

/**
 * Whose turn it is. A turn without overdue writes goes to the first priority. Removals get twice as many turns as the
 * rest: each copy that is added may have to be removed, and a backlog has to shrink.
 */
const turns = [[remove], [add], [remove], [remove], others, [remove]] as const;

/** A registry takes this many writes within a few seconds. */
const shortQueue = 3_000;
/** More than ordinary churn leaves waiting. */
const urgentRemovals = 32;

/** How many of the newest instances are remembered for their turn. */
const latestKept = 1_000;

export class WriteLanes {
  readonly #lanes = all.map(() => new FifoSet<string>());
  readonly #sinceMs: (key: string) => number;
  /** The keys that were added to the lane `add` last. They may have left it. */
  readonly #latest: string[] = [];
  #turn = 0;
  #wasPreparing = false;

  /** `sinceMs` returns since when a key has been waiting. */
  constructor(sinceMs: (key: string) => number) {
    this.#sinceMs = sinceMs;
  }

  add(priority: number, key: string): void {
    this.#lanes[priority]?.add(key);
    if (priority === add && this.#latest.push(key) > 2 * latestKept)
      this.#latest.splice(0, latestKept);
  }
  delete(priority: number, key: string): void {
    this.#lanes[priority]?.delete(key);
  }

  /** Whether the queue is short, or has so many dead copies that these matter more than the registry's latency. */
  get isUrgent(): boolean {
    const waiting = this.#lanes.reduce((sum, { size }) => sum + size, 0);
    return waiting <= shortQueue || (this.#lanes[remove]?.size ?? 0) >= urgentRemovals;
  }

  /** Returns the key that is next; `undefined` if nothing is waiting. */
  next(nowMs: number): string | undefined {
    const first = this.#firstOf(all);
    if (first === undefined) return undefined;
    // A snapshot may take minutes, so overdue changes of existing copies go ahead of it.
    const due =
      this.#firstOf(turns[this.#turn] ?? [], nowMs - overdueAfterMs) ??
      (first === prepare || first === fill
        ? this.#firstOf(changes, nowMs - overdueAfterMs)
        : undefined);
    return (due === add ? this.#newest() : undefined) ?? this.#lanes[due ?? first]?.first;
  }

  /** Begins the write that `next` returned, and passes the turn on. */
  take(priority: number, key: string): void {
    this.delete(priority, key);
    this.#turn = (this.#turn + 1) % turns.length;
    if (priority === prepare || priority === fill) this.#wasPreparing = priority === prepare;
  }

  /** In a long backlog, the oldest new instances are about to leave again. Only the newest give consumers a provider. */
  #newest(): string | undefined {
    const latest = this.#latest;
    while (latest.length > 0 && this.#lanes[add]?.has(latest.at(-1) ?? '') !== true) latest.pop();
    return latest.at(-1);
  }

  /** Returns the first of these priorities that has a write which has been waiting since `sinceMs`. */
  #firstOf(among: readonly number[], sinceMs = Infinity): number | undefined {
    for (const priority of among) {
      const key = this.#lanes[priority]?.first;
      if (key === undefined || (sinceMs !== Infinity && this.#sinceMs(key) > sinceMs)) continue;
      // Services and copies take turns, so that consumers need not wait until thousands of services have been made.
      const yields = priority === prepare && this.#wasPreparing;
      return yields && this.#lanes[fill]?.first !== undefined ? fill : priority;
    }
    return undefined;
  }
}
