import fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { hasKept, newerThanKept, selectNewest, NewestRegistrations } from './markers.ts';

const registered = new Map([
  ['s/a', '100'],
  ['s/b', '101'],
  ['t/c', '102'],
]);
const stored = selectNewest(registered);

it('knows a registry that has kept its content by one registration that is still there', () => {
  expect(stored).toHaveLength(3);
  const now = new Map([['t/c', '102']]);
  expect(stored.some((one) => hasKept(one, (key) => now.get(key)))).toBe(true);
  expect(newerThanKept(stored, (one) => one === '102 t/c')).toEqual([]);
});

it('is not deceived by a registry in which all have registered anew', () => {
  const now = new Map([...registered.keys()].map((key) => [key, '200']));
  expect(stored.some((one) => hasKept(one, (key) => now.get(key)))).toBe(false);
  expect(newerThanKept(stored, () => false)).toBeUndefined();
});

it('doubts what is newer than everything that is still there, as after a restored backup', () => {
  expect(newerThanKept(stored, (one) => one === '100 s/a')).toEqual(['t/c', 's/b']);
  // Without an order, nothing is newer.
  const unordered = selectNewest([
    ['s/a', 'uid-1'],
    ['s/b', 'uid-2'],
  ]);
  expect(newerThanKept(unordered, (one) => one === 'uid-1 s/a')).toEqual([]);
});

it('stores those that registered last, whatever their order', () => {
  const all = Array.from({ length: 5_000 }, (_, index) => {
    const number = (index * 37) % 5_000;
    return [`s/${number}`, String(number)] as const;
  });
  const newest = selectNewest(all, 8).map((marker) => marker.split(' ')[0]);
  expect(newest).toEqual([4999, 4998, 4997, 4996, 4995, 4994, 4993, 4992].map(String));
  expect(selectNewest(all)).toHaveLength(256);
});

function followed() {
  const now = new Map(Array.from({ length: 400 }, (_, index) => [`s/${index}`, `${index * 1e3}`]));
  const all = vi.fn(() => now);
  const newest = new NewestRegistrations(all);
  const change = (key: string, value: string | undefined): void => {
    if (value === undefined) now.delete(key);
    else now.set(key, value);
    newest.changed(key, value);
  };
  return { now, all, newest, change };
}

it('follows the newest registrations through any changes', () => {
  const step = fc.tuple(fc.nat(600), fc.option(fc.nat(600), { freq: 3 }), fc.boolean());
  fc.assert(
    fc.property(fc.array(step, { minLength: 10, maxLength: 30 }), (steps) => {
      const { now, newest, change } = followed();
      for (const [index, [id, time, isAsked]] of steps.entries()) {
        change(`s/${id}`, time === null ? undefined : String(time * 1e3 + index + 1));
        if (isAsked) expect(newest.markers).toEqual(selectNewest(now));
      }
    }),
  );
});

it('does not read all instances again while new ones are added', () => {
  const { all, newest, change } = followed();
  for (const time of ['900000', '900001', '900002']) {
    change(`t/${time}`, time);
    expect(newest.markers[0]).toBe(`${time} t/${time}`);
  }
  expect(all).toHaveBeenCalledOnce();
});

it('also doubts the last second that has survived, if later ones are missing', () => {
  const sameSecond = ['99 s/old', '100 s/a', '100 s/b'];
  const isThere = (one: string): boolean => one === '100 s/a';
  expect(newerThanKept(sameSecond, isThere)).toEqual([]);
  expect(newerThanKept([...sameSecond, '101 s/c'], isThere)).toEqual(['s/b', 's/c']);
});
