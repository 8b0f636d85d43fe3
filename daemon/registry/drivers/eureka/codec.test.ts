// A copy that is written to Eureka and read again keeps what field-table.ts promises, whatever its
// content is.

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Service } from '../../../model/service.ts';
import { stampInstance } from '../../../model/stamp.ts';
import { anyInstance, anyKey } from '../../codec/instances.fixture.ts';
import { isOfNacosSync } from '../../codec/other-tools.ts';
import { contentTextOf, serviceFrom as serviceOfKey } from '../../codec/service-content.ts';
import { decodeInstance, encodeInstance, normaliseInstance } from './codec.ts';
import { instanceRows, serviceRows } from './field-table.ts';
import { metadataToProperties } from './metadata-keys.ts';
import {
  identityFor,
  identityOf,
  parseServiceId,
  serviceIdOf,
  type Identity,
} from './service-id.ts';
import { decodeSingle, encodeRegistration, type EurekaInstance } from './wire.ts';

const word = fc.string({ unit: 'grapheme', maxLength: 12 });
const awkwardKey = fc.constantFrom(
  'version',
  '@class',
  'syncer-model',
  'syncer-service',
  'syncer-endpoints',
  'syncer-kept:x',
  'syncer-kept.x',
  'a:%3A',
  'eureka-vip',
  '',
);
const properties = fc.dictionary(fc.oneof(word, awkwardKey), word, { maxKeys: 6 });
const key = anyKey(word);
const instance = anyInstance(word, properties);

/** Returns the instance as a server would return it. */
function throughServer(encoded: EurekaInstance): EurekaInstance {
  return decodeSingle(JSON.parse(encodeRegistration(encoded)));
}

describe('an instance', () => {
  it.each(instanceRows.filter(({ survival }) => survival !== 'registry'))(
    'keeps $field',
    ({ field }) => {
      fc.assert(
        fc.property(key, instance, (service, original) => {
          const there = throughServer(encodeInstance(original, identityFor(service), undefined, 1));
          expect(decodeInstance(there)[field]).toEqual(normaliseInstance(original)[field]);
        }),
      );
    },
  );

  it('has an override in its registration, which some servers need to list it', () => {
    const read = decodeSingle({ instance: { app: 'ORDERS', hostName: 'a', status: 'UP' } });
    const written = JSON.parse(encodeRegistration(read)) as { readonly instance: object };
    expect(written.instance).toMatchObject({ overriddenstatus: 'UNKNOWN' });
  });

  it('has only metadata keys that are names in XML, because some clients request that', () => {
    const read = decodeInstance(decodeSingle({ instance: { app: 'ORDERS', hostName: 'a' } }));
    const own = { ...read, properties: { '': 'a', 'team:owner': 'b', sourceClusterId: 'c' } };
    const { metadata } = encodeInstance(own, identityFor(parsedKey), undefined, 1);
    expect(Object.keys(metadata).filter((name) => !/^[\w.%-]+$/.test(name))).toEqual([]);
    const former = { ...metadata, 'syncer-kept:version': 'd' };
    expect(metadataToProperties(former)).toMatchObject({ ...own.properties, version: 'd' });
  });

  it('keeps its service, whatever its properties contain', () => {
    fc.assert(
      fc.property(key, instance, (service, original) => {
        const identity = identityFor(service);
        const there = throughServer(encodeInstance(original, identity, undefined, 1));
        expect(identityOf(there.app, there.metadata).key).toEqual(service);
        expect(parseServiceId(decodeInstance(there).serviceId)).toEqual(identity);
      }),
    );
  });

  it('does not accept an invalid id of a service', () => {
    for (const id of ['', 'orders', '%', 'A:b:c:d:e:f:g:h', 'A:%zz']) {
      expect(parseServiceId(id)).toBeUndefined();
    }
  });
});

