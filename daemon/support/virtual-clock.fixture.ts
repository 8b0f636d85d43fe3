// Time that only moves on request, so that tests and simulations of hours run in milliseconds, and
// always in the same way.

import type { Clock, Timer } from './clock.ts';
import { DeadlineQueue } from './deadline-queue.ts';

interface Entry {
  run: (() => void) | undefined;
}

/**
 * A clock moved by hand. Timers fire in the order of their due time, then in the order in which
 * they were set. `advance` is for code without promises; `advanceAsync` lets all promise reactions
 * run between two timers, so that code with `await` behaves as with real time.
 */
export class VirtualClock implements Clock {
  #elapsedMs = 0;
  #wallMs: number;
  #pending = 0;
  /** Cancelled entries stay until they are due. */
  readonly #timers = new DeadlineQueue<Entry>();

  /** @param wallMs what the wall clock shows at the start, milliseconds since 1970 */
  constructor(wallMs = 1_700_000_000_000) {
    this.#wallMs = wallMs;
  }

  nowMs(): number {
    return this.#wallMs + this.#elapsedMs;
  }

  monotonicMs(): number {
    return this.#elapsedMs;
  }

  after(delayMs: number, run: () => void): Timer {
    const entry: Entry = { run };
    this.#timers.put(this.#elapsedMs + Math.max(0, delayMs), entry);
    this.#pending++;
    return { cancel: () => this.#cancel(entry) };
  }

  /** Changes only the wall clock, as an administrator or NTP would. */
  jumpWallClock(deltaMs: number): void {
    this.#wallMs += deltaMs;
  }

  /** Number of waiting timers, without cancelled ones. */
  get pending(): number {
    return this.#pending;
  }

  /** Moves time by `durationMs` and fires the due timers, all synchronously. */
  advance(durationMs: number): void {
    const endMs = this.#elapsedMs + durationMs;
    while (this.#fireNext(endMs));
    this.#elapsedMs = Math.max(this.#elapsedMs, endMs);
  }

  /** Like `advance`, but runs all promise reactions before the first timer and after each. */
  async advanceAsync(durationMs: number): Promise<void> {
    const endMs = this.#elapsedMs + durationMs;
    do await settled();
    while (this.#fireNext(endMs));
    this.#elapsedMs = Math.max(this.#elapsedMs, endMs);
  }

  /**
   * Moves time on, timer by timer, until `condition` holds. Returns false when `limitMs` have
   * passed without it (time is then at the limit).
   */
  async runUntil(condition: () => boolean, limitMs: number): Promise<boolean> {
    const endMs = this.#elapsedMs + limitMs;
    do {
      await settled();
      if (condition()) return true;
    } while (this.#fireNext(endMs));
    this.#elapsedMs = Math.max(this.#elapsedMs, endMs);
    return condition();
  }

  #fireNext(endMs: number): boolean {
    for (;;) {
      const dueMs = this.#timers.nextMs;
      const due = this.#timers.takeDue(endMs);
      if (dueMs === undefined || due === undefined) return false;
      const { run } = due.item;
      if (run === undefined) continue;
      this.#elapsedMs = Math.max(this.#elapsedMs, dueMs);
      this.#cancel(due.item);
      run();
      return true;
    }
  }

  #cancel(entry: Entry): void {
    if (entry.run !== undefined) this.#pending--;
    entry.run = undefined;
  }
}

/** Resolves once all ready promise reactions have run, including those they cause. */
function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
