import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  groupHeight,
  groupsOf,
  indexesOf,
  moved,
  rowHeight,
  rowTop,
  rowsInView,
  sitesInView,
  widthsOf,
} from './matrix-layout.ts';

const groups = groupsOf([
  { health: 'down', count: 1 },
  { health: 'partial', count: 4 },
  { health: 'empty', count: 2 },
  { health: 'well', count: 5_000 },
  { health: 'left-out', count: 50 },
]);

it('joins all problems into the first group', () => {
  expect(groups.slice(0, 3)).toEqual([
    { name: 'attention', first: 0, count: 5 },
    { name: 'empty', first: 5, count: 2 },
    { name: 'well', first: 7, count: 5_000 },
  ]);
  expect(rowTop(5, groups)).toBe(5 * rowHeight + 2 * groupHeight);
});

it('draws every row that is in view', () => {
  fc.assert(
    fc.property(fc.nat(5_056), fc.nat(700), (index, above) => {
      const top = Math.max(0, rowTop(index, groups) + rowHeight - above);
      const { from, end } = rowsInView(top, 750, 5_057);
      expect(index >= from && index < end && end - from < 40).toBe(true);
    }),
  );
});

it('fits six sites into the window, and draws every site that is in view of 180', () => {
  expect(widthsOf(1_012, 6).total).toBe(1_012);
  const widths = widthsOf(1_012, 180);
  const firstLeft = widths.total - 180 * widths.site;
  fc.assert(
    fc.property(fc.nat(179), fc.integer({ min: widths.name - 100, max: 1_011 }), (site, x) => {
      const left = Math.max(0, firstLeft + site * widths.site - x);
      const { from, end } = sitesInView(left, 1_012, widths, 180);
      expect(site >= from && site < end && end - from < 12).toBe(true);
    }),
  );
});

it('keeps the focused row in the document', () => {
  expect(indexesOf({ from: 5, end: 7 }, 1)).toEqual([1, 5, 6]);
  expect(indexesOf({ from: 5, end: 7 }, 9)).toEqual([5, 6, 9]);
  expect(indexesOf({ from: 5, end: 7 }, -1)).toEqual([5, 6]);
});

it('moves within the grid and its head', () => {
  const from = (key: string, ctrlKey = false) =>
    moved({ row: 0, column: 0 }, { key, ctrlKey }, { row: 9, column: 5 });
  expect([
    from('ArrowUp'),
    from('ArrowLeft'),
    from('PageDown'),
    from('End'),
    from('End', true),
    from('x'),
  ]).toEqual([
    { row: -1, column: 0 },
    { row: 0, column: 0 },
    { row: 9, column: 0 },
    { row: 0, column: 5 },
    { row: 9, column: 5 },
    undefined,
  ]);
});

it('names the homes in each row once the sites no longer fit', () => {
  expect([3, 10].map((sites) => widthsOf(1_000, sites).namesHomes)).toEqual([false, true]);
});
