// Tables that fit the terminal. Columns are as wide as their content. If they do not fit, the widest
// ones are cut.

import stringWidth from 'string-width';
import { harmless } from '../../proto/harmless.ts';
import type { Style, Tone } from './style.ts';
import { pad, truncate, truncateMiddle } from './width.ts';

export interface Cell {
  readonly text: string;
  readonly tone?: Tone;
}

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => string | Cell;
  readonly align?: 'left' | 'right';
  /** Where to cut a text that does not fit. The default is its end. */
  readonly cut?: 'middle';
  /** Shown with `--output wide` only. */
  readonly wide?: boolean;
}

export interface TableLayout {
  readonly columns: number;
  /** `--output wide`: every column, uncut. */
  readonly wide: boolean;
  readonly style: Style;
}

const gap = 2;
/** Columns are never cut below this width, because they would become unreadable. */
const narrowest = 8;

/** Returns the lines of a table with its head. */
export function renderTable<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  layout: TableLayout,
): readonly string[] {
  const shown = columns.filter((column) => layout.wide || column.wide !== true);
  const body = rows.map((row) => shown.map((column) => cellOf(column.cell(row))));
  const natural = shown.map((column, index) =>
    Math.max(stringWidth(column.title), ...body.map((row) => stringWidth(row[index]?.text ?? ''))),
  );
  const widths = layout.wide ? natural : fit(natural, layout.columns);
  const line = (cells: readonly Cell[]): string =>
    cells
      .map(({ text, tone }, index) => {
        const width = widths[index] ?? 0;
        const column = shown[index];
        const cut = column?.cut === 'middle' ? truncateMiddle(text, width) : truncate(text, width);
        const filled = pad(cut, width, column?.align ?? 'left');
        return layout.style.paint(filled, tone ?? 'plain');
      })
      .join(' '.repeat(gap))
      .trimEnd();
  return [line(shown.map(({ title }) => ({ text: title, tone: 'quiet' }))), ...body.map(line)];
}

/** Shrinks the widest column, step by step, until all columns fit. */
function fit(natural: readonly number[], columns: number): readonly number[] {
  const widths = [...natural];
  const total = (): number =>
    widths.reduce((sum, width) => sum + width, 0) + gap * Math.max(0, widths.length - 1);
  for (let excess = total() - columns; excess > 0; excess = total() - columns) {
    const widest = widths.indexOf(Math.max(...widths));
    const width = widths[widest];
    if (width === undefined || width <= narrowest) break;
    const second = Math.max(narrowest, ...widths.filter((_, index) => index !== widest));
    // First down to the next widest column, then all of them evenly.
    const target = width > second ? Math.max(second, width - excess) : width - 1;
    widths[widest] = Math.max(narrowest, target);
  }
  return widths;
}

function cellOf(value: string | Cell): Cell {
  return typeof value === 'string'
    ? { text: harmless(value) }
    : { ...value, text: harmless(value.text) };
}
