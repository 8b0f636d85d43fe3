import { expect, it } from 'vitest';
import { reachedThrough } from './routes.ts';

it('takes no site in our own network for a spare relay', () => {
  const direct = { isLinked: true, dialsOut: false, refusesRelay: false, relays: [] };
  const edge = { ...direct, dialsOut: true, relays: ['hub'] };
  const sites = new Map(Object.entries({ hub: direct, next: direct, edge }));
  const routes = { sites } as unknown as Parameters<typeof reachedThrough>[0];
  expect(reachedThrough(routes, 'hub', []).only).toEqual([]);
  expect(reachedThrough(routes, 'hub', ['next']).only).toEqual(['edge']);
});
