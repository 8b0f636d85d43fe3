// Determines the address of a Service for callers outside the cluster. The API does not contain it.
// So it depends on the type of the Service, or on its annotation `servicecenter-syncer/address`.

import { because, type Reason } from '../../../../model/reason.ts';
import type { Instance } from '../../../../model/service.ts';
import {
  commonStatus,
  instanceAt,
  statusOf,
  type ExposedPort,
  type Found,
} from './exported-instance.ts';
import { atAnnotatedAddresses, behindIngresses } from './gates.ts';
import { familyOfAddress } from '../shape/service-shape.ts';
import type { IngressObject, NodeObject, ServiceObject, SliceObject } from '../wire.ts';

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

/** Returns the addresses in the annotation of a Service, unless it has none, or names a mode. */
export function annotatedAddresses({ metadata }: ServiceObject): string | undefined {
  const { address } = metadata.annotations;
  return addressModes.some((mode) => mode === address) ? undefined : address;
}

/** Returns the instances of an application's Service, or none if nobody outside can call it. */
export function outsideInstances(
  service: ServiceObject,
  slices: readonly SliceObject[],
  context: AddressContext,
): readonly Found[] {
  const annotation = annotatedAddresses(service);
  if (annotation !== undefined) {
    const status = service.spec.type === 'ExternalName' ? 'UP' : commonStatus(slices);
    return atAnnotatedAddresses(service, annotation, status);
  }
  const mode = modeOf(service, context);
  switch (mode) {
    case 'pod':
      return pods(service, slices);
    case 'node':
      return onNodes(service, slices, context);
    case 'load-balancer':
      return atBalancers(service, slices);
    case 'ingress':
      return behindIngresses(service, context.ingresses()?.values() ?? [], commonStatus(slices));
    case 'auto':
    case 'auto-or-pod': {
      const balanced = atBalancers(service, slices);
      if (balanced.length > 0) return balanced;
      const isInside = mode === 'auto-or-pod' && service.spec.type === 'ClusterIP';
      return isInside ? pods(service, slices) : onNodes(service, slices, context);
    }
  }
}

/** Returns why `outsideInstances` has found none for a Service that has endpoints. */
export function whyNoAddress(service: ServiceObject, context: AddressContext): Reason {
  const address = annotatedAddresses(service);
  if (address !== undefined) return because('kubernetes-bad-address', { address });
  const mode = modeOf(service, context);
  const { type, ports } = service.spec;
  if (mode === 'ingress') return because('kubernetes-no-ingress');
  if (mode === 'pod' || (mode === 'auto-or-pod' && type === 'ClusterIP')) {
    return because('kubernetes-no-pod-address');
  }
  const hasNodePort = ports.some(({ nodePort = 0 }) => nodePort > 0);
  if (hasNodePort && mode !== 'load-balancer') return because('kubernetes-no-node-address');
  const isPending = mode === 'load-balancer' || type === 'LoadBalancer';
  return because(isPending ? 'kubernetes-no-balancer' : 'kubernetes-inside-only');
}

function modeOf({ metadata }: ServiceObject, context: AddressContext): AddressMode {
  return addressModes.find((mode) => mode === metadata.annotations.address) ?? context.mode;
}

function pods(service: ServiceObject, slices: readonly SliceObject[]): readonly Found[] {
  const [family] = service.spec.ipFamilies;
  const main = slices.filter(({ addressType }) => addressType === family);
  const secondHosts = new Map<string, string | undefined>();
  for (const { endpoints, addressType } of main.length > 0 ? slices : []) {
    if (addressType === family || addressType === 'FQDN') continue;
    for (const { targetRef, addresses } of endpoints) {
      if (targetRef?.name !== undefined) secondHosts.set(targetRef.name, addresses[0]);
    }
  }
  const found = new Map<string, Found>();
  for (const slice of main.length > 0 ? main : slices) {
    if (slice.addressType === 'FQDN') continue;
    const exposed = podPorts(service, slice);
    for (const pod of slice.endpoints) {
      const [host] = pod.addresses;
      if (host === undefined) continue;
      const id = pod.targetRef?.name ?? pod.hostname ?? host;
      // A pod may be in two slices for a moment.
      if (found.get(id)?.status === 'UP') continue;
      const address = { id, host, secondHost: secondHosts.get(id), status: statusOf(pod), pod };
      found.set(id, instanceAt(service, address, exposed));
    }
  }
  return [...found.values()];
}

