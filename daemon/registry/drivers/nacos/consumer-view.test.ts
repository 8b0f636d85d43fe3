import { describe, expect, it } from 'vitest';
import { textArgument } from '../../../../proto/status/health.ts';
import type { ConsumerView } from '../../../model/consumer-view.ts';
import type { Instance, Service, StringMap } from '../../../model/service.ts';
import { contentTextOf, serviceFrom } from '../../codec/service-content.ts';
import { decodeInstance, encodeInstance, normaliseInstance } from './codec.ts';
import { consumerViewAt } from './consumer-view.ts';
import { DubboLevels } from './dubbo-levels.ts';
import { lengthOf, metadataLimit } from './metadata-keys.ts';
import { nacosSettings } from './options.ts';
import { persistenceWarnings, wantedType } from './persistence.ts';
import { carriedContent } from './service-content.ts';
import { identityFor } from './service-id.ts';
import { ServiceStates } from './service-states.ts';
import { copyOf, orders } from './site.fixture.ts';
import { locationKey, type NacosInstance } from './wire.ts';

const settingsWith = (options: object = {}) =>
  nacosSettings({ addresses: ['http://127.0.0.1:8848'], ...options });
const settings = settingsWith({ copyType: 'ephemeral' });
const plain = serviceFrom(orders, '', undefined, undefined);
const api = 'com.acme.commerce.settlement.facade.MerchantSettlementFacade';
const ofDubbo: Service = {
  ...plain,
  app: 'settlement',
  name: api,
  version: '1.0.0',
  properties: { 'dubbo-service': `${api}:1.0.0:` },
};
const hostName = 'settlement-7f3a9c5d4b-x2k8p.shop.example';
const essential = {
  interface: api,
  path: api,
  protocol: 'dubbo',
  side: 'provider',
  version: '1.0.0',
  serialization: 'hessian2',
  token: '0c5ad9a4-5b3c-4c0e-9d5c-6f1f4f1f8a11',
};
const methods = Array.from({ length: 16 }, (_, index) => `createOrder${index}`);
const perMethod = (setting: string, value: (index: number) => string): StringMap =>
  Object.fromEntries(methods.map((name, index) => [`${name}.${setting}`, value(index)]));

function provider(more: StringMap, base: StringMap = essential): Instance {
  const copy = copyOf(1, { endpoints: ['dubbo://10.0.0.1:20880'], hostName });
  return { ...copy, properties: { ...copy.properties, ...base, ...more } };
}
const written = (copy: Instance, service: Service, parked = false): NacosInstance =>
  encodeInstance(
    normaliseInstance(copy),
    identityFor(service, ['default']),
    { from: 'sc', service },
    parked,
  );
const defectsOf = ({ defects = [] }: ConsumerView): readonly string[] =>
  defects.map(({ effect, reason }) => `${effect} ${reason.key.replace('reason.view-', '')}`);

function viewBeside(copy: Instance, service: Service, ...listed: readonly NacosInstance[]) {
  const observed = { settings, states: new ServiceStates(), levels: new DubboLevels() };
  for (const [group, instances] of Map.groupBy(listed, locationKey)) {
    observed.states.update(group, instances);
    observed.levels.update(group, instances);
  }
  observed.levels.settle();
  return { ...observed, defects: defectsOf(consumerViewAt(copy, service, settings, observed)) };
}

