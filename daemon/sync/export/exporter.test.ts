import { expect, it } from 'vitest';
import { defaultRules, type Rule } from '../../model/rules.ts';
import type { Instance, Service } from '../../model/service.ts';
import { LocalView } from '../local/local-view.ts';
import { canaryService } from '../measure/canary.ts';
import { leaseCheck } from '../rules/copy.ts';
import { compileRules } from '../rules/rules.ts';
import { lookupExport } from './lookup.ts';
import { Exporter } from './exporter.ts';
import { endedGap } from './start-gap.fixture.ts';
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
  const exporter = new Exporter(
    log,
    view,
    compileRules({ ...defaultRules, export: rules }),
    endedGap(),
  );
  exporter.condition({ state: 'answering' }, 1);
  const read = (services: readonly Service[], instances: readonly Instance[]): void => {
    const change = { services, instances, removedInstances: [], removedServices: [], seenAtMs: 1 };
    view.apply(change);
    exporter.changed(change);
  };
  const offered = (site: string, heedsLists = false): readonly string[] =>
    [...log.offerFor(site, heedsLists).records()].map(({ key }) => key).sort();
  return { read, offered, exporter, log };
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

it.each([
  ['an id that is too long', { instanceId: 'x'.repeat(1_100) }],
  ['an id that is not Unicode', { instanceId: '\ud800' }],
  ['a number that does not fit', { healthCheck: { ...leaseCheck(60), interval: 2 ** 40 } }],
])('names an instance with %s, and exports the others', async (_what, odd) => {
  const { read, offered, exporter } = await setUp([]);
  read([service], [{ ...instance, instanceId: '2', ...odd }, instance]);
  expect(offered('b')).toEqual(['i/s/1', 's/s']);
  expect(exporter.invalid.map(({ name }) => name)).toEqual([`${service.app}/orders`]);
});

const rules = [{ type: 'WHITE', attribute: 'ServiceName', pattern: 'hr' }];
const restricted: Service = { ...service, accessList: { rules, isOptional: false } };
const both = ['i/s/1', 's/s'];

it('offers a service that gets an access list only to syncers that heed it, and to no lookup', async () => {
  const { read, offered, exporter, log } = await setUp([]);
  read([service], [instance]);
  expect(offered('b')).toEqual(both);
  read([restricted], []);
  expect([offered('b'), offered('b', true)]).toEqual([[], both]);
  expect(log.offerFor('b', false).removed?.()).toMatchObject([{ key: 'i/s/1' }]);
  expect([...lookupExport(log, 'orders', undefined)]).toEqual([]);
  expect(exporter.restricted.map(({ name }) => name)).toEqual([`${service.app}/orders`]);
  read([service], []);
  expect(offered('b')).toEqual(both);
});

it.each<[Rule, readonly string[], readonly string[]]>([
  [{ match: { service: 'orders' }, action: 'include' }, both, both],
  [{ match: { service: 'ord*' }, action: 'include' }, [], both],
  [{ match: {}, action: 'include', to: ['c'] }, [], []],
  [{ match: {}, action: 'include', except: ['b'] }, [], []],
])('offers a service with an access list under %j', async (rule, toOthers, toHeeding) => {
  const { read, offered } = await setUp([rule]);
  read([restricted], [instance]);
  expect([offered('b'), offered('b', true)]).toEqual([toOthers, toHeeding]);
});

it('puts no secret into the log, which Go syncers, lookups and queries read', async () => {
  const { read, offered, log } = await setUp([]);
  const properties = { 'user.password': 'hunter2' };
  read([{ ...service, properties }], [{ ...instance, properties }]);
  expect(offered('b')).toEqual(both);
  const payloads = Array.from(log.records(), ({ payload }) => payload);
  expect(Buffer.concat(payloads).toString()).not.toContain('hunter2');
});
