// What a copy gives to consumers is what the original gives to those at home. Both are read as the client
// libraries read them: Spring Cloud's, which are given what is UP, enabled, or passes its checks.

import { describe, expect, it } from 'vitest';
import type { Instance, ServiceKey } from '../model/service.ts';
import { stampInstance } from '../model/stamp.ts';
import { compareView } from './codec/compare-view.ts';
import * as consul from './drivers/consul/codec.ts';
import * as consulId from './drivers/consul/service-id.ts';
import { decodeInstances } from './drivers/consul/wire.ts';
import * as eureka from './drivers/eureka/codec.ts';
import * as eurekaId from './drivers/eureka/service-id.ts';
import { decodeSingle, encodeRegistration } from './drivers/eureka/wire.ts';
import * as nacos from './drivers/nacos/codec.ts';
import { endpointsOf as nacosEndpointsOf } from './drivers/nacos/endpoints.ts';
import * as nacosId from './drivers/nacos/service-id.ts';
import { readSpring, springClass, writeSpring } from './drivers/zookeeper/layouts/spring-cloud.ts';

/** `https://host:port`, or `hidden`. */
type Called = string;

interface EurekaJson {
  readonly hostName: string;
  readonly status: string;
  readonly port: { readonly $: number; readonly '@enabled': string };
  readonly securePort: { readonly $: number; readonly '@enabled': string };
}

function calledAtEureka({ status, hostName, port, securePort }: EurekaJson): Called {
  if (status !== 'UP') return 'hidden';
  const secure = securePort['@enabled'] === 'true';
  return `${secure ? 'https' : 'http'}://${hostName}:${(secure ? securePort : port).$}`;
}

const ownKey: ServiceKey = {
  domain: 'default',
  project: 'default',
  environment: '',
  app: 'default',
  name: 'orders',
  version: '0.0.1',
};

function copyOf(original: Instance): Instance {
  const stamp = {
    originCluster: 'south',
    originService: original.serviceId,
    originInstance: original.instanceId,
    epoch: 1,
  };
  const properties = stampInstance(original.properties, stamp, original.healthCheck);
  return { ...original, instanceId: 'copy', properties };
}

/** The registration of a copy at a Eureka, as it is sent. */
function atEureka(original: Instance, key = ownKey) {
  const identity = eurekaId.identityFor(key, original.serviceId);
  const written = eureka.encodeInstance(copyOf(original), identity, undefined, 1);
  const text = encodeRegistration(written);
  // It comes back as what is wanted, and is not written without end.
  const back = eureka.decodeInstance(decodeSingle(JSON.parse(text)));
  expect(back.properties).toEqual(copyOf(original).properties);
  const { instance } = JSON.parse(text) as { instance: EurekaJson & Record<string, unknown> };
  return { instance, called: calledAtEureka(instance) };
}

function atConsul(original: Instance, key = ownKey) {
  const entry = consul.encodeInstance(copyOf(original), consulId.identityFor(key), undefined);
  const { address, port, status, meta, weights } = entry;
  if (!meta.fits) throw new Error('too many pairs');
  const scheme = meta.pairs.secure === 'true' ? 'https' : 'http';
  return { weights, called: status === 'UP' ? `${scheme}://${address}:${port}` : 'hidden' };
}

/** As Spring Cloud Alibaba reads it. */
function atNacos(original: Instance): Called {
  const identity = nacosId.identityFor(ownKey, ['default']);
  const { ip, port, enabled, metadata } = nacos.encodeInstance(
    copyOf(original),
    identity,
    undefined,
  );
  return enabled ? `${metadata.secure === 'true' ? 'https' : 'http'}://${ip}:${port}` : 'hidden';
}

/** As Spring Cloud Zookeeper reads it: with TLS where there is a secure port. */
function atZooKeeper(original: Instance): Called {
  const written = writeSpring(copyOf(original), 'orders', 'syncer-copy-i');
  if (written === undefined) return 'hidden';
  const { address, port, sslPort, payload } = JSON.parse(written) as {
    readonly address: string;
    readonly port: number;
    readonly sslPort: number | null;
    readonly payload: { readonly metadata: { readonly instance_status: string } };
  };
  if (payload.metadata.instance_status !== 'UP') return 'hidden';
  return `${sslPort === null ? 'http' : 'https'}://${address}:${port}`;
}

