import { expect, it } from 'vitest';
import { mapKeys } from './string-map.ts';

it('renames and drops keys, and keeps `__proto__`', () => {
  const map = JSON.parse('{"a":"1","__proto__":"2","b":""}') as Record<string, string>;
  const mapped = mapKeys(map, (key, value) => (value === '' ? undefined : key.replace('a', 'c')));
  expect(JSON.stringify(mapped)).toBe('{"c":"1","__proto__":"2"}');
});
