// Tests that a copy keeps the fields that field-table.ts promises, with random content.

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Instance, Service } from '../../../model/service.ts';
import { stampInstance, stampKeys } from '../../../model/stamp.ts';
import { anyInstance, anyKey } from '../../codec/instances.fixture.ts';
import { isOfNacosSync } from '../../codec/other-tools.ts';
import { serviceFrom } from '../../codec/service-content.ts';
import {
  unpark,
  decodeInstance,
  encodeInstance,
  isCopy,
  normaliseInstance,
  sameRegistration,
  isParked,
} from './codec.ts';
import { withoutShadowed } from './entries.ts';
import { instanceRows, serviceRows } from './field-table.ts';
import { contentKeys, lengthOf, metadataLimit } from './metadata-keys.ts';
import { identityFor, identityOf, nameProblem, parseServiceId, serviceIdOf } from './service-id.ts';
import { decodeInstances, type NacosInstance } from './wire.ts';
import { encodeRegistration } from './write-dialects.ts';

const word = fc.string({ unit: 'grapheme', maxLength: 8 });
const awkwardKey = fc.constantFrom(
  'version',
  'secure',
  'protocol',
  'sy',
  'sy-from',
  'sy-k:x',
  'preserved.ip.delete.timeout',
  'nacos-weight',
  'scb-endpoint',
  stampKeys.originCluster,
  '',
);
const properties = fc.dictionary(fc.oneof(word, awkwardKey), word, {
  maxKeys: 5,
  noNullPrototype: true,
});
const projects = ['default', 'other'];
const key = anyKey(word, {
  project: fc.constantFrom('default', 'other', 'nowhere'),
  app: fc.oneof(fc.constantFrom('default', '', 'shop', 'DEFAULT_GROUP'), word),
  name: word.filter((name) => nameProblem(name) === undefined),
});
const instance = anyInstance(word, properties, ['rest://0.1.2.3:80']);
const large = anyInstance(
  word,
  fc.dictionary(word, fc.string({ maxLength: 700 }), { maxKeys: 6, noNullPrototype: true }),
);

/** Returns a registration as a server would return it. */
function throughServer(encoded: NacosInstance): NacosInstance {
  const form = encodeRegistration(encoded, 'public');
  const text = (name: string): string => form[name] ?? '';
  const host = {
    ip: text('ip'),
    port: Number(text('port')),
    clusterName: text('clusterName'),
    weight: Number(text('weight')),
    healthy: text('healthy') === 'true',
    enabled: text('enabled') === 'true',
    ephemeral: text('ephemeral') === 'true',
    metadata: JSON.parse(text('metadata')) as unknown,
  };
  const service = {
    groupName: text('groupName'),
    serviceName: text('serviceName'),
    clusterMap: { c: { hosts: [host] } },
  };
  const data = { totalCount: 1, pagesAvailable: 1, pageItems: [service] };
  const [read] = decodeInstances(data, encoded.project).items;
  if (read === undefined) throw new Error('no instance');
  return read;
}

