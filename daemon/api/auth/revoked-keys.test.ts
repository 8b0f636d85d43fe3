import { expect, it } from 'vitest';
import { revocationOf, stillRevoked } from './revoked-keys.ts';

it.each([
  ['a manager', [['a@0', 'b@0']], false],
  ['a manager, also after that use', [['a@0'], ['a@1']], true],
  ['the machine', [[]], true],
  ['the machine, and then a manager', [[], ['a@0']], true],
  ['a manager, and then the machine', [['a@0'], []], true],
])('after the use of a recovery file, judges a key that %s has revoked', (_, terms, isRevoked) => {
  const entries: string[] = [];
  for (const until of terms) entries.push(...revocationOf(entries, 'key', until));
  expect(stillRevoked(entries, [])).toContain('key');
  expect(stillRevoked(entries, ['a@0']).includes('key')).toBe(isRevoked);
});
