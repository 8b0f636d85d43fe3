// A first-in, first-out queue of distinct items, from which any item may be removed. A plain `Set` keeps the slots of
// deleted items, so that finding its first item may skip thousands of them for each write of an import.

export class FifoSet<T extends string | number> {
  readonly #items = new Set<T>();
  /** Continues after `#first`, and also yields items that are added later. */
  #rest: Iterator<T, undefined> | undefined;
  #first: T | undefined;

  /** Adds an item at the end, unless it is already waiting. */
  add(item: T): void {
    this.#items.add(item);
  }
  get size(): number {
    return this.#items.size;
  }
  has(item: T): boolean {
    return this.#items.has(item);
  }
  delete(item: T): void {
    this.#items.delete(item);
    if (this.#first === item) this.#first = undefined;
  }

  /** The item that has waited longest; `undefined` if there is none. */
  get first(): T | undefined {
    if (this.#items.size === 0) {
      this.#rest = undefined;
      return undefined;
    }
    while (this.#first === undefined) {
      this.#rest ??= this.#items.values();
      const next = this.#rest.next();
      if (next.done === true) this.#rest = undefined;
      else this.#first = next.value;
    }
    return this.#first;
  }
}
