import { expect, it } from 'vitest';
import { boundedMap, expiringMap } from './expiring-map.ts';
import { VirtualClock } from './virtual-clock.fixture.ts';

it('drops the entry that was set longest ago', () => {
  const map = boundedMap<string, number>(2);
  for (const [value, key] of ['a', 'b', 'a', 'c'].entries()) map.set(key, value);
  expect(Object.fromEntries(map)).toEqual({ a: 2, c: 3 });
});

it('keeps the newest entries of a large map', () => {
  const map = boundedMap<number, number>(100_000);
  for (let key = 0; key < 101_000; key++) map.set(key, key);
  expect([map.size, map.has(999), map.has(1_000)]).toEqual([100_000, false, true]);
});

it('expires entries by the given clock, also those set at its time zero', () => {
  const clock = new VirtualClock();
  const map = expiringMap<string, number>(clock, { ttlMs: 1_000, max: 10 });
  map.set('early', 1);
  clock.advance(1_000);
  map.set('late', 2);
  expect(map.get('early')).toBe(1);
  clock.advance(1);
  expect([map.get('early'), map.get('late')]).toEqual([undefined, 2]);
});
