import { expect, it } from 'vitest';
import { nearest } from './nearest.ts';

it.each([
  ['ndoe', 'node'],
  ['Statsu', 'status'],
  ['--join', '--join-addr'],
  ['zone', undefined],
])('takes %s for %s', (word, meant) => {
  expect(nearest(word, ['node', 'status', '--join-addr'])).toBe(meant);
});