const plainInstance: Instance = {
  serviceId: 's',
  instanceId: 'i',
  endpoints: [],
  hostName: 'host-1',
  status: 'UP',
  properties: {},
  healthCheck: undefined,
  dataCenterInfo: undefined,
  version: '0.0.1',
};

describe('an instance of a ServiceCenter', () => {
  it.each([
    [
      'over TLS, beside highway without',
      ['rest://10.0.0.5:8443?sslEnabled=true', 'highway://10.0.0.5:7070'],
      'https://10.0.0.5:8443',
    ],
    ['highway first', ['highway://10.0.0.5:7070', 'rest://10.0.0.5:8080'], 'http://10.0.0.5:8080'],
    ['of another protocol alone', ['grpc://10.0.0.5:9090'], 'http://10.0.0.5:9090'],
    ['at an IPv6 address', ['rest://[fd00::5]:8080'], 'http://fd00::5:8080'],
    ['without a port', ['rest://pay.example.com'], 'hidden'],
    ['that listens anywhere', ['rest://0.0.0.0:8080'], 'hidden'],
    ['that is a consumer alone', [], 'hidden'],
  ])('%s', (_how, endpoints, called) => {
    const original = { ...plainInstance, endpoints };
    expect(atConsul(original).called).toBe(called);
    expect(atZooKeeper(original)).toBe(called);
    // Clients of these two put the address into a URL as it is.
    expect(atNacos(original).replace(/[[\]]/g, '')).toBe(called);
    expect(atEureka(original).called.replace(/[[\]]/g, '')).toBe(called);
  });
});

const on = (port: number) => ({ $: port, '@enabled': 'true' });
const off = (port: number) => ({ $: port, '@enabled': 'false' });
const springCloud = {
  instanceId: 'host-1:orders:8080',
  app: 'ORDERS',
  vipAddress: 'orders',
  status: 'UP',
  secureVipAddress: 'orders',
  hostName: 'host-1',
  ipAddr: '10.42.0.7',
  port: on(8080),
  securePort: off(443),
  metadata: {},
};

describe('an application at a Eureka', () => {
  it.each([
    ['with a name of its own network', {}, 'http://10.42.0.7:8080'],
    [
      'behind a public name',
      { hostName: 'pay.example.com', port: off(80), securePort: on(443) },
      'https://pay.example.com:443',
    ],
    ['in a Kubernetes', { hostName: 'a.shop.svc.cluster.local' }, 'http://10.42.0.7:8080'],
    ['at Amazon', { hostName: 'ip-10-42-0-7.ec2.internal' }, 'http://10.42.0.7:8080'],
    ['on a laptop', { hostName: 'Mac.local' }, 'http://10.42.0.7:8080'],
    ['in the domain of a company', { hostName: 'a.acme.local' }, 'http://a.acme.local:8080'],
    ['at a public address', { hostName: '203.0.113.7' }, 'http://203.0.113.7:8080'],
    ['that calls itself localhost', { hostName: 'localhost' }, 'http://10.42.0.7:8080'],
    [
      'with one port for both, and TLS',
      { port: on(8443), securePort: on(8443) },
      'https://10.42.0.7:8443',
    ],
    ['with two ports', { securePort: on(8443) }, 'https://10.42.0.7:8443'],
    ['without a port', { port: off(80) }, 'hidden'],
    ['that is drained', { status: 'OUT_OF_SERVICE' }, 'hidden'],
  ])('%s', (_how, change, called) => {
    const json = { ...springCloud, ...change };
    const original = eureka.decodeInstance(decodeSingle({ instance: json }));
    expect(atConsul(original).called).toBe(called);
    expect(atNacos(original)).toBe(called);
    expect(atZooKeeper(original)).toBe(called);
    const { ipAddr, port, securePort, status, vipAddress } = json;
    expect(atEureka(original).instance).toMatchObject({
      hostName: called === 'hidden' ? ipAddr : new URL(called).hostname,
      ipAddr,
      port,
      securePort,
      status,
      vipAddress,
    });
  });

  it('has its pages at the host that consumers call, unless they are elsewhere', () => {
    const pages = {
      healthCheckUrl: 'http://host-1:8081/health',
      homePageUrl: 'https://pay.example.com/',
    };
    const json = { ...springCloud, ...pages };
    expect(
      atEureka(eureka.decodeInstance(decodeSingle({ instance: json }))).instance,
    ).toMatchObject({ ...pages, healthCheckUrl: 'http://10.42.0.7:8081/health' });
  });

  it('keeps its name at another Eureka if its `ipAddr` is a loopback address', () => {
    const json = { ...springCloud, ipAddr: '127.0.1.1' };
    const original = eureka.decodeInstance(decodeSingle({ instance: json }));
    expect(atEureka(original).called).toBe('http://host-1:8080');
  });

  it('has its virtual address as its application at another Eureka if its own breaks gateways', () => {
    const json = { ...springCloud, app: 'ORDER SERVICE' };
    const original = eureka.decodeInstance(decodeSingle({ instance: json }));
    expect(atEureka(original).instance).toMatchObject({ app: 'ORDERS', vipAddress: 'orders' });
  });

  it('is where a rule says, once one has rewritten its endpoints', () => {
    const original = eureka.decodeInstance(decodeSingle({ instance: springCloud }));
    const moved = { ...original, endpoints: ['rest://192.0.2.7:8080'] };
    expect(atEureka(moved).called).toBe('http://192.0.2.7:8080');
  });

  it.each([
    ['payment', 'payment'],
    ['payment,payment-v2', 'payment'],
    ['PAYMENT-SERVICE', 'payment-service'],
    ['unknown', 'payment-service'],
    ['pay.example.com:7001', 'payment-service'],
  ])('called PAYMENT-SERVICE is asked for as %s: it is %s elsewhere', (vipAddress, name) => {
    const json = { ...springCloud, app: 'PAYMENT-SERVICE', vipAddress };
    const original = eureka.decodeInstance(decodeSingle({ instance: json }));
    const key = eurekaId.parseServiceId(original.serviceId)?.key;
    expect(key?.name).toBe(name);
    // Another Eureka has it under both names.
    expect(atEureka(original, key).instance).toMatchObject({ app: 'PAYMENT-SERVICE', vipAddress });
    // A rule takes precedence.
    const renamed = atEureka(original, { ...ownKey, name: 'pay-south' }).instance;
    expect(renamed).toMatchObject({ app: 'PAY-SOUTH', vipAddress: 'pay-south' });
  });
});

