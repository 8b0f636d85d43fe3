import { expect, it } from 'vitest';
import { regressionsOf, type Health } from './health.ts';

const healthy: Health = {
  readsRegistry: true,
  oneMayFail: true,
  importsFrom: ['hub'],
  exportsTo: ['hub'],
  errors: [],
};
const ill: Health = {
  readsRegistry: false,
  oneMayFail: false,
  importsFrom: [],
  exportsTo: [],
  errors: ['registry-unreachable'],
};

it('demands only what worked before', () => {
  expect([
    regressionsOf(ill, ill),
    regressionsOf(ill, healthy),
    regressionsOf(healthy, healthy),
  ]).toEqual([undefined, undefined, undefined]);
  expect(regressionsOf(healthy, ill)).toEqual({
    registry: true,
    replicas: true,
    sites: ['hub'],
    errors: ['registry-unreachable'],
  });
});

it('notices a site that no longer gets our export', () => {
  expect(regressionsOf(healthy, { ...healthy, exportsTo: [] })?.sites).toEqual(['hub']);
});
