// Between any two kinds, the fields that survive according to both tables come back unchanged.

import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Instance, ServiceKey } from '../../model/service.ts';
import * as consul from '../drivers/consul/codec.ts';
import * as consulId from '../drivers/consul/service-id.ts';
import * as eureka from '../drivers/eureka/codec.ts';
import * as eurekaId from '../drivers/eureka/service-id.ts';
import { kindFields, kindNames, type KindName } from './fields.ts';
import * as kubernetes from '../drivers/kubernetes/codec.ts';
import { sliceShape } from '../drivers/kubernetes/wire.ts';
import * as nacos from '../drivers/nacos/codec.ts';
import * as nacosId from '../drivers/nacos/service-id.ts';
import { readRecord, recordText } from '../drivers/zookeeper/records.ts';

/** Writes an instance as a copy under the service of `key`, and reads it again. */
const through: Readonly<Record<KindName, (instance: Instance, key: ServiceKey) => Instance>> = {
  servicecenter: (instance) => instance,
  eureka: (instance, key) =>
    eureka.decodeInstance(
      eureka.encodeInstance(
        eureka.normaliseInstance(instance),
        eurekaId.identityFor(key),
        undefined,
        1,
      ),
    ),
  consul: (instance, key) => {
    const { meta, status, ...entry } = consul.encodeInstance(
      consul.normaliseInstance(instance),
      consulId.identityFor(key),
      undefined,
    );
    if (!meta.fits) throw new Error(`${meta.count} pairs`);
    const critical = { node: 'n', id: 'c', status: 'critical', service: entry.id };
    return consul.decodeInstance({
      ...entry,
      node: 'n',
      nodeAddress: '0.0.0.0',
      datacenter: 'dc1',
      zone: '',
      kind: '',
      meta: meta.pairs,
      checks: status === 'UP' ? [] : [critical],
      modifyIndex: 1,
    });
  },
  nacos: (instance, key) =>
    nacos.decodeInstance(
      nacos.encodeInstance(
        nacos.normaliseInstance(instance),
        nacosId.identityFor(key, ['default']),
        undefined,
      ),
    ),
  kubernetes: (instance, key) => {
    const place = { namespace: 'apps', name: 'orders' };
    const stand = { address: '10.0.0.1', ports: [], reserve: false };
    const slice = kubernetes.encodeSlice({ place, key }, instance, undefined, stand, 'north');
    const told = kubernetes.decodeSlice(sliceShape.parse(slice));
    if (told === undefined) throw new Error('it tells no instance');
    return told.instance;
  },
  zookeeper(copy) {
    const read = readRecord(recordText({ is: 'copy', copy }));
    if (read?.is !== 'copy') throw new Error('no copy');
    return read.copy;
  },
};

// Short, because a Nacos has 1,024 characters for everything.
const word = fc.stringMatching(/^[a-z0-9.-]{1,8}$/);
const key: fc.Arbitrary<ServiceKey> = fc.record({
  domain: fc.constant('default'),
  project: fc.constant('default'),
  environment: fc.constantFrom('', 'production'),
  app: fc.constantFrom('default', 'shop'),
  name: fc.constantFrom('orders', 'OrderService'),
  version: fc.constantFrom('0.0.1', '1.2.3'),
});
const instance = fc.record({
  serviceId: fc.constant(''),
  instanceId: word,
  endpoints: fc.subarray([
    'rest://10.0.0.1:8080',
    'rest://10.0.0.1:8443?sslEnabled=true',
    'https://host:443/x',
    'highway://[::1]:7070',
  ]),
  hostName: word,
  status: fc.constantFrom('UP', 'DOWN', 'STARTING', 'OUTOFSERVICE', 'TESTING'),
  properties: fc.dictionary(fc.oneof(word, fc.constantFrom('version', 'secure')), word, {
    maxKeys: 3,
    noNullPrototype: true,
  }),
  healthCheck: fc.record({
    mode: fc.constantFrom('push', 'pull'),
    port: fc.nat(9_999),
    interval: fc.integer({ min: 1, max: 900 }),
    times: fc.nat(9),
    url: word,
  }),
  dataCenterInfo: fc.option(fc.record({ name: word, region: word, availableZone: word }), {
    nil: undefined,
  }),
  version: fc.constant(''),
}) as fc.Arbitrary<Instance>;

const pairs = kindNames.flatMap((one) =>
  kindNames.filter((other) => other !== one).map((other) => [one, other] as const),
);

it.each(pairs)('what a %s holds comes back from a %s', (one, other) => {
  const fields = kindFields[one].instanceRows
    .filter(({ survival }) => survival !== 'registry')
    .map(({ field }) => field);
  fc.assert(
    fc.property(key, instance, (service, original) => {
      const here = through[one](original, service);
      const back = through[one](through[other](here, service), service);
      for (const field of fields) expect(back[field]).toEqual(here[field]);
    }),
  );
});
