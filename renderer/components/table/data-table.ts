// The types of DataTable.svelte, the choice of columns that fit, and the reuse of row elements.

import type { Snippet } from 'svelte';

export interface Column<Row> {
  readonly id: string;
  readonly title: string;
  /** Minimum width in pixels. */
  readonly min: number;
  /** The text of a cell. Columns that have it share the remaining width by the length of their texts. */
  readonly sizedBy?: (row: Row) => string;
  /** `sizedBy` is set in the type for code. */
  readonly isCode?: boolean;
  readonly cell: Snippet<[Row]>;
  /** The full text of a cell that may be cut off, for hover and screen readers. */
  readonly whole?: (row: Row) => string;
  readonly numeric?: boolean;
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

/** The padding of a cell, and the room that `Name` keeps for the end of a name. */
const padding = 28;

/** Returns the width of a text in pixels. */
type Measure = (text: string, isCode: boolean) => number;

export function textMeasure(): Measure {
  const context = new OffscreenCanvas(1, 1).getContext('2d');
  const style = getComputedStyle(document.documentElement);
  const [body, code] = [
    style.getPropertyValue('--type-body'),
    style.getPropertyValue('--type-code'),
  ];
  return (text, isCode) => {
    if (context === null) return 0;
    context.font = isCode ? code : body;
    return context.measureText(text).width;
  };
}

/** Returns the width that each column needs for these rows. It never shrinks, so that columns stay while one types. */
export function neededWidths<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  before: Readonly<Record<string, number>>,
  measure: Measure,
): Readonly<Record<string, number>> {
  return Object.fromEntries(
    columns.map(({ id, min, sizedBy, isCode = false }) => {
      const texts = new Set(sizedBy === undefined ? [] : rows.map(sizedBy));
      const widest = Math.max(0, ...Array.from(texts, (text) => measure(text, isCode)));
      // One very long name must not take the room of all other columns.
      const needed = Math.min(3 * min, Math.ceil(widest) + padding);
      return [id, Math.max(before[id] ?? min, needed)];
    }),
  );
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

/** Returns the slots for `count` rows from `first` on. A slot that has not changed keeps its object, and is not drawn again. */
export function filledSlots<Row>(
  slots: readonly Slot<Row>[],
  first: number,
  count: number,
  rowAt: (index: number) => Row | undefined,
): readonly Slot<Row>[] {
  return Array.from({ length: count }, (_, slot) => {
    const before = slots[slot];
    const index = first + ((slot - (first % count) + count) % count);
    const found = rowAt(index);
    const isHere = found !== undefined;
    const row = found ?? before?.row;
    const isSame = before?.index === index && before.isHere === isHere && before.row === row;
    return isSame ? before : { slot, index, row, isHere };
  });
}
