import { expect, it } from 'vitest';
import { isRegistryAddress } from './answers.ts';

it.each([
  ['not an address', false],
  ['nacos', true],
  ['sc-1,sc-2', true],
  ['10.0.0.1 10.0.0.2:30100', true],
])('takes “%s” for the address of a registry: %s', (typed, isTaken) => {
  expect(isRegistryAddress(typed)).toBe(isTaken);
});
