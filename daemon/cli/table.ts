// Tables that fit the terminal. Columns are as wide as their content. If they do not fit, spare columns
// are left out, and then the widest ones are cut.

import { harmless } from '../../proto/text/harmless.ts';
import type { Style, Tone } from './style.ts';
import { pad, stringWidth, truncate, truncateMiddle } from './width.ts';

export interface Cell {
  readonly text: string;
  readonly tone?: Tone;
}

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => string | Cell;
  readonly align?: 'left' | 'right';
  /** Left out before any other column is cut. */
  readonly spare?: boolean;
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
  const measured = columns
    .filter((column) => layout.wide || column.wide !== true)
    .map((column) => {
      const cells = rows.map((row) => cellOf(column.cell(row)));
      const width = cells.reduce(
        (most, { text }) => Math.max(most, stringWidth(text)),
        stringWidth(column.title),
      );
      return { ...column, cells, width };
    });
  const room = layout.wide ? Infinity : layout.columns;
  const shown = withoutSpare(measured, room);
  const widths = fit(
    shown.map(({ width }) => width),
    room,
  );
  const body = rows.map((_, row) => shown.map(({ cells }) => cells[row] ?? { text: '' }));
  const line = (cells: readonly Cell[]): string =>
    cells
      .map(({ text, tone }, index) => {
        const width = widths[index] ?? 0;
        const column = shown[index];
        const cut = isSentence(text) ? truncate(text, width) : truncateMiddle(text, width);
        const filled = pad(cut, width, column?.align ?? 'left');
        return layout.style.paint(filled, tone ?? 'plain');
      })
      .join(' '.repeat(gap))
      .trimEnd();
  return [line(shown.map(({ title }) => ({ text: title, tone: 'quiet' }))), ...body.map(line)];
}

/** A sentence is cut at its end. Names and addresses are cut in the middle, because they differ at the end. */
function isSentence(text: string): boolean {
  return /^(\S+ ){3}|[，。：；]/u.test(text);
}

function totalOf(widths: readonly number[]): number {
  return widths.reduce((sum, width) => sum + width, 0) + gap * Math.max(0, widths.length - 1);
}

/** Leaves out spare columns, the last one first, until the others fit. */
function withoutSpare<Measured extends { readonly width: number; readonly spare?: boolean }>(
  columns: readonly Measured[],
  room: number,
): readonly Measured[] {
  const last = columns.findLastIndex(({ spare }) => spare === true);
  if (last < 0 || totalOf(columns.map(({ width }) => width)) <= room) return columns;
  return withoutSpare(columns.toSpliced(last, 1), room);
}

/** Shrinks the widest column, step by step, until all columns fit. */
function fit(natural: readonly number[], columns: number): readonly number[] {
  const widths = [...natural];
  for (let excess = totalOf(widths) - columns; excess > 0; excess = totalOf(widths) - columns) {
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
