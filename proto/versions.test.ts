import { expect, it } from 'vitest';
import { compareVersions } from './versions.ts';

it.for([
  ['0.9.0', '0.10.0', -1],
  ['0.4.0-rc.1', '0.4.0', 0],
  ['2.0.1.RELEASE', '2.0.1', 0],
  ['1.0.0.1', '1.0.0', 1],
  ['', '0.1.0', -1],
] as const)('compares %s with %s', ([one, other, sign]) => {
  expect(Math.sign(compareVersions(one, other))).toBe(sign);
});