/** Returns the ports of a slice, in the order of its Service. */
function podPorts({ spec }: ServiceObject, slice: SliceObject): readonly ExposedPort[] {
  const listed = slice.ports.flatMap(({ name, port, protocol, appProtocol }) =>
    port == null
      ? []
      : [
          {
            name: name ?? '',
            port,
            protocol: protocol ?? 'TCP',
            appProtocol: appProtocol ?? undefined,
          },
        ],
  );
  const known = spec.ports.flatMap((own) => {
    // After a port is renamed, its slices have the old name for a moment.
    const found =
      listed.find(({ name }) => name === own.name) ??
      listed.find(({ port, protocol }) => port === own.targetPort && protocol === own.protocol);
    return found === undefined ? [] : [{ name: own.name, port: found.port, own }];
  });
  if (known.length > 0) return known;
  return listed.map((own) => ({ name: own.name, port: own.port, own }));
}

/** Returns each node with a pod of the Service, because these nodes answer with any traffic policy. */
function onNodes(
  service: ServiceObject,
  slices: readonly SliceObject[],
  context: AddressContext,
): readonly Found[] {
  const exposed = service.spec.ports.flatMap((own) =>
    own.nodePort === undefined || own.nodePort === 0 ? [] : [{ ...own, port: own.nodePort, own }],
  );
  if (exposed.length === 0) return [];
  const nodes = context.nodes();
  const statuses = new Map<string, Instance['status']>();
  for (const endpoint of slices.flatMap(({ endpoints }) => endpoints)) {
    const { nodeName } = endpoint;
    if (nodeName == null || statuses.get(nodeName) === 'UP') continue;
    statuses.set(nodeName, statusOf(endpoint));
  }
  return [...statuses].flatMap(([id, status]) => {
    const addresses = nodes?.get(`/${id}`)?.status.addresses ?? [];
    const ofType = (type: string): readonly string[] =>
      addresses.filter((each) => each.type === type).map(({ address }) => address);
    const outside = context.nodeAddress === 'internal' ? [] : ofType('ExternalIP');
    const { main, second } = byFamily(service, outside.length > 0 ? outside : ofType('InternalIP'));
    const [host] = main;
    if (host === undefined) return [];
    return [instanceAt(service, { id, host, secondHost: second[0], status }, exposed)];
  });
}

function atBalancers(service: ServiceObject, slices: readonly SliceObject[]): readonly Found[] {
  const { externalIPs, ports } = service.spec;
  const given = service.status.loadBalancer.ingress.flatMap(
    ({ ip, hostname }) => ip ?? hostname ?? [],
  );
  const exposed = ports.map((own) => ({ ...own, own }));
  const { main, second } = byFamily(service, [...new Set([...given, ...externalIPs])]);
  return main.map((host, index) => {
    const secondHost = second[index % second.length];
    const address = { id: host, host, secondHost, status: commonStatus(slices) };
    const found = instanceAt(service, address, exposed);
    return { ...found, properties: { ...found.properties, ...service.consul?.balancerProperties } };
  });
}

/**
 * Separates the addresses of the second family of a Service from the other hosts. They lead to the same place, but other
 * sites may have no route to them, so they are not instances of their own.
 */
function byFamily(
  { spec }: ServiceObject,
  hosts: readonly string[],
): { readonly main: readonly string[]; readonly second: readonly string[] } {
  const [first, other] = spec.ipFamilies;
  const main = hosts.filter((host) => (familyOfAddress(host) ?? first) === first);
  if (main.length === 0) return { main: hosts, second: [] };
  const second = other === undefined ? [] : hosts.filter((host) => familyOfAddress(host) === other);
  return { main, second };
}
