import { expect, it } from 'vitest';
import type { SiteService } from '../../../model/move.ts';
import { serviceKeyText, withoutVersion } from '../../../model/service.ts';
import type { OriginCounts } from '../../../model/service-presence.ts';
import { serviceOf } from '../../../move/report/report.fixture.ts';
import { ruleDecisions } from './service-rules.ts';
import { consumerNames, serviceUse } from './service-use.ts';

const key = serviceOf('payments');
const peers = ['guangzhou', 'older', 'shanghai'];
const own: OriginCounts = {
  site: 'beijing',
  serviceIds: ['p'],
  registered: 2,
  registeredUp: 2,
  found: 2,
  foundUp: 2,
  outdated: 0,
  unreachable: 0,
  leftOut: 0,
  rule: 'bank',
  offeredTo: ['older', 'shanghai'],
};
const presenceWith = (...origins: OriginCounts[]) => ({
  site: 'beijing',
  peers,
  current: new Set(['beijing', ...peers]),
  limited: new Set<string>(),
  services: [{ key, serviceId: 'p', origins }],
});
const service: SiteService = {
  serviceId: 'p',
  here: key,
  exported: key,
  instances: 2,
  isVisibleTo: (site) => site !== 'guangzhou',
  consumerName: () => 'bank/payments',
  providers: () => [],
};

it('asks for names only where the service is offered, and does without an older site', async () => {
  const asked: string[] = [];
  const use = await serviceUse(
    {
      engine: {
        presence: () => presenceWith(own),
        services: () => [],
        siteServices: () => [service],
      },
      consumersOf: async () => [{ name: 'cart' }],
      async consumerNames(site) {
        asked.push(site);
        if (site === 'older') throw new Error('unimplemented');
        return { names: ['PAYMENTS'] };
      },
    },
    withoutVersion(serviceKeyText(key)),
    new AbortController().signal,
  );
  expect(asked).toEqual(['older', 'shanghai']);
  expect(use).toEqual({
    callers: { names: ['cart'] },
    names: [
      { site: 'beijing', names: ['bank/payments'] },
      { site: 'shanghai', names: ['PAYMENTS'] },
    ],
  });
});

it.each([
  ['shanghai', 'payments', ['bank/payments']],
  ['guangzhou', 'payments', []],
  ['shanghai', 'public', []],
])('tells %s about a service that is exported as %s: %j', (site, name, names) => {
  const engine = { siteServices: () => [{ ...service, exported: { ...key, name } }] };
  const origins = [{ site: 'beijing', serviceIds: ['p'] }];
  expect(consumerNames(engine, 'beijing', { site, origins })).toEqual({ names });
});

it('names the sites and instances that each rule leaves out', () => {
  const imported = { ...own, site: 'older', rule: 'no-old', leftOut: 2, offeredTo: undefined };
  const presence = presenceWith(imported, { ...own, leftOut: 1 });
  expect(ruleDecisions(presence.services, presence)).toMatchObject([
    {
      direction: 'export',
      rule: 'bank',
      allowed: ['older', 'shanghai'],
      denied: ['guangzhou'],
      leftOut: 1,
    },
    { direction: 'import', rule: 'no-old', allowed: [], denied: ['older'], leftOut: 0 },
  ]);
});
