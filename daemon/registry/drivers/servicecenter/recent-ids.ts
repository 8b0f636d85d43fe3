// Remembers ids for a while. There are two sets, because looking for the oldest of many is slow.

export class RecentIds {
  readonly #forMs: number;
  #sinceMs = -Infinity;
  #now = new Set<string>();
  #before = new Set<string>();

  /** @param forMs how long an id is remembered at least */
  constructor(forMs: number) {
    this.#forMs = forMs;
  }

  add(id: string, nowMs: number): void {
    if (nowMs - this.#sinceMs >= this.#forMs) {
      this.#before = this.#now;
      this.#now = new Set();
      this.#sinceMs = nowMs;
    }
    this.#now.add(id);
  }

  has(id: string): boolean {
    return this.#now.has(id) || this.#before.has(id);
  }
}