describe('an instance', () => {
  it.each(instanceRows.filter(({ survival }) => survival !== 'registry'))(
    'keeps $field, also when it is parked',
    ({ field }) => {
      fc.assert(
        fc.property(key, instance, fc.boolean(), (service, original, parked) => {
          const wanted = normaliseInstance(original);
          const identity = identityFor(service, projects);
          const there = throughServer(encodeInstance(wanted, identity, undefined, parked));
          expect(decodeInstance(there)[field]).toEqual(wanted[field]);
        }),
      );
    },
  );

  it('keeps its service, whatever its properties are', () => {
    fc.assert(
      fc.property(key, instance, (service, original) => {
        const identity = identityFor(service, projects);
        const there = throughServer(encodeInstance(original, identity, undefined));
        expect(identityOf(there, there.metadata).key).toEqual(service);
        expect(parseServiceId(decodeInstance(there).serviceId)).toEqual(identity);
      }),
    );
  });

  it('fits into the metadata of a Nacos: lost properties are listed if there is room, and a second pass changes nothing', () => {
    fc.assert(
      fc.property(large, (original) => {
        const once = normaliseInstance(original);
        const there = encodeInstance(once, identityFor(plainKey, projects), undefined, true);
        expect(lengthOf(there.metadata)).toBeLessThanOrEqual(metadataLimit);
        expect(normaliseInstance(once)).toEqual(once);
        const lost = Object.keys(original.properties).filter(
          (name) => !Object.hasOwn(once.properties, name),
        );
        const listed = once.properties['syncer-lost'] ?? '';
        expect(listed).toBe(lost.sort().join(',').slice(0, listed.length).toWellFormed());
      }),
    );
  });

  it('never loses its stamp', () => {
    const stamp = { originCluster: 'so|ut%h', originService: '%p', originInstance: '', epoch: 7 };
    const own = stampInstance({ big: 'x'.repeat(2_000) }, stamp, undefined);
    const copy = normaliseInstance({ ...plainInstance, properties: own });
    const there = throughServer(encodeInstance(copy, identityFor(plainKey, projects), undefined));
    expect(isCopy(there)).toBe(true);
    expect(there.cluster).toBe('DEFAULT');
    const { properties: read } = decodeInstance(there);
    expect(read).toEqual({ ...stampInstance({}, stamp, undefined), 'syncer-lost': 'big' });
  });

  it('is hidden while it is parked, and unchanged when it gets its address', () => {
    const content = { from: 'south', service: serviceFrom(plainKey, '', undefined, 'south') };
    const identity = identityFor(plainKey, projects);
    const parked = encodeInstance(plainInstance, identity, content, true);
    const forward = encodeInstance(plainInstance, identity, content);
    expect(parked).toMatchObject({ enabled: false });
    expect(isParked(parked)).toBe(true);
    expect(isParked(forward)).toBe(false);
    expect(sameRegistration(unpark(throughServer(parked)), forward)).toBe(true);
  });

  it('has its IPv6 address in brackets, and is shadowed by an application that has none', () => {
    const stamp = { originCluster: 'south', originService: 's', originInstance: 'i', epoch: 1 };
    const copy = encodeInstance(
      {
        ...plainInstance,
        endpoints: ['rest://[2001:db8::1]:8080'],
        properties: stampInstance({}, stamp, undefined),
      },
      identityFor(plainKey, projects),
      undefined,
    );
    expect(copy.ip).toBe('[2001:db8::1]');
    expect(decodeInstance(throughServer(copy)).endpoints).toEqual(['rest://[2001:db8::1]:8080']);
    const application = { ...copy, ip: '2001:db8::1', metadata: {} };
    expect(withoutShadowed([copy, application])).toEqual([application]);
  });

  it('is not found by an invalid service id', () => {
    for (const id of ['', ':shop', 'a:b:c:d:e:f:g:h:i:j', 'a:%zz']) {
      expect(parseServiceId(id)).toBeUndefined();
    }
  });
});

