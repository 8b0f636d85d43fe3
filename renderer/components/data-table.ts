// The types of DataTable.svelte, and the choice of columns that fit.

import type { Snippet } from 'svelte';

export interface Column<Row> {
  readonly id: string;
  readonly title: string;
  /** Minimum width in pixels. */
  readonly min: number;
  /** The text of a cell. Columns that have it share the remaining width by the length of their texts. */
  readonly sizedBy?: (row: Row) => string;
  readonly cell: Snippet<[Row]>;
  /** The full text of a cell that may be cut off, for hover and screen readers. */
  readonly whole?: (row: Row) => string;
  readonly numeric?: boolean;
  readonly sortable?: boolean;
  /** If there is too little room, the column with the highest rank is hidden first. Without a rank, it always stays. */
  readonly rank?: number;
  /** It is already hidden if the texts of other columns would be cut off. */
  readonly spare?: boolean;
}

/** Returns the columns that fit into `width`, so that important ones are not cut off. */
export function fittingColumns<Row>(
  columns: readonly Column<Row>[],
  width: number,
  wanted: Readonly<Record<string, number>>,
): readonly Column<Row>[] {
  const least = columns.reduce<Column<Row> | undefined>(
    (found, column) => ((column.rank ?? 0) > (found?.rank ?? 0) ? column : found),
    undefined,
  );
  const needed = columns.reduce(
    (sum, { id, min }) => sum + (least?.spare === true ? (wanted[id] ?? min) : min),
    0,
  );
  if (needed <= width || least === undefined) return columns;
  return fittingColumns(
    columns.filter((column) => column !== least),
    width,
    wanted,
  );
}

/** About the width of a letter, and the padding of a cell. */
const [letterWidth, padding] = [7, 16];

/** Returns the width that each column needs for these rows. It never shrinks, so that columns stay while one types. */
export function neededWidths<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  before: Readonly<Record<string, number>>,
): Readonly<Record<string, number>> {
  const lettersOf = (text = ''): number => text.replaceAll(/[\u2E80-\uFFFF]/g, '__').length;
  return Object.fromEntries(
    columns.map(({ id, min, sizedBy }) => {
      const letters = Math.max(0, ...rows.map((row) => lettersOf(sizedBy?.(row))));
      // One very long name must not take the room of all other columns.
      const needed = Math.min(3 * min, Math.ceil(letters * letterWidth) + padding);
      return [id, Math.max(before[id] ?? min, needed)];
    }),
  );
}

export interface Sorting {
  readonly by: string;
  readonly descending: boolean;
}

export interface RowPage<Row> {
  readonly rows: readonly Row[];
  readonly total: number;
}

/** A reusable row element, and the row that it currently shows. */
export interface Slot<Row> {
  readonly slot: number;
  readonly index: number;
  /** The row. While its page is loading, this is the previous row, which is hidden. */
  readonly row: Row | undefined;
  readonly isHere: boolean;
}
