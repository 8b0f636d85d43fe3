import fc from 'fast-check';
import { expect, it } from 'vitest';
import { compareNames } from './compare-names.ts';

it('sorts numbers by their value, and ignores case', () => {
  const names = [
    '1.9.0',
    '1.10.0',
    '10.0.0.2:80',
    '10.0.0.14:80',
    'lab',
    'Lab-2',
    'lab-2',
    'lab-2a',
    'LAB-10',
    'orders',
  ];
  expect(names.toReversed().sort(compareNames)).toEqual(names);
});

it('gives one order, whatever the names', () => {
  const name = fc.string({
    unit: fc.constantFrom('a', 'B', '0', '1', '9', '-', ':'),
    maxLength: 4,
  });
  fc.assert(
    fc.property(fc.uniqueArray(name, { maxLength: 30, size: 'max' }), (names) => {
      const sorted = names.toSorted(compareNames);
      for (const [at, earlier] of sorted.entries())
        expect(sorted.slice(at + 1).filter((later) => compareNames(earlier, later) > 0)).toEqual(
          [],
        );
    }),
  );
});
