// A mean in which older values count less. It goes by time, not by number, because thousands may come in a second.

export class RecentMean {
  readonly #memoryMs: number;
  #sum = 0;
  #weight = 0;
  #lastMs = Number.NEGATIVE_INFINITY;

  /** @param memoryMs after this time, a value counts about a third */
  constructor(memoryMs: number) {
    this.#memoryMs = memoryMs;
  }

  /** `undefined` before the first value. */
  get value(): number | undefined {
    return this.#weight === 0 ? undefined : this.#sum / this.#weight;
  }

  add(value: number, nowMs: number): void {
    const kept = Math.exp((this.#lastMs - nowMs) / this.#memoryMs);
    this.#sum = this.#sum * kept + value;
    this.#weight = this.#weight * kept + 1;
    this.#lastMs = nowMs;
  }
}
