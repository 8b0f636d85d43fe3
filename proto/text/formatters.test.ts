import { expect, it } from 'vitest';
import { formatNumber } from './formatters.ts';
import { locales } from './translator.ts';

const values = [0, 7, 999, 1_000, 150_000, 1_234_567.125, 0.5, 1.0005, -1_200, 1e21, 1e-7, NaN];

it.each(locales)('writes numbers in %s as Intl does', (locale) => {
  const reference = new Intl.NumberFormat(locale);
  expect(values.map((value) => formatNumber(value, locale))).toEqual(
    values.map((value) => reference.format(value)),
  );
});
