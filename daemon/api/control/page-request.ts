// Sorts a list by the requested column, and returns one page of it.

import { wrongArgument } from '../../../proto/errors.ts';
import { compareNames } from '../../../proto/text/compare-names.ts';
import type { Steps } from '../../support/steps.ts';
import { takePage, type Compare, type Page, type TakenPage } from './page.ts';

export interface PageRequest {
  readonly offset: number;
  /** 0 for the default number. */
  readonly limit: number;
  readonly sortBy: string;
  readonly descending: boolean;
}

const defaultLimit = 200;
/** The most rows in one answer. Larger answers would hold up all others on the socket. */
const largestLimit = 10_000;

/** Returns the page with its defaults. Throws `request.wrong-argument`. */
export function pageOf(
  request: PageRequest | undefined,
): Page & Pick<PageRequest, 'sortBy' | 'descending'> {
  if (request === undefined)
    return { offset: 0, limit: defaultLimit, sortBy: '', descending: false };
  if (request.limit > largestLimit) {
    throw wrongArgument('limit', request.limit, `1..${largestLimit}`);
  }
  return { ...request, limit: request.limit === 0 ? defaultLimit : request.limit };
}

/** The columns by which a list can be sorted. */
export type Columns<Row> = Readonly<Record<string, (row: Row) => string | number>>;

/** Returns the requested page of `rows`. `byIdentity` sorts rows with equal cells. */
export function* takeSortedPage<Row>(
  rows: Iterable<Row>,
  request: PageRequest | undefined,
  columns: Columns<Row>,
  byIdentity: Compare<Row>,
): Steps<TakenPage<Row>> {
  const { sortBy, descending, ...page } = pageOf(request);
  const column = new Map(Object.entries(columns)).get(sortBy === '' ? 'service' : sortBy);
  if (column === undefined) throw wrongArgument('sort_by', sortBy, Object.keys(columns).join(', '));
  /**
   * Reads each cell once, because some are costly, and remaining times would differ between two
   * reads.
   */
  const withCells = function* (): Iterable<{ readonly row: Row; readonly cell: string | number }> {
    for (const row of rows) yield { row, cell: column(row) };
  };
  const sign = descending ? -1 : 1;
  const taken = yield* takePage(
    withCells(),
    (left, right) => {
      if (left.cell === right.cell) return byIdentity(left.row, right.row);
      if (typeof left.cell === 'number') return left.cell < Number(right.cell) ? -sign : sign;
      return sign * compareNames(left.cell, String(right.cell));
    },
    page,
  );
  return { rows: taken.rows.map(({ row }) => row), total: taken.total };
}
