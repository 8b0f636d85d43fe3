// From the Service of an application to what other registries and other clusters make of it.

import { describe, expect, it } from 'vitest';
import { stampKeys } from '../../../model/stamp.ts';
import { dialOf } from '../../codec/endpoints.ts';
import { outsideInstances } from './exporting/outside-address.ts';
import { hostAndPortsOf, deriveOffer, portsProperty, type Copy } from './shape/ports.ts';
import { serviceProperty } from './shape/service-property.ts';
import {
  needsReplacing,
  chooseShape,
  slicePortsOf,
  type ShapeContext,
} from './shape/service-shape.ts';
import { ingressShape, manager, nodeShape, owner, serviceShape, sliceShape } from './wire.ts';

interface Port {
  readonly name?: string;
  readonly port: number;
  readonly protocol?: string;
  readonly appProtocol?: string;
}
interface More {
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly spec?: object;
}

/** A port leads to its number plus 1 at a pod, and plus 20,000 at a node. Each has its own host at the Ingress. */
function exported(ports: readonly Port[], { labels, annotations = {}, spec }: More = {}) {
  const prefixed = Object.entries(annotations).map(([key, value]) => [
    `servicecenter-syncer/${key}`,
    value,
  ]);
  const service = serviceShape.parse({
    metadata: { name: 'web', labels, annotations: Object.fromEntries(prefixed) as object },
    spec: {
      ipFamilies: ['IPv4'],
      externalIPs: ['203.0.113.9'],
      ports: ports.map((each) => ({ ...each, nodePort: each.port + 20_000 })),
      ...spec,
    },
  });
  const slice = sliceShape.parse({
    metadata: { name: 'web-1' },
    addressType: 'IPv4',
    ports: ports.map((each) => ({ ...each, port: each.port + 1 })).reverse(),
    endpoints: [{ addresses: ['10.1.0.1'], nodeName: 'one', hostname: 'web-0' }],
  });
  const status = { addresses: [{ type: 'InternalIP', address: '192.0.2.1' }] };
  const rules = ports.map(({ name, port }) => ({
    host: `${name}.example.com`,
    http: { paths: [{ backend: { service: { name: 'web', port: { number: port } } } }] },
  }));
  const ingress = ingressShape.parse({ metadata: { name: 'web' }, spec: { rules } });
  return outsideInstances(service, [slice], {
    mode: 'auto',
    nodeAddress: 'external',
    nodes: () => new Map([['/one', nodeShape.parse({ metadata: { name: 'one' }, status })]]),
    ingresses: () => new Map([['/web', ingress]]),
  });
}

const named = (...names: string[]): Port[] =>
  names.map((name, index) => ({ name, port: 7001 + 10 * index }));
const shapeFor = (copies: readonly Copy[], context: Partial<ShapeContext> = {}) =>
  chooseShape(copies, { headless: false, families: ['IPv4'], ...context });
const ours = (spec: object, labels: object = {}) =>
  serviceShape.parse({ metadata: { name: 'web', labels: { ...labels, [manager]: owner } }, spec });
const portsIn = (copies: readonly Copy[], context?: Partial<ShapeContext>) =>
  shapeFor(copies, context).spec.ports.map(({ name, port }) => `${name}:${port}`);
const foreign = (...endpoints: string[]): Copy => ({ endpoints, properties: {} });

