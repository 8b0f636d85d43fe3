import { expect, it } from 'vitest';
import { nodeShape, serviceShape, sliceShape, type ServiceObject } from './wire.ts';
import { outsideInstances } from './exporting/outside-address.ts';
import { deriveOffer, portsProperty, type Copy } from './shape/ports.ts';
import { slicePortsOf } from './shape/service-shape.ts';

it('calls pods with two addresses at the one that their Service prefers, whichever slice changed last', () => {
  const slice = (addressType: string, address: string, ready = true) =>
    sliceShape.parse({
      metadata: { name: addressType },
      addressType,
      ports: [{ name: 'http', port: 80 }],
      endpoints: [{ addresses: [address], conditions: { ready }, targetRef: { name: 'web-1' } }],
    });
  const slices = [slice('IPv6', 'fd00::1'), slice('IPv4', '10.1.0.1', false)];
  const context = { mode: 'pod', nodeAddress: 'external', nodes: () => undefined } as const;
  const called = (ipFamilies: readonly string[]) =>
    outsideInstances(
      serviceShape.parse({ metadata: { name: 'web' }, spec: { ipFamilies, ports: [] } }),
      slices,
      { ...context, ingresses: () => undefined },
    ).map(({ endpoints }) => endpoints);
  expect(called(['IPv4', 'IPv6'])).toEqual([['rest://10.1.0.1:80']]);
  expect(called(['IPv6', 'IPv4'])).toEqual([['rest://[fd00::1]:80']]);
});

it('offers only one of the two addresses that a load balancer or a node has for both families', () => {
  const found = (ipFamilies: readonly string[], status: object) => {
    const ports = [{ port: 80, nodePort: 30_080 }];
    const service = serviceShape.parse({
      metadata: { name: 'web' },
      spec: { ipFamilies, ports },
      status,
    });
    const slice = sliceShape.parse({
      metadata: { name: 'web-1' },
      addressType: 'IPv4',
      ports: [],
      endpoints: [{ addresses: ['10.1.0.1'], nodeName: 'one' }],
    });
    const addresses = ['192.0.2.1', '2001:db8::1'].map((address) => ({
      type: 'InternalIP',
      address,
    }));
    const node = nodeShape.parse({ metadata: { name: 'one' }, status: { addresses } });
    return outsideInstances(service, [slice], {
      mode: 'auto',
      nodeAddress: 'external',
      nodes: () => new Map([['/one', node]]),
      ingresses: () => undefined,
    }).flatMap(({ endpoints }) => endpoints);
  };
  const ingress = [{ ip: '203.0.113.9' }, { ip: '2001:db8::9' }];
  const balanced = { loadBalancer: { ingress } };
  expect(found(['IPv4', 'IPv6'], balanced)).toEqual(['rest://203.0.113.9:80']);
  expect(found(['IPv6', 'IPv4'], balanced)).toEqual(['rest://[2001:db8::9]:80']);
  expect(found(['IPv4'], {})).toEqual(['rest://192.0.2.1:30080']);
  expect(found(['IPv6'], {})).toEqual(['rest://[2001:db8::1]:30080']);
});

it('offers both default ports, whatever the order of the endpoints', () => {
  const [secure, plain] = ['rest://10.0.0.5:8443?sslEnabled=true', 'rest://10.0.0.5:8080'];
  const [http, https] = [
    { name: 'http', port: 80 },
    { name: 'https', port: 443 },
  ];
  const portsOf = (...endpoints: string[]) =>
    deriveOffer({ endpoints, properties: {} }).ports.map(({ name, port }) => ({ name, port }));
  expect(portsOf(plain, secure)).toEqual([http, https]);
  expect(portsOf(secure, plain)).toEqual([https, http]);
  // The API server rejects a name with a hyphen at its end.
  expect(portsOf('redis-cache-v2://10.0.0.5:1')).toEqual([{ name: 'redis-cache', port: 1 }]);
  expect(portsOf(plain, 'rest://10.0.0.5:8081')).toEqual([http, { name: 'http-2', port: 8081 }]);
});

it('calls each port of an application at the same port of its copy from another cluster', () => {
  const ports = (...all: object[]) =>
    serviceShape.parse({ metadata: { name: 'web' }, spec: { ports: all } });
  const portsFor = (service: ServiceObject, copy: Copy) =>
    slicePortsOf(service, copy).map(({ name, port }) => ({ name, port }));
  const admin = { name: 'admin', port: 8081 };
  const http = { name: 'http', port: 80 };
  // Both speak HTTP, so the copy calls them `http` and `http-2`.
  const copy = {
    endpoints: ['rest://10.9.0.1:30081', 'rest://10.9.0.1:30080'],
    properties: { [portsProperty]: 'http=8081 http-2=80' },
  };
  expect(portsFor(ports(admin, http), copy)).toEqual([
    { name: 'admin', port: 30_081 },
    { name: 'http', port: 30_080 },
  ]);
  expect(portsFor(ports(http), copy)).toEqual([{ name: 'http', port: 30_080 }]);
  expect(portsFor(ports({ port: 9000 }), copy)).toEqual([{ name: '', port: 30_081 }]);
  const foreign = { endpoints: ['rest://10.9.0.1:9090'], properties: {} };
  expect(portsFor(ports({ name: 'web', port: 80 }, admin), foreign)).toEqual([
    { name: 'web', port: 9090 },
  ]);
});

it('offers each of the given addresses, even if some differ only in their port', () => {
  const address = 'gate.example.com:8081, gate.example.com:8082 https://gate.example.com';
  const metadata = { name: 'web', annotations: { 'servicecenter-syncer/address': address } };
  const service = serviceShape.parse({ metadata, spec: { ports: [] } });
  const context = { mode: 'auto', nodeAddress: 'external', nodes: () => undefined } as const;
  const found = outsideInstances(service, [], { ...context, ingresses: () => undefined });
  expect(found.map(({ instanceId }) => instanceId)).toEqual([
    'gate.example.com',
    'gate.example.com:8082',
    'gate.example.com:443',
  ]);
});
