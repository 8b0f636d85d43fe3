// Loads the rows of a long list page by page, as they come into view.

import { keepEqual } from '../../lib/keep-equal.ts';
import type { RowPage } from './data-table.ts';

/** Rows from `from` to before `end`. */
export interface Range {
  readonly from: number;
  readonly end: number;
}

export class RowPages<Row, Answer extends RowPage<Row> = RowPage<Row>> {
  /** The last answer without its rows; undefined until the first one. */
  answer = $state.raw<Answer | undefined>();
  /** The error of the last request; undefined if it succeeded. */
  error = $state.raw<unknown>();
  /** When rows last came, by this machine's clock. */
  loadedMs = $state(0);
  #pages = $state.raw<ReadonlyMap<number, readonly Row[]>>(new Map());
  readonly #load: (offset: number, limit: number) => Promise<Answer>;
  readonly #wanted: () => Range;
  readonly #pageSize: number;
  /** The number of the requested list, and of the list that `#pages` belongs to. */
  #asked = 0;
  #shown = 0;
  #isFilling = false;
  #isReloading = false;
  #isReloadDue = false;

  /** `wanted` returns the rows that should be loaded. Both functions use the current filter and order. */
  constructor(
    load: (offset: number, limit: number) => Promise<Answer>,
    wanted: () => Range,
    pageSize = 100,
  ) {
    this.#load = load;
    this.#wanted = wanted;
    this.#pageSize = pageSize;
  }

  /** Number of rows in the whole list; undefined until the first answer. */
  get total(): number | undefined {
    return this.answer?.total;
  }

  /** Empty while it is not loaded. */
  get firstPage(): readonly Row[] {
    return this.#pages.get(0) ?? [];
  }

  /** Returns a row, or undefined if it is not loaded. */
  at(index: number): Row | undefined {
    return this.#pages.get(Math.floor(index / this.#pageSize))?.[index % this.#pageSize];
  }

  /** Returns the wanted pages that are not loaded; none while a new list is loading. */
  missing(): readonly number[] {
    const missing = this.#wantedPages().filter((page) => !this.#pages.has(page));
    return this.#shown === this.#asked ? missing : [];
  }

  /** Starts a new list. Its first page replaces all rows. */
  async begin(): Promise<void> {
    this.#asked += 1;
    await this.#fetch([0], true);
  }

  /** Loads missing pages, one request at a time, so that pages that were only scrolled past are skipped. */
  async fill(): Promise<void> {
    if (this.#isFilling) return;
    this.#isFilling = true;
    for (let missing = this.missing(); missing.length > 0; missing = this.missing()) {
      await this.#fetch(missing, false);
      if (this.error !== undefined) break;
    }
    this.#isFilling = false;
  }

  /**
   * Reloads the wanted pages after a change of the data, one request at a time. Otherwise slow answers
   * would always be outdated, and never be shown.
   */
  async reload(): Promise<void> {
    this.#isReloadDue = true;
    if (this.#isReloading) return;
    this.#isReloading = true;
    while (this.#takeDue()) await this.#fetch(this.#wantedPages(), true);
    this.#isReloading = false;
  }

  #takeDue(): boolean {
    const isDue = this.#isReloadDue;
    this.#isReloadDue = false;
    return isDue;
  }

  #wantedPages(): readonly number[] {
    const { from, end } = this.#wanted();
    const first = Math.floor(from / this.#pageSize);
    const last = Math.floor(Math.max(from, end - 1) / this.#pageSize);
    return Array.from({ length: last - first + 1 }, (_, at) => first + at);
  }

  #forget(): void {
    this.#pages = new Map();
    this.answer = undefined;
    this.loadedMs = 0;
  }

  /** Loads all wanted pages with one request, because each request searches the whole list. */
  async #fetch(wanted: readonly number[], replacesAll: boolean): Promise<void> {
    const list = this.#asked;
    const first = wanted[0] ?? 0;
    const count = (wanted.at(-1) ?? first) - first + 1;
    try {
      const answer = await this.#load(first * this.#pageSize, count * this.#pageSize);
      // An answer to an older question is dropped.
      if (list !== this.#asked) return;
      const pages = new Map(replacesAll ? [] : this.#pages);
      for (let at = 0; at < count; at += 1) {
        const page = answer.rows.slice(at * this.#pageSize, (at + 1) * this.#pageSize);
        pages.set(first + at, keepEqual(this.#pages.get(first + at), page));
      }
      this.#pages = pages;
      this.#shown = list;
      this.answer = keepEqual(this.answer, { ...answer, rows: [] });
      this.loadedMs = Date.now();
      this.error = undefined;
    } catch (error) {
      if (list !== this.#asked) return;
      this.error = error;
      // Rows of the list before would look like those of this one.
      if (list !== this.#shown) this.#forget();
    }
  }
}