describe('the port that consumers get', () => {
  it.for([
    [['metrics', 'http'], {}, 7011],
    [['http', 'https'], {}, 7011],
    [['web', 'http'], {}, 7011],
    [['http-metrics', 'web'], {}, 7011],
    [['metrics', 'grpc'], {}, 7011],
    [['grpc', 'web'], {}, 7011],
    [['web', 'api'], {}, 7001],
    [['api', 'web'], { labels: { 'primary-port-name': 'web' } }, 7011],
    [['https', 'http'], { labels: { 'primary-port-name': 'http' } }, 7011],
    [['http', 'web'], { labels: { 'primary-port-name': 'gone' } }, 7001],
    [['http', 'web'], { annotations: { port: '7011' } }, 7011],
    [['a', 'b'], { labels: { 'primary-port-name': 'a' }, annotations: { port: 'b' } }, 7011],
  ] as const)('of %j with %j is %i', ([names, more, port]) => {
    const [{ endpoints } = foreign()] = exported(named(...names), more);
    expect(dialOf(endpoints)?.port).toBe(port);
    expect(endpoints[0]).toContain(`:${port}`);
  });

  const schemes = { http: 'rest', https: 'rest', grpc: 'grpc', dubbo: 'dubbo', tcp: 'tcp' };
  it.for(Object.entries(schemes))('is the annotated %s port at every address', ([kind, scheme]) => {
    const ports = named('https', 'http', `${kind}-api`);
    const first = (address: string) =>
      exported(ports, { annotations: { port: `${kind}-api`, address } }).map(({ endpoints }) => ({
        scheme: endpoints[0]?.split(':')[0],
        ...dialOf(endpoints),
      }));
    const at = (host: string, port: number) => [{ scheme, host, port, secure: kind === 'https' }];
    expect(first('pod')).toEqual(at('10.1.0.1', 7022));
    expect(first('node')).toEqual(at('192.0.2.1', 27_021));
    expect(first('load-balancer')).toEqual(at('203.0.113.9', 7021));
    expect(first('gate.example.com:80')).toEqual(at('gate.example.com', 80));
    const usual = { http: 80, https: 443 }[kind] ?? 7021;
    expect(first('gate.example.com')).toEqual(at('gate.example.com', usual));
    const host = `${kind}-api.example.com`;
    const gate = { scheme: kind === 'grpc' ? 'grpc' : 'rest', host, port: 80, secure: false };
    expect(first('ingress')).toEqual(kind === 'dubbo' ? [] : [gate]);
  });

  it('is the only one that ServiceComb calls, apart from its twin without TLS', () => {
    expect(exported(named('metrics', 'http', 'https'))[0]?.endpoints).toEqual([
      'rest://203.0.113.9:7021?sslEnabled=true',
      'http://203.0.113.9:7001',
      'rest://203.0.113.9:7011',
    ]);
  });

  it('leaves ServiceComb an HTTP port if it has another protocol', () => {
    const annotations = { port: 'highway' };
    expect(exported(named('metrics', 'http', 'highway'), { annotations })[0]?.endpoints).toEqual([
      'highway://203.0.113.9:7021?primary=true',
      'http://203.0.113.9:7001',
      'rest://203.0.113.9:7011',
    ]);
  });

  it('has the protocol of an annotated URL, and the port of the Service if that has none', () => {
    const at = (address: string) =>
      exported(named('http', 'grpc'), { annotations: { address } })[0]?.endpoints;
    expect(at('grpc://gate.example.com')).toEqual(['grpc://gate.example.com:7011']);
    expect(at('gate.example.com:7011')).toEqual(['grpc://gate.example.com:7011']);
    expect(at('dubbo://[fd00::1]:20880/a.Api?x=1')).toEqual(['dubbo://[fd00::1]:20880/a.Api?x=1']);
    expect(at('gate.example.com:99999')).toBeUndefined();
  });
});

