import fc from 'fast-check';
import { expect, it } from 'vitest';
import { compareNames } from './compare-names.ts';

it('orders usual names like the collator, which it does without', () => {
  const collator = new Intl.Collator('en', { numeric: true });
  const part = fc.constantFrom('a', 'z', '-', '.', '0', '2', '10', '99999', 'B', '_');
  const name = fc.string({ unit: part, maxLength: 4 });
  fc.assert(
    fc.property(name, name, name, (start, one, other) => {
      const [a, b] = [start + one, start + other];
      expect(compareNames(a, b)).toBe(collator.compare(a, b) || (a < b ? -1 : 1));
    }),
    { numRuns: 900 },
  );
});
