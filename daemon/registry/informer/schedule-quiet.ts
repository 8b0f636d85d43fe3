// Makes polls rarer while nothing happens. Where only polls show changes, their interval is the delay of the first
// change after a quiet time. That change ends the quiet time, so those that follow are not delayed.

import { maxPauseMs } from './trust.ts';

/** A registry is quiet if nothing has happened for this long. */
const quietAfterMs = 15_000;
/** The part of the server's time for polls then, as long as their interval stays below `maxQuietIntervalMs`. */
const quietShare = 0.03;
const maxQuietIntervalMs = 500;
/** Shorter intervals save too little to be worth the delay. */
const minAloneIntervalMs = 1_000;

export class QuietTime {
  #sinceMs: number;

  constructor(nowMs: number) {
    this.#sinceMs = nowMs;
  }

  end(nowMs: number): void {
    this.#sinceMs = nowMs;
  }

  isQuiet(nowMs: number): boolean {
    return nowMs - this.#sinceMs >= quietAfterMs;
  }

  /** Returns the shortest interval for polls of this cost. */
  intervalMs(costMs: number, nowMs: number): number {
    return this.isQuiet(nowMs) ? Math.min(maxQuietIntervalMs, costMs / quietShare) : 0;
  }

  /** Returns the shortest interval while no other site waits for changes: half of the quiet time so far. */
  aloneIntervalMs(shortestLeaseMs: () => number, nowMs: number): number {
    const wantedMs = (nowMs - this.#sinceMs) / 2;
    if (wantedMs < minAloneIntervalMs) return 0;
    const allowedMs = Math.min(wantedMs, maxPauseMs(shortestLeaseMs()));
    return allowedMs < minAloneIntervalMs ? 0 : allowedMs;
  }
}