describe('our Service', () => {
  it.for(['pod', 'node', 'load-balancer'])('has the ports of the one at the %s', (address) => {
    const ports = [
      { name: 'metrics', port: 9090, protocol: 'TCP' },
      { name: 'dns', port: 53, protocol: 'UDP' },
      { name: 'dns-tcp', port: 53, protocol: 'TCP', appProtocol: 'example.com/dns' },
      { name: 'web', port: 8443, protocol: 'TCP', appProtocol: 'kubernetes.io/h2c' },
    ];
    const [copy = foreign()] = exported(ports, { annotations: { address } });
    const { spec, labels } = shapeFor([copy]);
    expect(spec.ports.toSorted((a, b) => a.name.localeCompare(b.name))).toMatchObject(
      ports.toSorted((a, b) => a.name.localeCompare(b.name)),
    );
    expect(labels).toEqual({ 'primary-port-name': 'web', secured: 'true' });
    const offset = { pod: 1, node: 20_000 }[address] ?? 0;
    expect(new Set(slicePortsOf(ours(spec), copy))).toEqual(
      new Set(ports.map(({ name, port, protocol }) => ({ name, port: port + offset, protocol }))),
    );
  });

  it('is headless only if the pods of a headless Service are exported', () => {
    const spec = { clusterIP: 'None' };
    const pods = exported([], { spec, annotations: { address: 'pod' } });
    expect(shapeFor(pods).spec).toMatchObject({ clusterIP: 'None', ports: [] });
    expect(pods.map(deriveOffer)).toMatchObject([
      { hosts: ['10.1.0.1'], declaration: { hostname: 'web-0' } },
    ]);
    expect(shapeFor(exported(named('http'), { spec })).spec.clusterIP).toBeUndefined();
    expect(needsReplacing(ours({ clusterIP: '10.96.0.5' }), shapeFor(pods))).toBe(true);
  });

  it('gives up its cluster IP only if the one Service that it follows becomes headless', () => {
    const from = (site: string, text: string): Copy => ({
      endpoints: ['rest://10.0.0.5:80'],
      properties: { [stampKeys.originCluster]: site, [serviceProperty]: text },
    });
    const [usual, headless] = [from('south', ':80:0'), from('south', ':80:0 headless')];
    const other = from('west', ':80:0 headless');
    const withIp = (labels?: object) => ours({ clusterIP: '10.96.0.5' }, labels);
    const isReplaced = (before: readonly Copy[], after: readonly Copy[]): boolean => {
      const current = withIp(shapeFor(before, { current: withIp() }).labels);
      return needsReplacing(current, shapeFor(after, { current }));
    };
    expect(isReplaced([usual], [headless])).toBe(true);
    expect(isReplaced([usual, headless], [headless])).toBe(true);
    expect(isReplaced([usual, other], [other])).toBe(false);
    expect(isReplaced([usual], [other])).toBe(false);
    // As after an upgrade.
    expect(isReplaced([foreign('rest://10.0.0.5:80')], [headless])).toBe(false);
    expect(isReplaced([headless], [headless])).toBe(false);
    expect(shapeFor([usual], { current: withIp(), headless: true }).spec.clusterIP).toBeUndefined();
  });

  it('leads to a copy while the port that an older syncer has named gets its own name', () => {
    const current = ours({ ports: [{ name: 'http', port: 8080 }] });
    const [copy = foreign()] = exported([{ name: 'web', port: 8080 }]);
    const next = ours(shapeFor([copy], { current }).spec);
    expect(slicePortsOf(current, copy).map(({ name }) => name)).toEqual(['http', 'web']);
    expect(slicePortsOf(next, copy).map(({ name }) => name)).toEqual(['web']);
    expect(portsIn(exported([{ port: 8080 }]), { current })).toEqual(['http:8080']);
    expect(portsIn(exported([{ port: 8080 }]))).toEqual([':8080']);
  });

  it('has every number that the callers of some site know, whatever the order of the copies', () => {
    const copies = [
      ...exported([{ name: 'http', port: 8080 }]),
      foreign('rest://10.0.0.5:9090', 'grpc://10.0.0.5:50051'),
    ];
    expect(portsIn(copies)).toEqual(['http:8080', 'http-80:80', 'grpc:50051']);
    expect(portsIn(copies.toReversed())).toEqual(portsIn(copies));
    const service = ours(shapeFor(copies).spec);
    expect(copies.map((copy) => slicePortsOf(service, copy).map(({ name }) => name))).toEqual([
      ['http', 'http-80'],
      ['http', 'http-80', 'grpc'],
    ]);
    const later = [foreign('grpc://10.0.0.6:40000')];
    expect(portsIn(later, { current: service })).toEqual(['grpc:50051']);
  });

  it('has the port of the origin and the usual one for an annotated address', () => {
    const annotations = { address: 'gate.example.com:81' };
    expect(portsIn(exported([{ port: 8080 }], { annotations }))).toEqual([
      'port-8080:8080',
      'http:80',
    ]);
  });

  it('has only the families of its copies, and keeps its first while that is needed', () => {
    const [four, six] = [foreign('rest://10.0.0.5:80'), foreign('rest://[fd00::5]:80')];
    const families = ['IPv4', 'IPv6'];
    const current = ours({ ipFamilies: ['IPv6'] });
    expect(shapeFor([six], { families }).spec.ipFamilies).toEqual(['IPv6']);
    expect(shapeFor([four, six], { families, current }).spec.ipFamilies).toEqual(['IPv6', 'IPv4']);
    expect(needsReplacing(current, shapeFor([four], { families, current }))).toBe(true);
    expect(shapeFor([six]).spec.ipFamilies).toBeUndefined();
  });

  it('ignores what Kubernetes would reject in a description', () => {
    const properties = { [serviceProperty]: 'Web:80:0 a:70000:0 b:81:7 c:82:0:no! hostname=A_b' };
    const copy = { endpoints: ['rest://10.0.0.5:8080'], properties };
    expect(portsIn([copy])).toEqual(['http:80']);
    expect(deriveOffer(copy).declaration?.hostname).toBeUndefined();
  });
});

describe('older syncers', () => {
  it('derive the same ports as before', () => {
    const [copy = foreign()] = exported(named('http', 'admin', 'grpc'), {
      annotations: { address: 'node' },
    });
    expect(copy.properties[portsProperty]).toBe('http=7001 http-2=7011 grpc=7021');
    expect(hostAndPortsOf(copy.endpoints).ports.map(({ name }) => name)).toEqual([
      'http',
      'http-2',
      'grpc',
    ]);
  });

  it('export ports that keep their numbers', () => {
    const endpoints = ['rest://10.9.0.1:30081', 'rest://10.9.0.1:30080'];
    const properties = { [portsProperty]: 'http=8081 http-2=80' };
    expect(portsIn([{ endpoints, properties }])).toEqual(['http:8081', 'http-2:80']);
  });
});