describe('an ordinary application', () => {
  const host: NacosInstance = {
    project: 'default',
    group: 'payments',
    name: 'orders',
    ip: '10.0.0.1',
    port: 8443,
    cluster: 'HZ',
    weight: 2.5,
    healthy: true,
    enabled: true,
    ephemeral: true,
    metadata: {
      version: '2.1.0',
      secure: 'true',
      'preserved.register.source': 'SPRING_CLOUD',
      'preserved.ip.delete.timeout': '60000',
    },
    intervalMs: 5_000,
    leaseMs: 60_000,
  };

  it('becomes a service of ServiceComb, with its group as the app', () => {
    expect(decodeInstance(host)).toEqual({
      serviceId: 'orders:payments::2.1.0',
      instanceId: '10.0.0.1:8443@HZ',
      endpoints: ['rest://10.0.0.1:8443?sslEnabled=true'],
      hostName: '10.0.0.1',
      status: 'UP',
      properties: {
        version: '2.1.0',
        secure: 'true',
        'preserved.register.source': 'SPRING_CLOUD',
        'nacos-weight': '2.5',
        'nacos-cluster': 'HZ',
      },
      healthCheck: { mode: 'push', port: 0, interval: 5, times: 11, url: '' },
      dataCenterInfo: undefined,
      version: '2.1.0',
    });
    expect(identityOf(host, host.metadata).key).toEqual({
      ...plainKey,
      app: 'payments',
      version: '2.1.0',
    });
  });

  it.each([
    [{ enabled: false }, 'OUTOFSERVICE'],
    [{ healthy: false }, 'DOWN'],
    [{ enabled: false, healthy: false }, 'OUTOFSERVICE'],
  ] as const)('with %j has the status %s', (change, status) => {
    expect(decodeInstance({ ...host, ...change }).status).toBe(status);
  });

  it.each([{}, { ip: '' }])(
    'is listed with the address %j: it is read, and nobody calls it',
    (at) => {
      const clusterMap = { DEFAULT: { hosts: [{ ...at, port: 80 }] } };
      const pageItems = [{ groupName: 'DEFAULT_GROUP', serviceName: 'orders', clusterMap }];
      const page = { totalCount: 1, pagesAvailable: 1, pageItems };
      expect(decodeInstances(page, 'default').items.map(decodeInstance)).toMatchObject([
        { instanceId: ':80', endpoints: [] },
      ]);
    },
  );

  it('is not what Nacos itself keeps of an MCP server', () => {
    const hosts = [
      { ip: '10.0.0.1', port: 80, ephemeral: false },
      { ip: '10.0.0.2', port: 80, ephemeral: true },
    ];
    const of = { groupName: 'mcp-endpoints', serviceName: 'weather::1.0.0' };
    const pageItems = [{ ...of, clusterMap: { DEFAULT: { hosts } } }];
    const { services, items } = decodeInstances(
      { totalCount: 1, pagesAvailable: 1, pageItems },
      'default',
    );
    expect(services).toHaveLength(1);
    expect(items).toMatchObject([{ ip: '10.0.0.2' }]);
  });

  it('has the protocol that Dubbo writes into its metadata', () => {
    const metadata = { protocol: 'dubbo' };
    expect(decodeInstance({ ...host, metadata }).endpoints).toEqual(['dubbo://10.0.0.1:8443']);
  });

  it('has the endpoints that java-chassis writes into its metadata', () => {
    const endpoints = ['highway://10.0.0.1:8443', 'rest://10.0.0.1:8080?sslEnabled=true'];
    const metadata = { 'scb-endpoint': endpoints.join() };
    const original = decodeInstance({ ...host, metadata });
    expect(original.endpoints).toEqual(endpoints);
    const identity = identityFor(plainKey, projects);
    const copy = encodeInstance(original, identity, undefined);
    expect(copy).toMatchObject({ port: 8080, metadata: { secure: 'true' } });
    const parked = encodeInstance(original, identity, undefined, true);
    expect([copy, parked].map(throughServer).map((each) => decodeInstance(each).endpoints)).toEqual(
      [endpoints, endpoints],
    );
    expect(isParked(parked)).toBe(true);
  });

  it('keeps the keys of nacos-sync as properties, and is not mistaken for one of its copies', () => {
    const properties = { syncSource: 'EUREKA', sourceClusterId: 'c1' };
    const stamp = { originCluster: 'south', originService: 's', originInstance: 'i', epoch: 1 };
    const given = { ...decodeInstance(host), properties };
    const copy = { ...given, properties: stampInstance(properties, stamp, undefined) };
    const written = encodeInstance(copy, identityFor(plainKey, projects), undefined);
    expect(isOfNacosSync(written.metadata)).toBe(false);
    expect(decodeInstance(written).properties).toEqual(copy.properties);
    // nacos-sync would copy an instance without this key.
    expect(written.metadata).toMatchObject({ sourceClusterId: 'syncer' });
    const native = encodeInstance(decodeInstance(host), identityFor(plainKey, projects), undefined);
    expect(native.metadata).not.toHaveProperty('sourceClusterId');
  });

  it('keeps its weight as a copy in another Nacos', () => {
    const original = decodeInstance(host);
    const copy = encodeInstance(original, identityFor(plainKey, projects), undefined);
    expect(copy).toMatchObject({ weight: 2.5, ip: '10.0.0.1', port: 8443, enabled: true });
    expect(copy.metadata).toMatchObject({ secure: 'true' });
  });
});

