import { expect, it } from 'vitest';
import { defaultRules, type Rule } from '../../model/rules.ts';
import type { Instance, Service } from '../../model/service.ts';
import { LocalView } from '../local/local-view.ts';
import { canaryService } from '../measure/canary.ts';
import { compileRules } from '../rules/rules.ts';
import { Exporter } from './exporter.ts';
import { nullStore, OfferingLog } from './offers.ts';

const service: Service = { ...canaryService, serviceId: 's', name: 'orders' };
const instance: Instance = {
  serviceId: 's',
  instanceId: '1',
  endpoints: ['rest://10.0.0.1:80'],
  hostName: 'host',
  status: 'UP',
  properties: {},
  healthCheck: undefined,
  dataCenterInfo: undefined,
  version: '',
};

async function setUp(rules: readonly Rule[]) {
  const log = new OfferingLog('a', nullStore);
  await log.load(new Map());
  const view = new LocalView();
  const exporter = new Exporter(log, view, compileRules({ ...defaultRules, export: rules }));
  exporter.condition({ state: 'answering' }, 1);
  const read = (services: readonly Service[], instances: readonly Instance[]): void => {
    const change = { services, instances, removedInstances: [], removedServices: [], seenAtMs: 1 };
    view.apply(change);
    exporter.changed(change);
  };
  const offered = (cluster: string): readonly string[] =>
    [...log.offerFor(cluster).records()].map(({ key }) => key).sort();
  return { read, offered };
}

it('exports the instances of a service again if a new tag makes another rule apply', async () => {
  const { read, offered } = await setUp([
    { match: { tag: { tier: 'gold' } }, action: 'include' },
    { match: { tag: { tier: 'bank' } }, action: 'include', to: ['b'] },
    { match: {}, action: 'exclude' },
  ]);
  read([service], [instance]);
  expect(offered('b')).toEqual([]);
  read([{ ...service, tags: { tier: 'gold' } }], []);
  expect([offered('b'), offered('c')]).toEqual([
    ['i/s/1', 's/s'],
    ['i/s/1', 's/s'],
  ]);
  read([{ ...service, tags: { tier: 'bank' } }], []);
  expect([offered('b'), offered('c')]).toEqual([['i/s/1', 's/s'], []]);
  read([service], []);
  expect(offered('b')).toEqual([]);
});
