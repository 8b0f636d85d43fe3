// Tells whether anybody else may have changed the catalog. Each write in Consul takes the next index. If our own
// transactions account for every index since the last search, another search would find only our copies.

/** `undecided`: ours so far, and the answer to the next transaction may be on its way. */
export type Writers = 'nobody-else' | 'undecided' | 'others';

export class IndexCursor {
  /** Every change up to this index is ours, or was searched for. */
  #index = 0;
  readonly #own = new Set<number>();

  wrote(index: number): void {
    if (index > this.#index) this.#own.add(index);
  }

  /** Everything is read again, perhaps from a Consul that counts anew. */
  reset(index: number): void {
    this.#index = index;
    this.#own.clear();
  }

  /** Returns who has written up to this index. After `others`, the caller has to search. */
  advanceTo(index: number): Writers {
    const from = this.#index;
    while (this.#own.delete(this.#index + 1)) this.#index += 1;
    if (this.#index >= index) return 'nobody-else';
    if (this.#index > from) return 'undecided';
    this.#index = index;
    for (const own of this.#own) if (own <= index) this.#own.delete(own);
    return 'others';
  }
}