const entry = {
  Node: { Node: 'host-1', Address: '10.0.0.1', Datacenter: 'dc1' },
  Service: { ID: 'orders-1', Service: 'orders', Address: '', Port: 8080, Meta: {}, Tags: [] },
  Checks: [],
};

describe('an application at a Consul', () => {
  it.each([
    ['without an address of its own', {}, 'http://10.0.0.1:8080'],
    ['over TLS', { Meta: { secure: 'TRUE' } }, 'https://10.0.0.1:8080'],
    ['over TLS, by an old tag', { Tags: ['secure=true'] }, 'https://10.0.0.1:8080'],
    ['without a port', { Port: 0 }, 'hidden'],
  ])('%s', (_how, change, called) => {
    const json = { ...entry, Service: { ...entry.Service, ...change } };
    const [from] = decodeInstances([json]);
    const original = consul.decodeInstance(from!);
    expect(atConsul(original).called).toBe(called);
    expect(atNacos(original)).toBe(called);
    expect(atZooKeeper(original)).toBe(called);
    expect(atEureka(original).called).toBe(called);
  });

  it('has the weight that it had at a Nacos', () => {
    const properties = { 'nacos-weight': '4.6' };
    expect(atConsul({ ...plainInstance, properties }).weights.passing).toBe(5);
  });
});

