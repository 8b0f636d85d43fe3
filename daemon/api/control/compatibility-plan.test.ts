import { expect, it } from 'vitest';
import type { Level } from '../../../proto/compatibility.ts';
import { planParts } from '../../../proto/rules/plan-text.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { loadConfig } from '../../config/load.ts';
import { rulesOf } from '../../config/rule-values.ts';
import type { RuleSubject } from '../../model/rule-inventory.ts';
import type { Instance } from '../../model/service.ts';
import { finish } from '../../support/steps.ts';
import { inventoryOf, subjectAt } from '../../sync/views/rule-inventory.fixture.ts';
import { noLongerNative } from '../../sync/views/tool-subjects.ts';
import { planLevel, type LevelFacts } from './compatibility-plan.ts';

const t = createTranslator('en');

function plan(
  yaml: string,
  [from, to]: readonly [Level, Level],
  subjects: readonly RuleSubject[],
  facts: Partial<LevelFacts> = {},
) {
  const at = (compatibility: Level) =>
    loadConfig({
      flags: { config: 'syncer.yaml', compatibility },
      environment: {},
      readFile: () => yaml,
      machine: { hostname: 'a', stateRoot: '/state' },
    }).config!;
  const [before, after] = [at(from), at(to)];
  const inventory = inventoryOf({ rules: rulesOf(before), subjects, sites: ['shanghai'] });
  const none = {
    toolCopies: [],
    members: [],
    hasEdge: false,
    goSites: [],
    addresses: [],
    otherService: undefined,
  };
  const { changes, effects } = finish(planLevel({ before, after, inventory, ...none, ...facts }));
  return {
    concerns: Object.fromEntries(
      changes.flatMap(({ name, concerns }) => (concerns.length === 0 ? [] : [[name, concerns]])),
    ),
    effects: planParts(effects!, t).map(({ title, lines }) =>
      [title, ...lines.map((line) => `${line.name} ${line.before} → ${line.after}`)].join('; '),
    ),
    unknown: effects!.unknownSites,
  };
}

const raise = ['0.1.0', '0.3.0'] as const;
const lower = ['0.3.0', '0.1.0'] as const;

function dubbo(site: string, name: string, parts: string): RuleSubject {
  const subject = subjectAt(site, `bank/${name}`, '10.6.0.1');
  return { ...subject, service: { ...subject.service, properties: { 'dubbo-service': parts } } };
}

function withFirst(subject: RuleSubject, changed: Partial<Instance>): RuleSubject {
  const all = [...subject.instances()].map((one, at) => (at === 0 ? { ...one, ...changed } : one));
  return { ...subject, instances: () => all };
}

it('finds nothing at a site that no change concerns', () => {
  const yaml =
    'rules: { export: [{ match: { service: ledger, address: 10.1.0.0/16 }, action: include }] }';
  const subjects = [
    subjectAt('', 'bank/ledger', '10.1.0.3'),
    dubbo('', 'com.acme.Api', 'com.acme.Api::'),
  ];
  expect(plan(yaml, raise, subjects)).toEqual({ concerns: {}, effects: [], unknown: [] });
});

it('shows a Dubbo service that the same rule would export', () => {
  const yaml =
    "rules: { export: [{ match: { service: '*Api' }, action: include }, { match: {}, action: exclude }] }";
  const subjects = [dubbo('', 'com.acme.PayoutApi-internal', 'com.acme.PayoutApi::internal')];
  expect(plan(yaml, raise, subjects)).toMatchObject({
    concerns: { 'dubbo-interface-rules': ['bank/com.acme.PayoutApi-internal 1'] },
    effects: ['shanghai gains 1 service; com.acme.PayoutApi-internal 0 → 1'],
  });
});

it('shows the copies that a rule with an address would lose, and get back', () => {
  const yaml =
    'rules: { import: [{ match: { address: 10.2.0.0/16 }, action: include }, { match: {}, action: exclude }] }';
  const endpoints = ['rest://10.2.0.5:80', 'rest://172.17.0.5:80'];
  const subjects = [
    withFirst(subjectAt('shanghai', 'shop/parcels', '10.2.0.5', '10.2.0.7'), { endpoints }),
  ];
  expect(plan(yaml, raise, subjects)).toMatchObject({
    concerns: { 'address-all-endpoints': ['shop/parcels 1'] },
    effects: ['beijing loses instances of 1 service; parcels 2 → 1'],
  });
  expect(plan(yaml, lower, subjects).effects).toEqual([
    'beijing gains instances of 1 service; parcels 1 → 2',
  ]);
});

