import { expect, it } from 'vitest';
import type { HeldService, HeldSite } from '../gen/syncer/control/v1/held.ts';
import { servicesSubject } from './held.ts';

const serviceOf = (name: string, waiting: number, leftUp: number): HeldService => ({
  cluster: 'wuhan',
  originServiceId: `id-${name}`,
  name,
  app: 'shop',
  version: '1',
  leftUp,
  counts: { waiting, kept: 1, approved: 0, answering: 0, notAnswering: 0 },
});

it('decides about the selected services only, and never about a site without any', () => {
  const sites = [
    { cluster: 'wuhan', lastHeldMs: 7 },
    { cluster: 'xian', lastHeldMs: 9 },
  ] as HeldSite[];
  const services = [serviceOf('orders', 3, 0), serviceOf('cart', 2, 5), serviceOf('kept', 0, 0)];
  expect(servicesSubject(services, sites)).toEqual({
    origins: ['wuhan'],
    withKept: false,
    selections: [
      {
        group: {
          cluster: 'wuhan',
          originServiceIds: ['id-orders', 'id-cart', 'id-kept'],
          heldUntilMs: 7,
        },
      },
    ],
    count: 5,
    losing: 1,
    losers: ['orders'],
  });
});
