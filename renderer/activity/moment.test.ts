import { expect, it } from 'vitest';
import { momentOf, toField, toLink } from './moment.ts';

it('means the same moment in every time zone', () => {
  const field = '2026-12-22T10:05';
  const link = toLink(field);
  expect(link).toMatch(/^2026-12-2\dT\d\d:\d\dZ$/);
  expect(momentOf(link)).toBe(new Date(field).getTime());
  expect(toField(momentOf(link) ?? 0)).toBe(field);
});

it('takes links without a time zone, and nothing for what is no time', () => {
  expect(momentOf('2026-12-22T10:05')).toBe(new Date('2026-12-22T10:05').getTime());
  expect(momentOf('yesterday')).toBeUndefined();
  expect(toLink('')).toBe('');
});
