import { expect, it } from 'vitest';
import { isNodeEnough, neededNode } from './runtime.ts';

it.each([
  ['9', false],
  ['10', true],
  ['11', true],
  [undefined, false],
])('Node-API %s: %s', (napi, enough) => {
  expect(isNodeEnough({ napi })).toBe(enough);
});

it('asks for no version that is older than the present one', () => {
  expect(neededNode({ node: '20.20.2' })).toBe('22.14.0');
  expect(neededNode({ node: '23.2.0' })).toBe('23.6.0');
});
