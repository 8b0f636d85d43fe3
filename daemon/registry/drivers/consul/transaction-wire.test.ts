import { expect, it } from 'vitest';
import { decodeTransactionIndex } from './transaction-wire.ts';

const node = { Node: { Node: 'syncer', ModifyIndex: 99 } };

it.each([0, 4])('finds the index of a transaction in JSON indented by %i', (indent) => {
  const indexOf = (...Results: object[]) =>
    decodeTransactionIndex(JSON.stringify({ Results, Errors: null }, undefined, indent));
  const Meta = { ModifyIndex: '70', note: '{"ModifyIndex": 80}' };
  const service = { Service: { Service: 'orders', Meta, ModifyIndex: 7 } };
  expect(indexOf(node, service)).toBe(7);
  expect(indexOf(node, service, { Check: { ModifyIndex: 8 } })).toBe(8);
  expect(indexOf(node)).toBe(0);
});

it('does not take the login page of a proxy for a transaction', () => {
  expect(() => decodeTransactionIndex('<html>Sign in</html>')).toThrow('no JSON');
});

it('does not take a truncated answer for a transaction', () => {
  expect(() => decodeTransactionIndex(`{"Results":[${JSON.stringify(node)}`)).toThrow('no JSON');
});
