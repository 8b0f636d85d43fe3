import { expect, it } from 'vitest';
import { defaultRules } from '../../model/rules.ts';
import type { Instance, Service } from '../../model/service.ts';
import { finish } from '../../support/steps.ts';
import type { LocalService } from '../local/local-view.ts';
import { offersUnder } from './rule-effects.ts';
import { compileRules } from '../rules/rules.ts';

function serviceAt(name: string, ...hosts: readonly string[]): LocalService {
  const service = { name, app: 'shop', tags: {}, properties: {} } as Partial<Service> as Service;
  const natives = new Map(
    hosts.map((host) => {
      const instance = { endpoints: [`rest://${host}:8080`], properties: {} };
      return [host, instance as Partial<Instance> as Instance];
    }),
  );
  return { keyText: name, service, madeBy: undefined, natives, copies: new Map(), revision: 1 };
}

it('reports who is offered what, per instance if rules select instances', () => {
  const rules = compileRules({
    ...defaultRules,
    export: [
      { name: 'no test machines', match: { address: '10.9.0.0/16' }, action: 'exclude' },
      { name: 'for partners', match: { service: 'bank*' }, action: 'include', to: ['partner-*'] },
      { match: { service: 'lab' }, action: 'exclude' },
    ],
  });
  const services = [
    serviceAt('orders', '10.1.0.1', '10.1.0.2', '10.9.0.1'),
    serviceAt('bank', '10.1.0.3', '10.9.0.2'),
    serviceAt('lab', '10.1.0.4'),
    serviceAt('stock', '10.1.0.5'),
    serviceAt('empty'),
  ];
  const offers = finish(offersUnder(rules, services, ['shanghai', 'partner-a'])).map((offer) => ({
    ...offer,
    services: offer.services.map(({ name }) => name).join(),
  }));
  const nobody = { everybody: false, clusters: [] };
  expect(offers).toEqual([
    { everybody: true, clusters: [], rule: '', services: 'orders,stock', instances: 3 },
    { ...nobody, rule: 'no test machines', services: 'orders,bank', instances: 2 },
    {
      everybody: false,
      clusters: ['partner-a'],
      rule: 'for partners',
      services: 'bank',
      instances: 1,
    },
    { ...nobody, rule: 'rules.export[2]', services: 'lab', instances: 1 },
  ]);
});
