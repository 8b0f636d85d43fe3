// Keeps reads from slowing an import down.

import type { Clock, Timer } from '../../support/clock.ts';
import type { Group } from './schedule-types.ts';

export const groupsPerRead = 32;
const pauseMs = 500;
/** Half of the time for which unread writes are remembered (own-writes.ts). */
const maxWaitMs = 15_000;

/** An import adds more than `perMs` copies, until it is `threshold` ahead. With `max`, it ends 2 s after its last write. */
const growth = { perMs: 0.1, threshold: 200, max: 400 };

/** A leaky bucket of new copies. Removals take from it, so that churn is no import. */
export class ImportDetector {
  #level = 0;
  #countedMs = -Infinity;

  count(change: 1 | -1, nowMs: number): void {
    this.#level = Math.min(growth.max, this.#levelAt(nowMs) + change);
    this.#countedMs = nowMs;
  }

  isImporting(nowMs: number): boolean {
    return this.#levelAt(nowMs) >= growth.threshold;
  }

  #levelAt(nowMs: number): number {
    return Math.max(0, this.#level - (nowMs - this.#countedMs) * growth.perMs);
  }
}

/**
 * Reads new groups back when their writes pause, a few at a time. Read together, they would keep the changes of
 * applications waiting for seconds.
 */
export class ImportBacklog {
  readonly #clock: Clock;
  readonly #read: (groups: ReadonlySet<Group>) => Promise<void>;
  /** When each group was first written, the oldest first. */
  readonly #sinceMs = new Map<Group, number>();
  #lastWriteMs = -Infinity;
  /** Set from when a read is planned until it has ended. */
  #timer: Timer | undefined;

  constructor(clock: Clock, read: (groups: ReadonlySet<Group>) => Promise<void>) {
    this.#clock = clock;
    this.#read = read;
  }

  get isEmpty(): boolean {
    return this.#sinceMs.size === 0;
  }

  has(group: Group): boolean {
    return this.#sinceMs.has(group);
  }

  add(group: Group): void {
    this.#lastWriteMs = this.#clock.monotonicMs();
    if (!this.has(group)) this.#sinceMs.set(group, this.#lastWriteMs);
    if (this.#timer === undefined) this.#plan();
  }

  clear(): void {
    this.#sinceMs.clear();
  }

  stop(): void {
    this.clear();
    this.#timer?.cancel();
  }

  #waitMs(): number {
    const [oldestMs = Infinity] = this.#sinceMs.values();
    const dueMs = Math.min(this.#lastWriteMs + pauseMs, oldestMs + maxWaitMs);
    return Math.max(0, dueMs - this.#clock.monotonicMs());
  }

  #plan(): void {
    this.#timer = this.isEmpty
      ? undefined
      : this.#clock.after(this.#waitMs(), () => void this.#readDue());
  }

  async #readDue(): Promise<void> {
    if (!this.isEmpty && this.#waitMs() === 0) {
      const groups = new Set([...this.#sinceMs.keys()].slice(0, groupsPerRead));
      for (const group of groups) this.#sinceMs.delete(group);
      await this.#read(groups);
    }
    this.#plan();
  }
}
