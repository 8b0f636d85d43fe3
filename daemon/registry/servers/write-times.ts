// Finds a server that is slow only on writes. No health check can, because a check must not write.

import type { Clock } from '../../support/clock.ts';

const slowMs = 2_000;
/** All writes must be slow for this long, so a pause for garbage collection or an election does not count. */
const spanMs = 10_000;
/** Beyond this, a write waits for our own earlier ones, and its time says nothing about the server. */
const maxUnderWay = 8;
const memoryMs = 600_000;

export class WriteTimes<Address> {
  readonly #clock: Clock;
  /** When each server was last found slow, since the last quick write. */
  readonly #slowAtMs = new Map<Address, number>();
  /** The slow writes in a row. */
  #streak: { readonly address: Address; readonly beganMs: number } | undefined;
  #underWay = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the function to call when the write has ended, which tells whether the server is slow. */
  begin(address: Address): (isInUse: boolean) => boolean {
    const beganMs = this.#clock.monotonicMs();
    const isQueued = this.#underWay++ >= maxUnderWay;
    return (isInUse) => {
      this.#underWay -= 1;
      // The calls at a server that was left end at once.
      if (!isInUse) return false;
      const nowMs = this.#clock.monotonicMs();
      if (nowMs - beganMs < slowMs) {
        this.#streak = undefined;
        this.#slowAtMs.clear();
        return false;
      }
      if (isQueued) return false;
      if (this.#streak?.address !== address) this.#streak = { address, beganMs };
      else if (nowMs - this.#streak.beganMs >= spanMs) {
        this.#slowAtMs.set(address, nowMs);
        return true;
      }
      return false;
    };
  }

  /** Whether a move to this server would not help, because no write was quick since it was left. */
  isSlow(address: Address): boolean {
    return this.#clock.monotonicMs() - (this.#slowAtMs.get(address) ?? -Infinity) < memoryMs;
  }
}
