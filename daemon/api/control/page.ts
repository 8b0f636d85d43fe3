// Returns one page of a sorted list without sorting the whole list. Sorting 150,000 rows would take
// too long for a filter, and only some hundred rows are shown.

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

/** Pages that end before this row are found in a single pass, which only keeps these rows. */
const nearLimit = 4_096;

/** Returns the rows that would be at `offset` to `offset + limit` if `rows` were sorted. */
export function takePage<Row>(
  rows: Iterable<Row>,
  compare: Compare<Row>,
  page: Page,
): TakenPage<Row> {
  return page.offset + page.limit <= nearLimit
    ? takeNear(rows, compare, page)
    : takeDeep([...rows], compare, page);
}

/**
 * Keeps the first rows in a buffer of twice their number, which is sorted and cut each time it is
 * full.
 */
function takeNear<Row>(rows: Iterable<Row>, compare: Compare<Row>, page: Page): TakenPage<Row> {
  const wanted = page.offset + page.limit;
  let best: Row[] = [];
  let worst: Row | undefined;
  let total = 0;
  for (const row of rows) {
    total += 1;
    if (worst !== undefined && compare(row, worst) > 0) continue;
    best.push(row);
    if (best.length < wanted * 2) continue;
    best = best.sort(compare).slice(0, wanted);
    worst = best.at(-1);
  }
  return { rows: best.sort(compare).slice(page.offset, wanted), total };
}

/** Uses quickselect at both ends of the page, and then only sorts the page itself. */
function takeDeep<Row>(rows: Row[], compare: Compare<Row>, page: Page): TakenPage<Row> {
  const start = Math.min(page.offset, rows.length);
  const end = Math.min(start + page.limit, rows.length);
  if (start === end) return { rows: [], total: rows.length };
  if (start > 0) partitionAt(rows, compare, start, 0, rows.length - 1);
  if (end < rows.length) partitionAt(rows, compare, end, start, rows.length - 1);
  return { rows: rows.slice(start, end).sort(compare), total: rows.length };
}

/** Moves rows so that none before `index` belongs after one from `index` on. */
function partitionAt<Row>(
  rows: Row[],
  compare: Compare<Row>,
  index: number,
  from: number,
  to: number,
): void {
  let low = from;
  let high = to;
  while (low < high) {
    const pivot = medianOfThree(rows, compare, low, high);
    let left = low;
    let right = high;
    while (left <= right) {
      while (compare(at(rows, left), pivot) < 0) left += 1;
      while (compare(at(rows, right), pivot) > 0) right -= 1;
      if (left > right) break;
      const moved = at(rows, left);
      rows[left] = at(rows, right);
      rows[right] = moved;
      left += 1;
      right -= 1;
    }
    if (index <= right) high = right;
    else if (index >= left) low = left;
    else return;
  }
}

/** Returns a pivot that keeps sorted input, which is usual, from being the worst case. */
function medianOfThree<Row>(rows: Row[], compare: Compare<Row>, low: number, high: number): Row {
  const first = at(rows, low);
  const middle = at(rows, low + Math.floor((high - low) / 2));
  const last = at(rows, high);
  if (compare(first, middle) < 0) {
    if (compare(middle, last) < 0) return middle;
    return compare(first, last) < 0 ? last : first;
  }
  if (compare(first, last) < 0) return first;
  return compare(middle, last) < 0 ? last : middle;
}

function at<Row>(rows: readonly Row[], index: number): Row {
  // `takePage` has checked the bounds of every index.
  return rows[index] as Row;
}
