// ServiceCenter and java-chassis only know versions of one to four numbers up to 32,767.

import { hash52 } from '../../support/hash.ts';

const greatestNumber = 32_767;

/**
 * Returns the version, or the nearest valid one. `1.4.40123` becomes `1.4.32767.7356`, so
 * that its order among the other versions is the same, and it differs from all of them.
 */
export function fitVersion(version: string): string {
  const numbers = version.match(/\d+/g)?.map(Number) ?? [];
  const fits =
    /^\d+(\.\d+){0,3}$/.test(version) && numbers.every((number) => number <= greatestNumber);
  if (fits) return version;
  const near = numbers.slice(0, 3).map((number) => Math.min(number, greatestNumber));
  const over = numbers.filter((number) => number > greatestNumber);
  const isPlain = near.join('.') !== '' && numbers.length <= 3 && /^[\d.]+$/.test(version);
  const rest = isPlain && over.length === 1 ? (over[0] ?? 0) - greatestNumber : Infinity;
  const last = rest <= greatestNumber ? rest : hash52(version) % (greatestNumber + 1);
  while (near.length < 3) near.push(0);
  return [...near, last].join('.');
}
