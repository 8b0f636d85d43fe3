import { expect, it } from 'vitest';
import {
  sampleInstance,
  sampleService,
} from '../../../driver-kit/conformance/native-application.ts';
import type { Instance } from '../../../model/service.ts';
import { stampKeys } from '../../../model/stamp.ts';
import { consumerViewOf, type ConsumerContext } from './consumer-view.ts';
import { leftOut, type Selection } from './exporting/left-out.ts';
import { serviceProperty } from './shape/service-property.ts';
import { manager, owner, serviceShape, sliceShape } from './wire.ts';

const options = { headless: false, reserve: true };

function viewAt(change: Partial<Instance>, at: Partial<ConsumerContext> = {}, name = 'Orders') {
  const place = { namespace: 'apps', name: 'orders' };
  const copy = sampleInstance({ endpoints: ['rest://10.0.0.5:8080'], ...change });
  return consumerViewOf(copy, sampleService({ name }), {
    place,
    options,
    families: ['IPv4'],
    ...at,
  });
}

const defectsAt = (change: Partial<Instance>, at?: Partial<ConsumerContext>) =>
  (viewAt(change, at).defects ?? []).map(({ effect, reason }) => `${effect} ${reason.key}`);
const at = (...endpoints: string[]) => ({ endpoints });
const described = (text: string) => ({ properties: { [serviceProperty]: text } });
const native = (spec: object = {}) =>
  serviceShape.parse({
    metadata: { name: 'orders', namespace: 'apps' },
    spec: { selector: { app: 'orders' }, ports: [{ port: 80 }], ...spec },
  });
const ours = (clusterIP: string) => ({
  service: serviceShape.parse({
    metadata: { name: 'orders', labels: { [manager]: owner } },
    spec: { clusterIP },
  }),
});
const resolvedTo = (...addresses: string[]) => ({
  slice: () =>
    sliceShape.parse({
      metadata: { name: 'orders-1' },
      addressType: 'IPv4',
      endpoints: addresses.map((address) => ({ addresses: [address] })),
    }),
});

it('gives the name that pods must call, and says if it is another one', () => {
  const target = { host: '10.0.0.5', port: 8080, protocol: 'http' };
  expect(viewAt({})).toEqual({ name: 'orders.apps', target });
  expect(viewAt({}, {}, 'orders_')).toEqual({ name: 'orders.apps', isRenamed: true, target });
});

const host = at('rest://gate.example.com:80');
const twoPorts = [
  { name: 'a', port: 1 },
  { name: 'b', port: 2 },
];
const oldPod = { endpoints: [], hostName: 'a', properties: { [stampKeys.originInstance]: 'a' } };

it.for<[string, Partial<Instance>, Partial<ConsumerContext>]>([
  ['unusable reason.view-not-resolved', host, resolvedTo()],
  ['unusable reason.view-other-family', host, resolvedTo('fd00::1')],
  ['unusable reason.view-other-family', at('rest://[fd00::1]:80'), {}],
  ['unusable reason.view-other-family', {}, { service: native({ ipFamilies: ['IPv6'] }) }],
  ['unusable reason.view-local-address', at('rest://127.0.0.1:80'), {}],
  ['unusable reason.view-no-tcp-port', oldPod, {}],
  ['unusable reason.view-port-not-offered', {}, { service: native({ ports: twoPorts }) }],
  ['unusable reason.view-port-not-offered', at('udp://10.0.0.5:53'), { service: native() }],
  ['unusable reason.view-no-failover-version', {}, { service: native(), version: 'v1.25.9-eks' }],
  ['unusable reason.view-no-failover-headless', {}, { service: native({ clusterIP: 'None' }) }],
  ['unusable reason.view-node-local', {}, { service: native({ internalTrafficPolicy: 'Local' }) }],
  ['changed reason.view-not-headless', described(':8080:0 headless hostname=a'), ours('10.96.0.5')],
  ['changed reason.view-ingress-host', described('web:80:0 ingress'), {}],
  ['changed reason.view-ports-missing', described('web:80:0 rpc:90:'), {}],
  [
    'changed reason.view-headless-port',
    described('web:80:0'),
    { options: { headless: true, reserve: true } },
  ],
])('finds %s in %j', ([defect, change, context]) => {
  expect(defectsAt(change, context)).toEqual([defect]);
});

it.for<[Partial<Instance>, Partial<ConsumerContext>]>([
  [host, {}],
  [host, resolvedTo('10.0.0.1')],
  [at('rest://[fd00::1]:80'), { families: ['IPv4', 'IPv6'] }],
  [at('rest://[fd00::1]:80'), { families: undefined }],
  [{ endpoints: ['rest://[fd00::1]:80'], ...described(':80:0 addresses=fd00::1,10.0.0.1') }, {}],
  [at('udp://10.0.0.5:53'), {}],
  [{ endpoints: ['ip://10.0.0.5'], ...described('headless') }, {}],
  [described(':8080:0 headless hostname=a'), ours('None')],
  [described(':8080:0 headless'), ours('10.96.0.5')],
  [described('web:80:0'), { ...ours('10.96.0.5'), options: { headless: true, reserve: true } }],
  [at(), {}],
  [{}, { service: native(), version: 'v1.26.0' }],
  [{}, { service: native(), version: 'unknown' }],
  [{}, { service: native(), version: 'v1.21.0', options: { headless: false, reserve: false } }],
  [{}, { version: 'v1.21.0' }],
])('finds no defect in %j at %j', ([change, context]) => {
  expect(defectsAt(change, context)).toEqual([]);
});

it('gives a reason for each Service that is left out, and says whether the settings ask for it', () => {
  const why = (metadata: object, selection: Partial<Selection> = {}, type = 'ClusterIP') => {
    const service = serviceShape.parse({
      metadata: { name: 'legacy', namespace: 'shop', ...metadata },
      spec: { type },
    });
    const all = { export: 'all', namespaces: [], labels: [] } as const;
    const found = leftOut(service, { ...all, ...selection }, () => false);
    return found && [found.reason.key.replace('reason.kubernetes-', ''), found.isIntended === true];
  };
  const annotated = (key: string, value: string) => ({
    annotations: { [`servicecenter-syncer/${key}`]: value },
  });
  expect(why({})).toBeUndefined();
  expect(why({}, {}, 'ExternalName')).toEqual(['external-name', false]);
  expect(why(annotated('address', 'db.example.com:5432'), {}, 'ExternalName')).toBeUndefined();
  expect(why(annotated('export', 'false'), {}, 'ExternalName')).toEqual(['export-off', true]);
  expect(why({ namespace: 'kube-system' })).toEqual(['system', true]);
  expect(why({ labels: { consul: 'true' } })).toEqual(['mirrored', true]);
  expect(why({}, { export: 'annotated' })).toEqual(['not-annotated', true]);
  expect(why({}, { export: 'service-export' })).toEqual(['no-service-export', true]);
  expect(why({}, { namespaces: ['bank'] })).toEqual(['other-namespace', true]);
  expect(why({}, { labels: [['team', 'blue']] })).toEqual(['label-missing', true]);
});