describe('a large Dubbo provider', () => {
  it('keeps its essential keys and its retries, and every other loss is named', () => {
    const retries = perMethod('retries', () => '0');
    const copy = provider({ ...retries, ...perMethod('timeout', () => '5000') });
    const { metadata } = written(copy, ofDubbo);
    expect(metadata).toMatchObject({ ...essential, ...retries });
    expect(Object.keys(metadata)).not.toContain('sy-svc');
    expect(Object.keys(metadata)).not.toContain('sy-h');
    expect(lengthOf(written(copy, ofDubbo, true).metadata)).toBeLessThanOrEqual(metadataLimit);
    const [defect] = consumerViewAt(copy, ofDubbo, settings).defects ?? [];
    const lost = Object.keys(copy.properties).filter(
      (key) => key.endsWith('.timeout') && !(key in metadata),
    );
    expect(textArgument(defect?.reason, 'keys')).toBe(lost.sort().join(', '));
  });

  it('states a setting once if all its methods have it', () => {
    const copy = provider({
      methods: methods.join(),
      ...perMethod('retries', () => '0'),
      ...perMethod('timeout', () => '5000'),
    });
    expect(written(copy, ofDubbo).metadata).toMatchObject({ retries: '0', timeout: '5000' });
    expect(defectsOf(consumerViewAt(copy, ofDubbo, settings))).toEqual(['changed nacos-merged']);
  });

  it('loses what no consumer reads first, which is no defect', () => {
    const copy = provider({ methods: 'find,'.repeat(300), timeout: '5000' });
    expect(written(copy, ofDubbo).metadata).toMatchObject({ timeout: '5000' });
    expect(consumerViewAt(copy, ofDubbo, settings).defects).toBeUndefined();
  });

  it('is unusable if its essential keys do not fit', () => {
    const copy = provider({ token: 'x'.repeat(1_000) });
    expect(normaliseInstance(copy).properties).toEqual(copy.properties);
    const view = consumerViewAt(copy, ofDubbo, settings);
    expect(defectsOf(view)).toEqual(['unusable nacos-too-large']);
  });
});

describe('a Dubbo provider', () => {
  it.each([
    [{}, `providers:${api}:1.0.0:`],
    [{ 'dubbo-registry-group': 'dubbo' }, `dubbo@@providers:${api}:1.0.0:`],
  ])('is in the group that a rule names: %j', (marked, name) => {
    const service = { ...ofDubbo, properties: { ...ofDubbo.properties, ...marked } };
    const target = { host: '10.0.0.1', port: 20_880, protocol: 'dubbo' };
    expect(consumerViewAt(provider({}), service, settings)).toEqual({ name, target });
    const there = written(provider({}), service);
    expect(there.metadata['sy-svc']).toBeUndefined();
    expect(carriedContent(there)).toBe(contentTextOf({ from: 'sc', service }));
  });

  it('has the version and group of its <dubbo:provider> where later consumers read them', () => {
    const { version: _version, ...base } = essential;
    const copy = provider({ 'default.version': '1.0.0', 'default.group': 'gold' }, base);
    expect(decodeInstance(written(copy, ofDubbo)).properties).toMatchObject({
      version: '1.0.0',
      group: 'gold',
    });
    const view = consumerViewAt(copy, ofDubbo, settings);
    expect(defectsOf(view)).toEqual(['unusable nacos-other-provider']);
  });

  const copy = provider({});
  const there = written(copy, ofDubbo);
  const native = { ...there, ip: '10.1.0.1', metadata: { ...essential, application: 'local' } };
  const application = { ...native, name: 'local', metadata: { 'dubbo.metadata.revision': 'a' } };

  it('is bypassed only if a local one is at application level, and its own application is not', () => {
    const copied = {
      ...application,
      ip: there.ip,
      metadata: { ...application.metadata, 'sy-from': '' },
    };
    const beside = (...listed: NacosInstance[]) => viewBeside(copy, ofDubbo, ...listed).defects;
    expect(beside(native)).toEqual([]);
    expect(beside(native, application)).toEqual(['changed nacos-application-level']);
    expect(beside(native, application, copied)).toEqual([]);
  });

  it('is named as unexported if it registers only at application level', () => {
    expect(viewBeside(copy, ofDubbo, native, application).levels.unexported()).toEqual([]);
    const { levels } = viewBeside(copy, ofDubbo, application);
    expect(levels.unexported()).toMatchObject([{ name: 'local' }]);
    levels.setMappings(new Map([[locationKey(application), [api]]]));
    expect(levels.settle()?.(locationKey(there))).toBe(true);
    expect(levels.unexported()).toMatchObject([{ name: api }]);
    expect(levels.bypassedBy(there, there.ip)).toEqual(['local']);
  });

  it('is no difference at application level if another Nacos has the same application', () => {
    const metadata = { ...application.metadata, 'sy-from': '' };
    const copied = { ...application, ip: there.ip, metadata };
    const intended = (...listed: NacosInstance[]) =>
      viewBeside(copy, ofDubbo, ...listed)
        .levels.unexported()
        .map(({ isIntended }) => isIntended);
    expect(intended(application)).toEqual([undefined]);
    expect(intended(application, copied)).toEqual([true]);
  });
});