it('names the Dubbo services that would get another group', () => {
  const yaml = 'rules: { import: [{ match: {}, action: include, rename: { app: finance } }] }';
  const subjects = [
    dubbo('shanghai', 'com.acme.Api', 'com.acme.Api::'),
    subjectAt('shanghai', 'bank/rest', '10.2.0.1'),
  ];
  expect(plan(yaml, raise, subjects).concerns).toEqual({
    'rename-dubbo-group': ['bank/com.acme.Api 1'],
  });
});

it('shows who loses and who gains the copies of another tool, unless the option is set', () => {
  const properties = { 'external-source': 'kubernetes', 'consul-tags': '["k8s"]' };
  const mixed = withFirst(subjectAt('', 'shop/cart', '10.7.0.1', '10.7.0.2'), { properties });
  const consul = 'registry: { kind: consul }';
  expect(plan(consul, raise, [mixed])).toMatchObject({
    concerns: { 'skip-tool-copies': ['shop/cart 1'] },
    effects: ['shanghai loses instances of 1 service; cart 2 → 1'],
  });
  const inventory = inventoryOf({ subjects: [mixed] });
  expect(
    noLongerNative(inventory, inventory.rules, { before: ['consul-k8s'], after: [] }),
  ).toMatchObject([{ service: { name: 'cart' }, count: 1 }]);
  const [instance] = mixed.instances();
  const toolCopies = [
    { tool: 'consul-k8s', place: 'cart', key: mixed.service, instance: instance! },
  ];
  expect(plan(consul, lower, [], { toolCopies }).effects).toEqual([
    'shanghai gains 1 service; cart 0 → 1',
  ]);
  const kept = 'registry: { kind: consul, options: { exportCopiesOf: [consul-k8s] } }';
  expect(plan(kept, raise, [mixed])).toMatchObject({ concerns: {}, effects: [] });
});

it('shows that Go syncers gain the export, and that theirs is not known', () => {
  const subjects = [subjectAt('', 'shop/orders', '10.1.0.1')];
  expect(plan('{}', raise, subjects, { goSites: ['wuxi'] })).toEqual({
    concerns: { 'go-syncer-exchange': ['wuxi'] },
    effects: ['wuxi gains 1 service; orders 0 → 1'],
    unknown: ['wuxi'],
  });
});

it('names the members that relays would connect, unless this site relays already', () => {
  const members = ['partner-a', 'partner-b'];
  expect(plan('{}', raise, [], { members })).toEqual({
    concerns: { 'members-relay': members },
    effects: [],
    unknown: members,
  });
  expect(plan('peers: { relay: true }', raise, [], { members }).concerns).toEqual({});
});

it('names the only other member if one of the two depends on dialling out', () => {
  const members = ['hub'];
  expect(plan('{}', lower, [], { members }).concerns).toEqual({});
  expect(plan('{}', lower, [], { members, hasEdge: true })).toMatchObject({
    concerns: { 'members-relay': members },
    unknown: members,
  });
});

it('names the Dubbo services that would be read under another name, whose copies it cannot foresee', () => {
  const provider = withFirst(dubbo('', 'com.acme.Api', 'com.acme.Api::'), {
    properties: { 'default.group': 'internal' },
  });
  expect(plan('registry: { kind: zookeeper }', raise, [provider])).toMatchObject({
    concerns: { 'dubbo-default-group': ['bank/com.acme.Api 1'] },
    unknown: ['beijing'],
  });
});

it('names the services whose further addresses would be exported or rewritten', () => {
  const yaml =
    'rules: { export: [{ match: {}, action: include, endpoints: [{ from: 10.0.0.0/8, to: gate }] }] }';
  const subjects = Object.entries<Instance['properties']>({
    plain: { 'syncer-not-copied': 'Locality' },
    quotes: { 'syncer-not-copied': 'Locality,TaggedAddresses.http' },
    tax: { 'eureka-home-page': 'http://10.1.0.3/' },
  }).map(([name, properties]) =>
    withFirst(subjectAt('', `bank/${name}`, '10.1.0.3'), { properties }),
  );
  expect(plan(yaml, ['0.2.0', '0.3.0'], subjects).concerns).toEqual({
    'further-addresses': [expect.stringContaining('quotes'), expect.stringContaining('tax')],
  });
});