describe('a protocol in the metadata', () => {
  const dubbo = '[{"port":50051,"protocol":"tri"},{"port":8080,"protocol":"dubbo"}]';
  const at = '10.42.0.7:8080';
  const curator = { name: 'orders', id: 'i', address: '10.42.0.7', port: 8080 };

  it.each<[Record<string, string>, string]>([
    [{ kind: 'grpc' }, `grpc://${at}`],
    [{ kind: 'grpcs' }, `grpc://${at}?sslEnabled=true`],
    [{ kind: 'https' }, `rest://${at}?sslEnabled=true`],
    [{ kind: 'http' }, `rest://${at}`],
    [{ kind: 'backend' }, `rest://${at}`],
    [{ protocol: 'http' }, `rest://${at}`],
    [{ protocol: 'HTTPS' }, `rest://${at}?sslEnabled=true`],
    [{ protocol: 'grpc', gRPC_port: '9090' }, `rest://${at}`],
    [{ Endpoints: `grpc://${at}` }, `grpc://${at}`],
    [{ 'dubbo.endpoints': dubbo }, `dubbo://${at}`],
    [{ 'dubbo.endpoints': '[{"port":20880,"protocol":"dubbo"}]' }, `rest://${at}`],
    [{ 'dubbo.metadata-service.url-params': '{"port":"8080","protocol":"tri"}' }, `tri://${at}`],
  ])('%j is the endpoint %s at every kind', (metadata, endpoint) => {
    const Service = { ...entry.Service, Address: '10.42.0.7', Meta: metadata };
    const originals = [
      eureka.decodeInstance(decodeSingle({ instance: { ...springCloud, metadata } })),
      consul.decodeInstance(decodeInstances([{ ...entry, Service }])[0]!),
      readSpring({ ...curator, payload: { '@class': springClass, metadata } })!.instance,
      { endpoints: nacosEndpointsOf({ ip: '10.42.0.7', port: 8080 }, metadata) },
    ];
    expect(originals.map(({ endpoints }) => endpoints)).toEqual(originals.map(() => [endpoint]));
  });

  it.each(['http', 'grpc'])('%s keeps the TLS of an instance at a Nacos', (protocol) => {
    const properties = { protocol, secure: 'true' };
    const endpoints = nacosEndpointsOf({ ip: '10.42.0.7', port: 8080 }, properties);
    expect(atEureka({ ...plainInstance, endpoints, properties }).called).toBe(`https://${at}`);
  });

  it('is a difference only where consumers do not read it', () => {
    const copy = { ...plainInstance, endpoints: [`grpc://${at}`], properties: { kind: 'grpc' } };
    const view = { name: 'orders', target: { host: '10.42.0.7', port: 8080, protocol: 'http' } };
    expect(compareView(view, copy, 'consul', 'consul')).toEqual([]);
    expect(compareView(view, copy, 'nacos', 'consul')).toMatchObject([{ kind: 'changed' }]);
  });
});

it.each([
  ['rest://10.0.0.5:8080', {}, 'http://10.0.0.5:8080/actuator/health'],
  ['rest://[fd00::5]:8443?sslEnabled=true', {}, 'https://[fd00::5]:8443/actuator/health'],
  [
    'rest://10.0.0.5:8080',
    { 'management.port': '8081', 'management.context-path': '/ops/', 'health.path': 'a b' },
    'http://10.0.0.5:8081/ops/health',
  ],
])('a copy of %s with %j has the health URL %s at a Eureka', (endpoint, properties, url) => {
  const { instance } = atEureka({ ...plainInstance, endpoints: [endpoint], properties });
  expect(instance.healthCheckUrl).toBe(url);
});

describe('a copy of an earlier version', () => {
  // As 141988c has registered them.
  const endpoints = ['rest://10.0.0.5:8443?sslEnabled=true', 'highway://10.0.0.5:7070'];
  const original = copyOf({ ...plainInstance, endpoints });

  it('at a Eureka differs from the wanted one until it is registered again', () => {
    const identity = eurekaId.identityFor(ownKey);
    const written = eureka.encodeInstance(original, identity, undefined, 1);
    const old = { ...written, port: { number: 7070, enabled: true } };
    expect(eureka.sameInstance(eureka.decodeInstance(written), eureka.decodeInstance(old))).toBe(
      false,
    );
    const unwatched = eureka.decodeInstance({ ...written, healthCheckUrl: '' });
    expect(eureka.sameInstance(eureka.decodeInstance(written), unwatched)).toBe(false);
    const nothing = copyOf(plainInstance);
    const hidden = eureka.encodeInstance(nothing, identity, undefined, 1);
    const { 'syncer-status': _said, ...metadata } = hidden.metadata;
    const shown = eureka.decodeInstance({ ...hidden, metadata, status: 'UP' });
    expect(eureka.sameInstance(shown, eureka.decodeInstance(hidden))).toBe(false);
  });

  it('at a Consul likewise', () => {
    const {
      meta,
      status: _status,
      ...written
    } = consul.encodeInstance(original, consulId.identityFor(ownKey), undefined);
    if (!meta.fits) throw new Error('too many pairs');
    const there = {
      ...written,
      node: 'syncer-a',
      nodeAddress: '0.0.0.0',
      datacenter: 'dc1',
      zone: '',
      kind: '',
      meta: meta.pairs,
      checks: [],
      modifyIndex: 1,
    };
    const { secure: _secure, ...pairs } = meta.pairs;
    expect(consul.decodeInstance(there).properties).toEqual(original.properties);
    expect(consul.decodeInstance({ ...there, port: 7070, meta: pairs }).properties).not.toEqual(
      original.properties,
    );
  });
});
