import { expect, it } from 'vitest';
import { serviceRoute, servicesMeant } from './service-route.ts';

const rows = [
  { app: 'shop', name: 'orders' },
  { app: 'shop', name: 'orders', environment: 'testing' },
  { app: 'shop', name: 'orders', domain: 'acme' },
  { app: 'bank', name: 'orders', environment: 'production' },
  { app: 'shop', name: 'ORDERS' },
];

it.each(rows)('gives %j an address of its own', (row) => {
  expect(servicesMeant(rows, serviceRoute(row).query)).toEqual([row]);
});

it('takes a missing part for any', () => {
  expect(servicesMeant(rows, { app: 'bank', name: 'orders' })).toEqual([rows[3]]);
  expect(servicesMeant(rows, { name: 'Orders' })).toEqual(rows);
  expect(servicesMeant(rows, { name: 'order' })).toEqual([]);
});
