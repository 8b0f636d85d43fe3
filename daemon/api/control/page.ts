// Returns one page of a sorted list without sorting the whole list. Sorting 150,000 rows would take
// too long for a filter, and only some hundred rows are shown.

import { isStepEnd, type Steps } from '../../support/steps.ts';

export interface Page {
  /** Number of rows before the page. */
  readonly offset: number;
  readonly limit: number;
}

/** Less than 0 if `left` comes first. Must never return 0 for two different rows of a list. */
export type Compare<Row> = (left: Row, right: Row) => number;

/** A page, and the number of rows in the whole list. */
export interface TakenPage<Row> {
  readonly rows: readonly Row[];
  readonly total: number;
}

/**
 * Returns the rows that would be at `offset` to `offset + limit` if `rows` were sorted. The rows up to the end of the
 * page are kept in a buffer of twice their number, which is cut each time it is full.
 */
export function* takePage<Row>(
  rows: Iterable<Row>,
  compare: Compare<Row>,
  { offset, limit }: Page,
): Steps<TakenPage<Row>> {
  const end = offset + limit;
  let best: Row[] = [];
  let tooLate: Row | undefined;
  let total = 0;
  for (const row of rows) {
    if (isStepEnd(++total)) yield;
    if (tooLate !== undefined && compare(row, tooLate) > 0) continue;
    if (best.push(row) <= end * 2) continue;
    const { first, rest } = yield* split(best, compare, end);
    [best, [tooLate]] = [first, rest];
  }
  const { first } = yield* split(best, compare, end);
  const { rest } = yield* split(first, compare, offset);
  return { rows: rest.sort(compare), total };
}

/** Quickselect. Returns the `count` rows that come first, in any order, and the rest with its first row in front. */
function* split<Row>(
  rows: Row[],
  compare: Compare<Row>,
  count: number,
): Steps<{ readonly first: Row[]; readonly rest: Row[] }> {
  const swap = (one: number, other: number): void => {
    [rows[one], rows[other]] = [rows[other] as Row, rows[one] as Row];
  };
  let [low, high] = [0, rows.length - 1];
  while (low < high && count < rows.length) {
    // Lists come in sorted runs, which are the worst case of any fixed choice. The result does not depend on it.
    swap(low + Math.floor(Math.random() * (high - low + 1)), high);
    const pivot = rows[high] as Row;
    let border = low;
    for (let at = low; at < high; at++) {
      if (isStepEnd(at)) yield;
      if (compare(rows[at] as Row, pivot) < 0) swap(at, border++);
    }
    swap(border, high);
    if (border >= count) high = border - 1;
    if (border <= count) low = border + 1;
  }
  return { first: rows.slice(0, count), rest: rows.slice(count) };
}
