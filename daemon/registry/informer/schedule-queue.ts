// The groups that wait for a read. As in client-go's delaying queue, a group is in it once, and its earlier time wins.

import { maxWaitMs, type Group } from './schedule-types.ts';

/** A read also takes the groups that are due this soon, because one request often serves many. */
const batchMs = 500;

interface Waiting {
  dueMs: number;
  /** `maxWaitMs` after the first hint. */
  readonly deadlineMs: number;
}

export class DelayingQueue {
  /** In the order of their deadlines. */
  readonly #waiting = new Map<Group, Waiting>();
  #firstDueMs = Infinity;

  add(group: Group, withinMs: number, nowMs: number): void {
    const deadlineMs = nowMs + maxWaitMs;
    const waiting = this.#waiting.get(group) ?? { dueMs: deadlineMs, deadlineMs };
    waiting.dueMs = Math.min(waiting.dueMs, nowMs + withinMs);
    this.#waiting.set(group, waiting);
    this.#firstDueMs = Math.min(this.#firstDueMs, waiting.dueMs);
  }

  /** Whether the group waits, and no hint has asked for it before its deadline. */
  isDeferred(group: Group): boolean {
    const waiting = this.#waiting.get(group);
    return waiting !== undefined && waiting.dueMs === waiting.deadlineMs;
  }

  deferred(): ReadonlySet<Group> {
    return new Set([...this.#waiting.keys()].filter((group) => this.isDeferred(group)));
  }

  /** Returns when to read next, or Infinity. A deadline ends the reader's pause. */
  nextReadMs(pauseEndMs: number): number {
    const [oldest] = this.#waiting.values();
    return Math.min(oldest?.deadlineMs ?? Infinity, Math.max(this.#firstDueMs, pauseEndMs));
  }

  /** Removes and returns the groups for a read that begins now. */
  take(nowMs: number): Set<Group> {
    const groups = new Set<Group>();
    this.#firstDueMs = Infinity;
    for (const [group, { dueMs }] of this.#waiting) {
      if (dueMs <= nowMs + batchMs) groups.add(group);
      else this.#firstDueMs = Math.min(this.#firstDueMs, dueMs);
    }
    for (const group of groups) this.#waiting.delete(group);
    return groups;
  }

  clear(): void {
    this.#waiting.clear();
    this.#firstDueMs = Infinity;
  }
}
