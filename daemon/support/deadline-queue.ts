// A priority queue by due time.

import TinyQueue from 'tinyqueue';

interface Entry<T> {
  readonly dueMs: number;
  readonly order: number;
  readonly item: T;
}

/** Items with the same due time keep the order in which they were put. */
export class DeadlineQueue<T> {
  readonly #heap = new TinyQueue<Entry<T>>([], (a, b) => a.dueMs - b.dueMs || a.order - b.order);
  #order = 0;

  get size(): number {
    return this.#heap.length;
  }
  /** When the next item is due; `undefined` if there is none. */
  get nextMs(): number | undefined {
    return this.#heap.peek()?.dueMs;
  }

  put(dueMs: number, item: T): void {
    this.#heap.push({ dueMs, order: this.#order++, item });
  }

  /** Removes and returns the first item that is due at `nowMs`. */
  takeDue(nowMs: number): { readonly item: T } | undefined {
    return (this.nextMs ?? Infinity) > nowMs ? undefined : this.#heap.pop();
  }
}
