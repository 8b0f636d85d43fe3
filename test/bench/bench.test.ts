import { expect, it } from 'vitest';
import { chosenParts, type BenchContext } from './bench.ts';

const chosen = (...parts: readonly string[]) =>
  chosenParts({ parts } as BenchContext, ['copies', 'sites']);

it('runs the requested parts of a benchmark, or all', () => {
  expect(chosen('sites')).toEqual(['sites']);
  expect(chosen('sites', 'copies', 'sites')).toEqual(['copies', 'sites']);
  expect(chosen()).toEqual(['copies', 'sites']);
});

it('refuses a mistyped part', () => {
  expect(() => chosen('sites', 'copy')).toThrow('no part copy; there are: copies, sites');
});
