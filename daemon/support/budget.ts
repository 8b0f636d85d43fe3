// A token bucket for the server's time.

/** Refills with `share` of the time that passes, up to `capacityMs`. Work is charged afterwards, so it can go into debt. */
export class Budget {
  share: number;
  readonly #capacityMs: number;
  #balanceMs: number;
  #countedAtMs = -Infinity;

  constructor(share: number, capacityMs: number) {
    this.share = share;
    this.#capacityMs = capacityMs;
    this.#balanceMs = capacityMs;
  }

  balanceMs(nowMs: number): number {
    if (nowMs > this.#countedAtMs) {
      const earnedMs = (nowMs - this.#countedAtMs) * this.share;
      this.#balanceMs = Math.min(this.#capacityMs, this.#balanceMs + earnedMs);
      this.#countedAtMs = nowMs;
    }
    return this.#balanceMs;
  }

  /** Charges `costMs` as of `atMs`. */
  spend(costMs: number, atMs: number): void {
    this.#balanceMs = this.balanceMs(atMs) - costMs;
  }

  /** Returns how long it takes until the debt is paid. */
  waitMs(nowMs: number): number {
    return Math.max(0, -this.balanceMs(nowMs) / this.share);
  }
}
