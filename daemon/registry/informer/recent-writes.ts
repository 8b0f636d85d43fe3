// Our own writes that no reading shows yet, like client-go's mutation cache. A reading may be older than a write that
// finished before its response arrived. Until a later reading confirms or refutes the write, the write counts.

import type { Clock } from '../../support/clock.ts';

export interface RecentWrite<Value> {
  /** `undefined` for a deletion. */
  readonly value: Value | undefined;
  /** When the registry acknowledged the write, on the monotonic clock. */
  readonly atMs: number;
}

const noWrites: ReadonlyMap<string, never> = new Map<string, never>();

/** The last write of each key, by the group that is read in one piece. */
export class RecentWrites<Value> {
  /** While this is set, no write is forgotten because of its age. */
  isExpiryPaused = false;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #maxAgeMs: number;
  readonly #groups = new Map<string, Map<string, RecentWrite<Value>>>();
  #nextSweepMs = -Infinity;

  /** @param maxAgeMs after this time a write is forgotten, even if no reading has shown it */
  constructor(clock: Pick<Clock, 'monotonicMs'>, maxAgeMs = Infinity) {
    this.#clock = clock;
    this.#maxAgeMs = maxAgeMs;
  }

  /** Counts the writes, some of which may have expired. */
  get size(): number {
    return [...this.#groups.values()].reduce((sum, { size }) => sum + size, 0);
  }

  recordPut(group: string, key: string, value: Value): void {
    this.#record(group, key, value);
  }

  recordDelete(group: string, key: string): void {
    this.#record(group, key, undefined);
  }

  get(group: string, key: string): RecentWrite<Value> | undefined {
    const write = this.#groups.get(group)?.get(key);
    return write !== undefined && write.atMs > this.#expiredUpToMs() ? write : undefined;
  }

  /** Returns the writes of a group by key, the oldest first. */
  inGroup(group: string): ReadonlyMap<string, RecentWrite<Value>> {
    const expiredUpToMs = this.#expiredUpToMs();
    this.#dropWhile(group, (atMs) => atMs <= expiredUpToMs);
    return this.#groups.get(group) ?? noWrites;
  }

  /** Returns the groups that may have writes. */
  groups(): IterableIterator<string> {
    return this.#groups.keys();
  }

  /** Forgets a write that a reading shows. */
  confirm(group: string, key: string): void {
    const writes = this.#groups.get(group);
    if (writes?.delete(key) === true && writes.size === 0) this.#groups.delete(group);
  }

  /**
   * Forgets the writes that a complete reading of the group supersedes: those acknowledged before the reading began.
   * A write of the same instant stays, because the order is unknown.
   */
  confirmBefore(group: string, readBeganMs: number): void {
    this.#dropWhile(group, (atMs) => atMs < readBeganMs);
  }

  #record(group: string, key: string, value: Value | undefined): void {
    const atMs = this.#clock.monotonicMs();
    if (atMs >= this.#nextSweepMs) {
      this.#nextSweepMs = atMs + this.#maxAgeMs;
      for (const each of this.#groups.keys()) this.inGroup(each);
    }
    let writes = this.#groups.get(group);
    if (writes === undefined) {
      writes = new Map();
      this.#groups.set(group, writes);
    }
    // Keeps each group in the order of time.
    writes.delete(key);
    writes.set(key, { value, atMs });
  }

  #expiredUpToMs(): number {
    return this.isExpiryPaused ? -Infinity : this.#clock.monotonicMs() - this.#maxAgeMs;
  }

  #dropWhile(group: string, isOld: (atMs: number) => boolean): void {
    const writes = this.#groups.get(group);
    if (writes === undefined) return;
    for (const [key, { atMs }] of writes) {
      if (!isOld(atMs)) return;
      writes.delete(key);
    }
    this.#groups.delete(group);
  }
}
