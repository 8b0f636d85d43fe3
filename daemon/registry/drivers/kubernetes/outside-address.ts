// Determines the address of a Service for callers outside the cluster. The API does not contain it.
// So it depends on the type of the Service, or on its annotation `servicecenter-syncer/address`.

import { isIP } from 'node:net';
import type { DataCenterInfo, Instance } from '../../../model/service.ts';
import { hostPort } from '../../../support/address.ts';
import { endpointAt } from '../../codec/endpoints.ts';
import { withConsulPort } from './consul-annotations.ts';
import type {
  IngressObject,
  NodeObject,
  ServiceObject,
  ServicePort,
  SliceEndpoint,
  SliceObject,
} from './wire.ts';
import { portsProperty, hostAndPortsOf } from './ports.ts';

/**
 * `auto` uses whatever the Service has for callers outside. Pods are only called if that is
 * configured.
 */
export const addressModes = [
  'auto',
  'pod',
  'node',
  'load-balancer',
  'ingress',
  'auto-or-pod',
] as const;
type AddressMode = (typeof addressModes)[number];

export interface AddressContext {
  readonly mode: AddressMode;
  /** Which address of a node to use: the one for callers outside, or the one in its own network. */
  readonly nodeAddress: 'external' | 'internal';
  /** `undefined` if they are not known yet. The first call starts to watch them. */
  nodes(): ReadonlyMap<string, NodeObject> | undefined;
  ingresses(): ReadonlyMap<string, IngressObject> | undefined;
}

type Found = Omit<Instance, 'serviceId' | 'version'>;

/** Returns the instances of an application's Service, or none if nobody outside can call it. */
export function outsideInstances(
  service: ServiceObject,
  slices: readonly SliceObject[],
  context: AddressContext,
): readonly Found[] {
  const annotation = service.metadata.annotations.address;
  const mode = addressModes.find((one) => one === annotation);
  if (annotation !== undefined && mode === undefined)
    return atAnnotatedAddresses(annotation, service, slices);
  const wanted = mode ?? context.mode;
  switch (wanted) {
    case 'pod':
      return pods(service, slices);
    case 'node':
      return onNodes(service, slices, context);
    case 'load-balancer':
      return atBalancers(service, slices);
    case 'ingress':
      return behindIngresses(service, slices, context);
    case 'auto':
    case 'auto-or-pod': {
      const balanced = atBalancers(service, slices);
      if (balanced.length > 0) return balanced;
      const isInside = wanted === 'auto-or-pod' && service.spec.type === 'ClusterIP';
      return isInside ? pods(service, slices) : onNodes(service, slices, context);
    }
  }
}

function pods(service: ServiceObject, slices: readonly SliceObject[]): readonly Found[] {
  const found = new Map<string, Found>();
  const [family] = service.spec.ipFamilies;
  const main = slices.filter(({ addressType }) => addressType === family);
  for (const { endpoints, ports, addressType } of main.length > 0 ? main : slices) {
    if (addressType === 'FQDN') continue;
    for (const endpoint of endpoints) {
      const [host] = endpoint.addresses;
      if (host === undefined) continue;
      const id = endpoint.targetRef?.name ?? endpoint.hostname ?? host;
      const existing = found.get(id);
      const exposed = ports.flatMap(({ name, port, protocol, appProtocol }) => {
        if (port == null || (protocol ?? 'TCP') !== 'TCP') return [];
        const own = service.spec.ports.find((one) => one.name === (name ?? ''));
        return [
          { host, port, own, name: name ?? '', appProtocol: appProtocol ?? own?.appProtocol },
        ];
      });
      const made = instance(id, service, exposed, statusOf(endpoint), endpoint.zone ?? undefined);
      // A pod may be in two slices for a moment.
      found.set(id, existing?.status === 'UP' ? existing : made);
    }
  }
  return [...found.values()];
}

/**
 * Returns each node with a pod of the Service, because these nodes answer with any traffic policy.
 */
function onNodes(
  service: ServiceObject,
  slices: readonly SliceObject[],
  context: AddressContext,
): readonly Found[] {
  const ports = service.spec.ports.filter(({ nodePort }) => nodePort !== undefined && nodePort > 0);
  if (ports.length === 0) return [];
  const nodes = context.nodes();
  const statuses = new Map<string, Instance['status']>();
  for (const endpoint of slices.flatMap(({ endpoints }) => endpoints)) {
    const { nodeName } = endpoint;
    if (nodeName == null || statuses.get(nodeName) === 'UP') continue;
    statuses.set(nodeName, statusOf(endpoint));
  }
  return [...statuses].flatMap(([name, status]) => {
    const addresses = nodes?.get(`/${name}`)?.status.addresses ?? [];
    const at = (type: string): string | undefined => {
      const ofType = addresses.filter((each) => each.type === type);
      return ofMainFamily(
        service,
        ofType.map(({ address }) => address),
      )[0];
    };
    const inside = at('InternalIP');
    const host = context.nodeAddress === 'internal' ? inside : (at('ExternalIP') ?? inside);
    if (host === undefined) return [];
    const exposed = ports.map((own) => ({ ...own, host, port: own.nodePort ?? 0, own }));
    return [instance(name, service, exposed, status, undefined)];
  });
}

function atBalancers(service: ServiceObject, slices: readonly SliceObject[]): readonly Found[] {
  const { externalIPs, ports } = service.spec;
  const given = service.status.loadBalancer.ingress.flatMap(
    ({ ip, hostname }) => ip ?? hostname ?? [],
  );
  return ofMainFamily(service, [...new Set([...given, ...externalIPs])]).map((host) => {
    const exposed = ports.map((own) => ({ ...own, host, own }));
    const found = instance(host, service, exposed, commonStatus(slices), undefined);
    return { ...found, properties: { ...found.properties, ...service.consul?.balancerProperties } };
  });
}

