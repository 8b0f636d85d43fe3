// The order of a list. It is in the link, as `sort=name` or `sort=-name`. A second list on a page has a key of its own.

import { compareNames } from '../../../proto/text/compare-names.ts';
import type { CsvValue } from '../../../proto/text/csv.ts';
import { router } from '../../lib/router.svelte.ts';

export interface Sorting {
  /** Empty for the list's own order, which usually has problems first. */
  readonly sortBy: string;
  readonly descending: boolean;
}

/** What each column of a list is sorted by. */
export type SortKeys<Row> = Readonly<Record<string, (row: Row) => CsvValue>>;

export function sortingOf(list = 'sort'): Sorting {
  const text = router.get(list);
  return { sortBy: text.replace(/^-/, ''), descending: text.startsWith('-') };
}

/** Sorts by a column, then reverses that, and then returns to the list's own order. */
export function toggleSorting(column: string, list = 'sort'): void {
  const { sortBy, descending } = sortingOf(list);
  router.refine({ [list]: sortBy !== column ? column : descending ? '' : `-${column}` });
}

/** Unknown values come last in both directions. Rows with equal values keep their order. */
export function sorted<Row>(
  rows: readonly Row[],
  keys: SortKeys<Row>,
  list = 'sort',
): readonly Row[] {
  const { sortBy, descending } = sortingOf(list);
  const keyOf = Object.hasOwn(keys, sortBy) ? keys[sortBy] : undefined;
  if (keyOf === undefined) return rows;
  const sign = descending ? -1 : 1;
  return rows
    .map((row) => ({ row, key: comparable(keyOf(row)) }))
    .sort(({ key: left }, { key: right }) => {
      if (left === right) return 0;
      if (left === undefined || right === undefined) return left === undefined ? 1 : -1;
      const areNumbers = typeof left === 'number' && typeof right === 'number';
      return sign * (areNumbers ? left - right : compareNames(String(left), String(right)));
    })
    .map(({ row }) => row);
}

function comparable(value: CsvValue): string | number | undefined {
  if (value instanceof Date || typeof value === 'boolean') return Number(value);
  return typeof value === 'object' ? value.join() : value;
}
