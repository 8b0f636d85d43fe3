import { expect, it } from 'vitest';
import { filledSlots, fittingColumns, neededWidths, type Column } from './data-table.ts';

type Row = readonly [service: string, host: string];
const column = (id: string, more: Partial<Column<Row>>) =>
  ({ id, min: 100, ...more }) as Column<Row>;
const columns = [
  column('service', { sizedBy: ([service]) => service }),
  column('host', { sizedBy: ([, host]) => host, rank: 1 }),
  column('lease', { rank: 2, spare: true }),
];
const measure = (text: string): number => text.length * 7;
const needed = neededWidths(columns, [['cart', 'accounts-service-admin-11']], {}, measure);

it('gives the room to the column with the long texts, and does not take it back', () => {
  expect(needed).toEqual({ service: 100, host: 203, lease: 100 });
  expect(neededWidths(columns, [['a', 'b']], needed, measure)).toEqual(needed);
});

it('hides a spare column before it cuts a text, and any other only below its minimum', () => {
  const counts = [403, 402, 200, 199].map((width) => fittingColumns(columns, width, needed).length);
  expect(counts).toEqual([3, 2, 2, 1]);
});

it('gives only the slot that has left the view to the next row, and keeps its old row until that is loaded', () => {
  const rowAt = (index: number) => ['a', 'b', 'c'][index];
  const before = filledSlots([], 0, 3, rowAt);
  const after = filledSlots(before, 1, 3, rowAt);
  expect(after[0]).toEqual({ slot: 0, index: 3, row: 'a', isHere: false });
  expect(after.map((slot, at) => slot === before[at])).toEqual([false, true, true]);
});