/**
 * Returns the hosts without the addresses of the second family of a Service. These lead to the same
 * place, but other sites may have no route to them.
 */
function ofMainFamily({ spec }: ServiceObject, hosts: readonly string[]): readonly string[] {
  const [family] = spec.ipFamilies;
  const main = hosts.filter((host) => isIP(host) === 0 || `IPv${isIP(host)}` === family);
  return main.length > 0 ? main : hosts;
}

function behindIngresses(
  service: ServiceObject,
  slices: readonly SliceObject[],
  context: AddressContext,
): readonly Found[] {
  const { namespace, name } = service.metadata;
  const hosts = new Map<string, boolean>();
  for (const { metadata, spec } of context.ingresses()?.values() ?? []) {
    if (metadata.namespace !== namespace) continue;
    const secured = new Set(spec.tls.flatMap((one) => one.hosts));
    for (const { host, http } of spec.rules) {
      // With any other path, callers would have to add it to their requests, but they use the paths
      // of the Service itself.
      const leads = http?.paths.some((path) => path.backend === name && path.path === '/');
      if (host !== '' && !host.startsWith('*') && leads === true)
        hosts.set(host, secured.has(host));
    }
  }
  return [...hosts].map(([host, secure]) => ({
    ...instance(host, service, [], commonStatus(slices), undefined),
    endpoints: [endpointAt({ host, port: secure ? 443 : 80, secure })],
  }));
}

/**
 * Returns the addresses in the annotation, for example `https://orders.example.com,
 * 203.0.113.7:8080`.
 */
function atAnnotatedAddresses(
  annotation: string,
  service: ServiceObject,
  slices: readonly SliceObject[],
): readonly Found[] {
  const hosts = new Set<string>();
  return annotation.split(/[\s,]+/).flatMap((place) => {
    const address = /^\w[\w+.-]*:\/\//.test(place) ? place : `http://${place}`;
    if (place === '' || !URL.canParse(address)) return [];
    const { protocol, hostname, port } = new URL(address);
    const secure = protocol === 'https:';
    const isHttp = secure || protocol === 'http:';
    const number = Number(port) || (secure ? 443 : 80);
    const host = hostname.replaceAll(/^\[|\]$/g, '');
    const id = hosts.has(host) ? `${host}:${number}` : host;
    hosts.add(host);
    return [
      {
        ...instance(id, service, [], commonStatus(slices), undefined),
        hostName: host,
        endpoints: [isHttp ? endpointAt({ host, port: number, secure }) : address],
      },
    ];
  });
}

interface ExposedPort {
  readonly host: string;
  readonly port: number;
  readonly name: string;
  readonly appProtocol?: string | undefined;
  /** The port of the Service that leads there. */
  readonly own: ServicePort | undefined;
}

function instance(
  instanceId: string,
  service: ServiceObject,
  ports: readonly ExposedPort[],
  status: Instance['status'],
  zone: string | undefined,
): Found {
  const { metadata, spec, consul } = service;
  const { port: first, secured } = { ...metadata.labels, ...metadata.annotations };
  const order = (each: ExposedPort): number => {
    const at = spec.ports.findIndex(({ name }) => name === each.name);
    return each.name === first ? -1 : at;
  };
  const sorted = withConsulPort(
    service,
    ports
      .filter(({ own }) => (own?.protocol ?? 'TCP') === 'TCP')
      .sort((left, right) => order(left) - order(right)),
  );
  const endpoints = sorted.map((each) => endpointOf(each, secured === 'true'));
  // A copy in another cluster then has the port numbers that callers know.
  const numbers = hostAndPortsOf(endpoints).ports.flatMap(({ name, port }) => {
    const own = sorted.find((each) => each.port === port)?.own?.port;
    return own === undefined ? [] : [`${name}=${own}`];
  });
  return {
    instanceId,
    endpoints,
    hostName: instanceId,
    status,
    properties: {
      ...consul?.properties,
      ...(numbers.length > 0 && { [portsProperty]: numbers.join(' ') }),
    },
    healthCheck: undefined,
    dataCenterInfo: zone === undefined ? undefined : dataCenterAt(zone),
  };
}

/** A ServiceCenter requires all three fields. */
function dataCenterAt(zone: string): DataCenterInfo {
  return { name: zone, region: zone, availableZone: zone };
}

/** Protocols other than HTTP, as the names of ports contain them. */
const others = new Set([
  'grpc',
  'dubbo',
  'tri',
  'highway',
  'tcp',
  'mysql',
  'redis',
  'mongo',
  'amqp',
]);

/**
 * Returns the endpoint of a port. The protocol is in `appProtocol`, or else it is the first word of
 * the port's name. Most ports do not specify it, and use HTTP.
 */
function endpointOf({ host, port, name, appProtocol, own }: ExposedPort, secured: boolean): string {
  const word = (appProtocol ?? name.split('-')[0] ?? '')
    .replace(/^kubernetes\.io\//, '')
    .toLowerCase();
  if (others.has(word)) return `${word}://${hostPort(host, port)}`;
  const secure = secured || word === 'https' || own?.port === 443 || own?.port === 8_443;
  return endpointAt({ host, port, secure });
}

function statusOf({ conditions }: SliceEndpoint): Instance['status'] {
  return conditions.ready === false || conditions.terminating === true ? 'DOWN' : 'UP';
}

/** Returns the status of an address that represents all pods together. */
function commonStatus(slices: readonly SliceObject[]): Instance['status'] {
  const all = slices.flatMap(({ endpoints }) => endpoints);
  return all.some((endpoint) => statusOf(endpoint) === 'UP') ? 'UP' : 'DOWN';
}
