import { expect, it, vi } from 'vitest';
import { putNewest } from './newest.ts';

it('drops the entry that was put longest ago', () => {
  const map = new Map<string, number>();
  for (const [value, key] of ['a', 'b', 'a', 'c'].entries()) putNewest(map, key, value, 2);
  expect(Object.fromEntries(map)).toEqual({ a: 2, c: 3 });
});

it('keeps the newest entries of a large map, and rarely searches for the oldest', () => {
  const map = new Map<number, number>();
  const searches = vi.spyOn(map, 'keys');
  for (let key = 0; key < 101_000; key++) putNewest(map, key, key, 100_000);
  expect(searches).toHaveBeenCalledTimes(50);
  expect(map.size).toBe(100_000);
  expect(map.keys().next().value).toBe(1_000);
});