describe('a copy', () => {
  const copy = copyOf(1);
  const there = written(copy, plain);
  const parked = written(copy, plain, true);
  const native = { ...there, metadata: {} };
  const twin = (more: StringMap): NacosInstance => {
    const other = written(copyOf(2, { endpoints: copy.endpoints }), plain);
    return { ...other, metadata: { ...other.metadata, ...more } };
  };

  it('is named with its namespace and group', () => {
    const projects = ['default', 'dev'];
    const nameOf = (change: Partial<Service>) => {
      const { name, isRenamed = false } = consumerViewAt(
        copy,
        { ...plain, ...change },
        { projects },
      );
      return [name, isRenamed];
    };
    expect(nameOf({})).toEqual(['orders', false]);
    expect(nameOf({ project: 'dev', app: 'PROD' })).toEqual(['dev/PROD@@orders', false]);
    expect(nameOf({ app: 'a b' })).toEqual(['orders', true]);
  });

  it.each([
    [[there], []],
    [[{ ...there, enabled: false }], ['unusable nacos-disabled']],
    [[{ ...there, weight: 0 }], ['unusable nacos-disabled']],
    [[parked, native], []],
    [[parked, twin({})], []],
    [[parked, twin({ 'sy-v': '2.0.0' })], ['changed nacos-shared']],
    [[parked, { ...native, enabled: false }], ['unusable nacos-displaced']],
    [[{ ...there, ephemeral: false, healthy: false }], ['unusable nacos-unhealthy']],
    [[{ ...native, ip: '10.1.0.1', ephemeral: false }], ['unusable nacos-persistent']],
  ])('has the defects that its service shows, case %#', (listed, defects) => {
    expect(viewBeside(copy, plain, ...listed).defects).toEqual(defects);
  });

  it('has no defect while another sync tool provides its address', () => {
    const states = new ServiceStates();
    states.update('orders', [parked]);
    expect(states.get('orders')?.copies.get(copy.instanceId)).toBe('displaced');
    states.update('orders', [parked], [twin({ 'sy-v': '2.0.0' })]);
    expect(states.get('orders')).toBeUndefined();
  });

  it.each([
    [{ copyType: 'ephemeral' }, 'ephemeral', ['ephemeral-copies'], ['ephemeral-copies']],
    [{}, undefined, ['persistent-unlisted'], []],
    [{ copyType: 'persistent' }, 'persistent', [], ['ephemeral-listed']],
    [{ persistentServices: ['ord*'] }, 'persistent', [], ['ephemeral-listed']],
    [{ persistentServices: ['PROD@@orders'] }, undefined, ['persistent-unlisted'], []],
  ])('has the type that the options name: %j', (options, type, ifPersistent, ifEphemeral) => {
    expect(wantedType(settingsWith(options), there)).toBe(type);
    const beside = (isPersistent: boolean) =>
      persistenceWarnings(settingsWith(options), () => [{ location: there, isPersistent }], []).map(
        ({ key }) => key.replace('reason.nacos-', ''),
      );
    expect([beside(true), beside(false)]).toEqual([ifPersistent, ifEphemeral]);
  });
});

it.for([
  [20_880, {}, []],
  [21_001, {}, ['changed dubbo-ports']],
  [20_880, { 'syncer-dubbo-ports': '50051' }, ['changed dubbo-ports']],
] as const)('a Dubbo application that announces 20880, at %i with %j', ([port, more, defects]) => {
  const own = {
    'dubbo.metadata.revision': 'a1',
    'dubbo.endpoints': '[{"port":20880,"protocol":"dubbo"}]',
  };
  const copy = { ...provider(more, own), endpoints: [`rest://10.0.0.1:${port}`] };
  expect(defectsOf(consumerViewAt(copy, plain, settings))).toEqual(defects);
});
