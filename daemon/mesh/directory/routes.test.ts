import { expect, it } from 'vitest';
import { isCutOff, reachedThrough } from './routes.ts';

it('takes no site in our own network for a spare relay', () => {
  const direct = { isLinked: true, dialsOut: false, refusesRelay: false, relays: [] };
  const edge = { ...direct, dialsOut: true, relays: ['hub'] };
  const sites = new Map(Object.entries({ hub: direct, next: direct, edge }));
  const routes = { sites } as unknown as Parameters<typeof reachedThrough>[0];
  expect(reachedThrough(routes, 'hub', []).only).toEqual([]);
  expect(reachedThrough(routes, 'hub', ['next']).only).toEqual(['edge']);
});

it.each([
  ['its hub', { hub: true, successor: true }, false],
  ['only the other site of its move', { hub: false, successor: true }, true],
  ['nobody', { hub: false, successor: false }, true],
  ['the only other site, which dials out too', { successor: true }, false],
])('says whether an edge is cut off that reaches %s', (_, linked, expected) => {
  const sites = new Map(
    Object.entries(linked).map(([name, isLinked]) => [
      name,
      { isLinked, dialsOut: name !== 'hub' },
    ]),
  );
  const routes = { dialsOut: true, sites } as unknown as Parameters<typeof isCutOff>[0];
  expect(isCutOff(routes)).toBe(expected);
});
