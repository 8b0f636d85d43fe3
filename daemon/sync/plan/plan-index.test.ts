import { expect, it, vi } from 'vitest';
import { PlanIndex } from './plan-index.ts';

type Plan = Readonly<Record<string, number>>;

function setUp() {
  const valuesOf = vi.fn((plan: Plan) => new Map(Object.entries(plan)));
  const index = new PlanIndex(valuesOf);
  const content = () =>
    Object.fromEntries([...index.bySite].map(([site, all]) => [site, Object.fromEntries(all)]));
  return { index, valuesOf, content };
}

it('looks only at the last plan of the services that changed', () => {
  const { index, valuesOf, content } = setUp();
  index.put('orders', { wuhan: 1 });
  index.put('users', { wuhan: 2 });
  expect([index.update(), index.update()]).toEqual([true, false]);
  valuesOf.mockClear();

  index.put('users', { wuhan: 3 });
  index.put('users', { wuhan: 4 });
  index.update();

  expect(valuesOf.mock.calls).toEqual([[{ wuhan: 4 }]]);
  expect(content()).toEqual({ wuhan: { orders: 1, users: 4 } });
});

it('forgets the values of earlier plans, and sites without values', () => {
  const { index, content } = setUp();
  index.put('orders', { wuhan: 1, xian: 2 });
  index.put('users', { dalian: 3 });
  index.update();

  index.put('orders', { xian: 5 });
  index.put('users', { dalian: 6 });
  index.put('users', undefined);

  expect(index.update()).toBe(true);
  expect(content()).toEqual({ xian: { orders: 5 } });
});
