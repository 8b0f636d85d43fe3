import { expect, it } from 'vitest';
import { admits, audienceOf, isWithin, offeredToOf } from './audience.ts';

const allBut = (...except: string[]) => offeredToOf({ except });

it('leaves out the sites of `except`, and still admits sites that join later', () => {
  expect(['wuxi', 'wuxi-2', 'new'].map((site) => admits(allBut('wuxi'), site))).toEqual([
    false,
    true,
    true,
  ]);
  const partners = offeredToOf({ to: ['partner-*'], except: ['partner-b'] });
  expect(['partner-a', 'partner-b', 'wuxi'].filter((site) => admits(partners, site))).toEqual([
    'partner-a',
  ]);
  expect(audienceOf(allBut('wuxi'))).toEqual({ to: undefined, except: ['wuxi'] });
});

it('knows when a new leader would offer a service to more sites than the former one', () => {
  expect(isWithin(allBut('a', 'b'), allBut('a'))).toBe(true);
  expect(isWithin(['b'], allBut('a'))).toBe(true);
  expect(isWithin(['*'], allBut('a'))).toBe(false);
  expect(isWithin(undefined, allBut('a'))).toBe(false);
  expect(isWithin(allBut('a'), ['b'])).toBe(false);
});
