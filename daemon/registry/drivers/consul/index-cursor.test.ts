import { expect, it } from 'vitest';
import { IndexCursor } from './index-cursor.ts';

function cursorAt(index: number, own: readonly number[]) {
  const cursor = new IndexCursor();
  cursor.reset(index);
  for (const each of own) cursor.explain(each);
  return cursor;
}

it('needs no search after our own transactions, in whichever order they were answered', () => {
  expect(cursorAt(10, [12, 11, 13]).advanceTo(12)).toBe('explained');
});

it('reports a write between two of ours, once', () => {
  const cursor = cursorAt(10, [11, 13]);
  expect([13, 13, 13].map((index) => cursor.advanceTo(index))).toEqual([
    'undecided',
    'unknown',
    'explained',
  ]);
});

it('waits one poll for the answer to a transaction that a query has shown already', () => {
  const cursor = cursorAt(10, [11]);
  expect(cursor.advanceTo(12)).toBe('undecided');
  cursor.explain(12);
  expect(cursor.advanceTo(12)).toBe('explained');
});

it('waits for a slow transaction of an import, but not once later ones are answered', () => {
  const cursor = cursorAt(10, []);
  expect([11, 11].map((index) => cursor.advanceTo(index, true))).toEqual([
    'undecided',
    'undecided',
  ]);
  for (const index of [12, 13]) cursor.explain(index);
  expect(cursor.advanceTo(13, true)).toBe('unknown');
});

it('forgets the transactions at a Consul that was replaced', () => {
  const cursor = cursorAt(10, [12]);
  cursor.reset(11);
  expect(cursor.advanceTo(12)).toBe('unknown');
});
