// Chooses the next write. Each priority has a FIFO lane. Strict priorities would starve removals whenever instances come
// faster than the registry takes them, so lanes that have waited for too long get a fixed share of the writes.

import { FifoSet } from './fifo-set.ts';
import type { WriteJob } from './write-job.ts';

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
/** How many copies of snapshots are queued at once, and at which number more follow. The queue must not seem short. */
const portion = { full: shortQueue + 2_000, low: shortQueue + 1_000 };
/** More than ordinary churn leaves waiting. */
const urgentRemovals = 32;

/** More removals at once would make other services wait. */
const maxBatch = 32;

/** How many of the newest instances are remembered for their turn. */
const latestKept = 1_000;

export class WriteLanes {
  readonly #lanes = all.map(() => new FifoSet<string>());
  readonly #sinceMs: (key: string) => number;
  /** The keys that were added to the lane `add` last. They may have left it. */
  readonly #latest: string[] = [];
  /** The keys of the lane `remove`, by service. */
  readonly #removals = new Map<string, Set<string>>();
  #turn = 0;
  /** How many removals began before their turn. As many turns of removals are skipped. */
  #early = 0;
  #wasPreparing = false;

  /** `sinceMs` returns since when a key has been waiting. */
  constructor(sinceMs: (key: string) => number) {
    this.#sinceMs = sinceMs;
  }

  add({ key, priority, service }: WriteJob): void {
    this.#lanes[priority]?.add(key);
    if (priority === remove)
      this.#removals.set(service, (this.#removals.get(service) ?? new Set<string>()).add(key));
    if (priority === add && this.#latest.push(key) > 2 * latestKept)
      this.#latest.splice(0, latestKept);
  }
  delete({ key, priority, service }: WriteJob): void {
    this.#lanes[priority]?.delete(key);
    const removals = this.#removals.get(service);
    if (removals?.delete(key) === true && removals.size === 0) this.#removals.delete(service);
  }

  /** Whether the queue is short, or has so many dead copies that these matter more than the registry's latency. */
  get isUrgent(): boolean {
    const waiting = this.#lanes.reduce((sum, { size }) => sum + size, 0);
    return waiting <= shortQueue || (this.#lanes[remove]?.size ?? 0) >= urgentRemovals;
  }

  /** Whether a whole portion of the copies of snapshots is waiting. */
  get isFull(): boolean {
    return (this.#lanes[fill]?.size ?? 0) >= portion.full;
  }

  /** How many more such copies should be queued now. */
  get room(): number {
    const size = this.#lanes[fill]?.size ?? 0;
    return size > portion.low ? 0 : portion.full - size;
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

  /**
   * Returns the writes that begin together with the next one, itself first. The removals of a service do: one read can
   * then check the owners of all, and the service is not planned and read again for each of them.
   */
  batchOf({ key, priority, service }: WriteJob, maxSize: number): readonly string[] {
    const removals = priority === remove ? this.#removals.get(service) : undefined;
    if (removals === undefined) return [key];
    const batch: string[] = [];
    for (const each of removals) if (batch.push(each) >= Math.min(maxSize, maxBatch)) break;
    return batch;
  }

  /** Passes the turn on, because a batch of this priority and size begins. */
  began(priority: number, size: number): void {
    if (priority === remove) this.#early = size - 1;
    if (priority === prepare || priority === fill) this.#wasPreparing = priority === prepare;
    this.#passTurn();
  }

  #passTurn(): void {
    this.#turn = (this.#turn + 1) % turns.length;
    if (this.#early === 0 || turns[this.#turn]?.[0] !== remove) return;
    this.#early -= 1;
    this.#passTurn();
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
