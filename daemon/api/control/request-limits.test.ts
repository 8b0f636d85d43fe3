import { expect, it } from 'vitest';
import * as z from 'zod';
import { parseRequest } from '../../../proto/ipc/failure.ts';
import { editsOf } from './config-view.ts';

it.each([
  ['100 levels', [{ key: 'objectives', valueJson: `${'['.repeat(8_000)}${']'.repeat(8_000)}` }]],
  ['100 levels', [{ key: 'a.'.repeat(500), valueJson: '1' }]],
  ['10,000 entries', [{ key: 'registry.addresses', valueJson: `[${'"a",'.repeat(50_000)}"a"]` }]],
  ['1,000 entries', Array.from({ length: 1_001 }, () => ({ key: 'node', valueJson: '"a"' }))],
])('refuses changes of settings with the limit: %s', (limit, changes) => {
  expect(() => editsOf(changes)).toThrow(limit);
});

it('refuses a body with too many values before its schema sees them', () => {
  const body = { ids: Array.from({ length: 200_000 }, () => 1) };
  expect(() => parseRequest('approve', z.unknown(), body)).toThrow('200000');
});