const service = fc.record({
  alias: word,
  description: word,
  level: fc.constantFrom('FRONT', 'BACK'),
  status: fc.constantFrom('UP', 'DOWN'),
  registerBy: fc.constantFrom('', 'SDK'),
  framework: fc.option(fc.record({ name: word, version: word }), { nil: undefined }),
  // A validated map cannot have an own property with this name.
  properties: fc.dictionary(
    word.filter((name) => name !== '__proto__'),
    word,
    { maxKeys: 2, noNullPrototype: true },
  ),
  tags: fc.constantFrom<Record<string, string>>({}, { zone: 'north' }),
  schemas: fc.constantFrom<Service['schemas']>([], [{ id: 'a', summary: 's', text: 'x' }]),
  paths: fc.constantFrom<Service['paths']>([], [{ path: '/x', property: { a: 'b' } }]),
});

describe('a service', () => {
  it.each(serviceRows.filter(({ survival }) => survival === 'room'))(
    'keeps $field while its content is small',
    ({ field }) => {
      fc.assert(
        fc.property(key, service, (identity, content) => {
          const full = { ...identity, serviceId: '', ...content } as Service;
          const there = encodeInstance(plainInstance, identityFor(identity, projects), {
            from: undefined,
            service: full,
          });
          const text = there.metadata[contentKeys.service];
          expect(serviceFrom(identity, '', text, undefined)[field]).toEqual(full[field]);
        }),
      );
    },
  );

  it('loses content that does not fit, but nothing of its instance', () => {
    const huge = { ...serviceFrom(plainKey, '', undefined, undefined), alias: 'a'.repeat(2_000) };
    const content = { from: 'south', service: huge };
    const there = encodeInstance(plainInstance, identityFor(plainKey, projects), content);
    expect(there.metadata[contentKeys.service]).toBe('{"from":"south"}');
    expect(decodeInstance(there).properties).toEqual(plainInstance.properties);
  });

  it('has an id that contains its identity', () => {
    expect(serviceIdOf(identityFor(plainKey, projects))).toBe('orders');
    const other = { ...plainKey, app: '', name: 'Ordérs:x', version: '1.2.3', project: 'other' };
    expect(parseServiceId(serviceIdOf(identityFor(other, projects)))?.key).toEqual(other);
  });

  it('of Dubbo is registered where its consumers look, and keeps its own name', () => {
    const orderApi = 'com.example.shop.OrderApi';
    const ofDubbo = { ...plainKey, app: 'shop-orders', name: orderApi, version: '1.0.0' };
    const properties = { 'dubbo-service': `${orderApi}:1.0.0:` };
    const identity = identityFor({ ...ofDubbo, properties }, projects);
    expect(identity.location).toMatchObject({
      group: 'DEFAULT_GROUP',
      name: `providers:${orderApi}:1.0.0:`,
    });
    expect(parseServiceId(serviceIdOf(identity))).toEqual(identity);
    const there = throughServer(encodeInstance(plainInstance, identity, undefined));
    expect(identityOf(there, there.metadata).key).toEqual(ofDubbo);
  });

  it.each(['', 'a b', '@a', 'a@@b', '服务', 'x'.repeat(513)])('cannot be named %j', (name) => {
    expect(nameProblem(name)).toBeDefined();
  });
});

const plainKey = {
  domain: 'default',
  project: 'default',
  environment: '',
  app: 'default',
  name: 'orders',
  version: '0.0.1',
};

const plainInstance: Instance = {
  serviceId: '',
  instanceId: 'i1',
  endpoints: ['rest://10.0.0.1:8080', 'highway://10.0.0.1:7070'],
  hostName: 'h',
  status: 'UP',
  properties: { a: 'b' },
  healthCheck: { mode: 'push', port: 0, interval: 30, times: 3, url: '' },
  dataCenterInfo: undefined,
  version: '0.0.1',
};