describe('an ordinary application', () => {
  const plain = {
    instance: {
      instanceId: 'host:orders:8080',
      hostName: 'host',
      app: 'ORDERS',
      ipAddr: '10.0.0.1',
      status: 'UP',
      port: { $: 8080, '@enabled': 'true' },
      securePort: { $: 8443, '@enabled': 'true' },
      countryId: 1,
      dataCenterInfo: { name: 'Amazon', metadata: { 'availability-zone': 'us-east-1c' } },
      leaseInfo: { renewalIntervalInSecs: 30, durationInSecs: 90 },
      metadata: { '@class': 'java.util.Collections$EmptyMap', version: '2.1.0' },
      vipAddress: 'orders',
      secureVipAddress: 'orders-secure',
      healthCheckUrl: 'http://host:8080/health',
      lastDirtyTimestamp: '1795551682652',
    },
  };

  it('is read as a service of ServiceComb', () => {
    const read = decodeSingle(plain);
    expect(decodeInstance(read)).toEqual({
      serviceId: 'ORDERS:::2.1.0',
      instanceId: 'host:orders:8080',
      endpoints: ['http://10.0.0.1:8080', 'rest://10.0.0.1:8443?sslEnabled=true'],
      hostName: 'host',
      status: 'UP',
      properties: {
        version: '2.1.0',
        'eureka-address': '10.0.0.1 8080 8443',
        'eureka-secure-vip': 'orders-secure',
        'syncer-not-copied': 'dataCenterInfo',
        'eureka-health-check': 'http://host:8080/health',
      },
      healthCheck: { mode: 'push', port: 0, interval: 30, times: 2, url: '' },
      dataCenterInfo: { name: 'Amazon', region: 'us-east-1', availableZone: 'us-east-1c' },
      version: '2.1.0',
    });
    expect(identityOf('ORDERS', read.metadata).key).toEqual({
      domain: 'default',
      project: 'default',
      environment: '',
      app: 'default',
      name: 'orders',
      version: '2.1.0',
    });
  });

  it.each([
    ['OrderService', 'OrderService'],
    ['ORDERSERVICE', 'orderservice'],
    ['orders.example.com', 'orders.example.com'],
  ])('with the virtual address %s is the service %s', (vipAddress, name) => {
    const said = { ...plain.instance, app: 'ORDERSERVICE', vipAddress };
    const { serviceId } = decodeInstance(decodeSingle({ instance: said }));
    expect(parseServiceId(serviceId)?.key.name).toBe(name);
  });

  it('has the id of its machine if it is at Amazon and has no id', () => {
    const { instanceId: _id, ...unnamed } = plain.instance;
    const dataCenterInfo = { name: 'Amazon', metadata: { 'instance-id': 'i-0a1b' } };
    expect(decodeSingle({ instance: { ...unnamed, dataCenterInfo } }).id).toBe('i-0a1b');
    expect(decodeSingle({ instance: unnamed }).id).toBe('host');
  });

  it('keeps the stamps of nacos-sync as a copy, but does not count as a copy by that tool', () => {
    const metadata = { syncSource: 'NACOS', sourceClusterId: 'c1' };
    const original = decodeInstance(decodeSingle({ instance: { ...plain.instance, metadata } }));
    expect(original.properties).toMatchObject(metadata);
    const stamp = { originCluster: 'south', originService: 's', originInstance: 'i', epoch: 1 };
    const copy = { ...original, properties: stampInstance(original.properties, stamp, undefined) };
    const written = encodeInstance(copy, identityFor(parsedKey), undefined, 1);
    expect(isOfNacosSync(written.metadata)).toBe(false);
    expect(decodeInstance(written).properties).toEqual(copy.properties);
    // nacos-sync copies only instances without this key.
    expect(written.metadata).toMatchObject({ sourceClusterId: 'syncer' });
  });

  it('keeps its VIPs and pages as a copy in another Eureka', () => {
    const original = decodeInstance(decodeSingle(plain));
    const identity = parseServiceId(original.serviceId);
    if (identity === undefined) throw new Error(original.serviceId);
    const copy = encodeInstance(original, identity, undefined, 1);
    expect(copy).toMatchObject({
      app: 'ORDERS',
      vip: 'orders',
      secureVip: 'orders-secure',
      healthCheckUrl: 'http://10.0.0.1:8080/health',
      hostName: '10.0.0.1',
      ipAddr: '10.0.0.1',
      port: { number: 8080, enabled: true },
      securePort: { number: 8443, enabled: true },
    });
  });
});

function serviceFrom(
  identity: Identity,
  text: string | undefined,
  origin: string | undefined,
): Service {
  return serviceOfKey(identity.key, serviceIdOf(identity), text, origin);
}

const service = fc.record({
  alias: word,
  description: word,
  level: fc.constantFrom('FRONT', 'BACK'),
  status: fc.constantFrom('UP', 'DOWN'),
  registerBy: fc.constantFrom('', 'SDK'),
  framework: fc.option(fc.record({ name: word, version: word }), { nil: undefined }),
  // A validated map cannot have its own property of this name.
  properties: fc.dictionary(
    word.filter((name) => name !== '__proto__'),
    word,
    { maxKeys: 3, noNullPrototype: true },
  ),
  tags: fc.constantFrom<Record<string, string>>({}, { zone: 'north' }),
  schemas: fc.array(
    fc.record({ id: word, summary: word, text: fc.option(word, { nil: undefined }) }),
    { maxLength: 2 },
  ),
  paths: fc.constantFrom<Service['paths']>([], [{ path: '/x', property: { a: 'b' } }]),
});

describe('a service', () => {
  it.each(serviceRows.filter(({ survival }) => survival === 'bounded'))(
    'keeps $field while its content is small',
    ({ field }) => {
      fc.assert(
        fc.property(key, service, (identity, content) => {
          const full = { ...identity, serviceId: '', ...content } as Service;
          const text = contentTextOf({ from: undefined, service: full });
          expect(serviceFrom(identityFor(identity), text, undefined)[field]).toEqual(full[field]);
        }),
      );
    },
  );

  it('loses the texts of schemas first, and never its origin', () => {
    const base = serviceFrom(identityFor(parsedKey), undefined, undefined);
    const schemas = [{ id: 'big', summary: 's', text: 'x'.repeat(4_000) }];
    const text = contentTextOf({ from: 'south', service: { ...base, alias: 'a', schemas } });
    expect(serviceFrom(identityFor(parsedKey), text, 'south')).toMatchObject({
      alias: 'a',
      schemas: [{ id: 'big', summary: 's', text: undefined }],
      properties: { 'syncer-origin-cluster': 'south' },
    });
    const huge = { ...base, description: 'y'.repeat(4_000) };
    const least = contentTextOf({ from: 'south', service: huge });
    expect(serviceFrom(identityFor(parsedKey), least, 'west').properties).toEqual({
      'syncer-origin-cluster': 'south',
    });
  });

  it('has an id that contains its identity', () => {
    expect(serviceIdOf(identityFor(parsedKey))).toBe('ORDERS');
    const other = { ...parsedKey, app: '', name: 'Ordérs', version: '1.2.3' };
    expect(parseServiceId(serviceIdOf(identityFor(other)))?.key).toEqual(other);
  });
});

const parsedKey = {
  domain: 'default',
  project: 'default',
  environment: '',
  app: 'default',
  name: 'orders',
  version: '0.0.1',
};
