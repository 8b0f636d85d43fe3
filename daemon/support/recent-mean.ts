// A mean in which older values count less. It goes by time, not by number, because thousands may come in a second.

export class RecentMean {
  readonly #memoryMs: number;
  #sum = 0;
  #weight = 0;
  #lastMs = Number.NEGATIVE_INFINITY;

  /** @param memoryMs after this time, a value counts about a third. A longer gap between values ends the mean. */
  constructor(memoryMs: number) {
    this.#memoryMs = memoryMs;
  }

  /** Returns `undefined` if there is no recent value. */
  valueAt(nowMs: number): number | undefined {
    return this.#isOver(nowMs) ? undefined : this.#sum / this.#weight;
  }

  add(value: number, nowMs: number): void {
    const kept = this.#isOver(nowMs) ? 0 : Math.exp((this.#lastMs - nowMs) / this.#memoryMs);
    this.#sum = this.#sum * kept + value;
    this.#weight = this.#weight * kept + 1;
    this.#lastMs = nowMs;
  }

  #isOver(nowMs: number): boolean {
    return nowMs - this.#lastMs > this.#memoryMs;
  }
}
