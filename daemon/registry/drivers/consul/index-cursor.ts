// Tells whether the catalog has changes that we do not know. Each write in Consul takes the next index. If our own
// transactions and the watched services explain every index since the last search, another one would find nothing new.

/** If this many later transactions were answered, a gap is hardly one of ours. */
const maxOvertaking = 2;

export class IndexCursor {
  /** Every change up to this index is explained, or was searched for. */
  #index = 0;
  readonly #explained = new Set<number>();

  explain(index: number): void {
    if (index > this.#index) this.#explained.add(index);
  }

  /** Everything is read again, perhaps from a Consul that counts anew. */
  reset(index: number): void {
    this.#index = index;
    this.#explained.clear();
  }

  /**
   * Judges the changes up to this index. After `unknown`, the caller has to search. `undecided`: the answer that
   * explains the next index may be on its way.
   */
  advanceTo(index: number, awaitsIndex = false): 'explained' | 'undecided' | 'unknown' {
    const from = this.#index;
    while (this.#explained.delete(this.#index + 1)) this.#index += 1;
    if (this.#index >= index) return 'explained';
    if (this.#index > from || (awaitsIndex && this.#explained.size < maxOvertaking))
      return 'undecided';
    this.#index = index;
    for (const each of this.#explained) if (each <= index) this.#explained.delete(each);
    return 'unknown';
  }
}
