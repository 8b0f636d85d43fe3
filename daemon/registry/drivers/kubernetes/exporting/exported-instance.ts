// Builds the instance that other sites get for one address of an application's Service.

import type { DataCenterInfo, Instance, StringMap } from '../../../../model/service.ts';
import { bracketed } from '../../../../support/address.ts';
import { portlessScheme, withFirstAsPrimary } from '../../../codec/endpoints.ts';
import { uncopiedProperty } from '../../../codec/uncopied-fields.ts';
import { withConsulPort } from './consul-annotations.ts';
import {
  chosenPort,
  endpointOf,
  isForMonitoring,
  portsByUse,
  protocolOf,
  restPorts,
  type Protocol,
} from './port-order.ts';
import { defaultPorts, hostAndPortsOf, portsProperty } from '../shape/ports.ts';
import {
  serviceProperty,
  writeDeclaration,
  type Declaration,
  type DeclaredPort,
} from '../shape/service-property.ts';
import {
  isForConsumers,
  type ServiceObject,
  type ServicePort,
  type SliceEndpoint,
  type SliceObject,
} from '../wire.ts';

export type Found = Omit<Instance, 'serviceId' | 'version'>;

/** A port at the address. */
export interface ExposedPort {
  readonly name: string;
  readonly port: number;
  /** The port of the Service that leads there. If there is none, it describes the port of a slice. */
  readonly own: ServicePort;
}

export interface Address {
  readonly id: string;
  readonly host: string;
  /** The address of the other family that leads to the same place. */
  readonly secondHost?: string | undefined;
  readonly status: Instance['status'];
  readonly pod?: SliceEndpoint | undefined;
}

/** Returns the instance for a pod, a node or a load balancer. */
export function instanceAt(
  service: ServiceObject,
  address: Address,
  exposed: readonly ExposedPort[],
): Found {
  const { host, secondHost, pod } = address;
  const known = service.spec.ports;
  const order = portsByUse(
    service,
    exposed.map(({ own }) => own),
  );
  const sorted = withConsulPort(
    service,
    order.flatMap((own) => exposed.find((each) => each.own === own) ?? []),
  );
  const rest = restPorts(
    service,
    sorted.map(({ own }) => own),
  );
  const each = sorted.map(({ port, own }) =>
    endpointOf(protocolOf(service, own), host, port, rest.includes(own)),
  );
  const endpoints = [...new Set(each)];
  const ports = sorted.flatMap(({ own }, index) =>
    known.includes(own) ? [declare(own, endpoints.indexOf(each[index] ?? ''))] : [],
  );
  const numbers = hostAndPortsOf(endpoints).ports.flatMap(({ name, port, protocol }) => {
    const own = sorted.find((one) => one.port === port && one.own.protocol === protocol)?.own;
    return own !== undefined && known.includes(own) ? [`${name}=${own.port}`] : [];
  });
  // At a node or a load balancer, pods must call the ports of the Service, which only a cluster IP can translate.
  const isHeadless = pod !== undefined && service.spec.clusterIP === 'None';
  const isPortless = isHeadless && exposed.length === 0;
  const found = instanceWith(
    service,
    address,
    isPortless ? [portlessScheme + bracketed(host)] : withFirstAsPrimary(endpoints),
    {
      ports,
      isHeadless,
      hostname: isHeadless ? (pod.hostname ?? undefined) : undefined,
      addresses: secondHost === undefined ? undefined : [host, secondHost],
    },
  );
  if (numbers.length === 0) return found;
  const { [serviceProperty]: declared, ...others } = found.properties;
  // One port with the name of its protocol needs no declaration.
  const isImplied = numbers.length === 1 && declared === `${numbers.join().replace('=', ':')}:0`;
  const properties = isImplied ? others : found.properties;
  return { ...found, properties: { ...properties, [portsProperty]: numbers.join(' ') } };
}

/** An Ingress or an annotated address, which leads to a single port. */
export interface Gate extends Address {
  readonly endpoint: string;
  readonly port: number;
  readonly protocol: Protocol;
  /** The port of the Service that it leads to, if that is known. */
  readonly own: ServicePort | undefined;
  readonly isIngress?: boolean;
}

/** Returns an instance for each gate of a Service. */
export function instancesAtGates(service: ServiceObject, gates: readonly Gate[]): readonly Found[] {
  // Callers of a plain port cannot talk to a gate that demands TLS, nor the other way round.
  const servedBy = ({ own, protocol }: Gate): ServicePort | undefined =>
    own !== undefined && protocolOf(service, own).secure === protocol.secure ? own : undefined;
  const chosen = chosenPort(service);
  const called = chosen ? [chosen] : service.spec.ports.filter((own) => !isForMonitoring(own));
  const missing = called.filter((own) => gates.every((gate) => servedBy(gate) !== own));
  return gates.map((gate) => {
    const own = servedBy(gate);
    const { scheme, secure } = gate.protocol;
    const kind = scheme === 'http' && secure ? 'https' : scheme;
    // Pods also call a gate at the usual port of its protocol, as they call an instance of any other registry.
    const usual = defaultPorts.get(kind) ?? gate.port;
    const name = own?.name === kind ? `${kind}-${usual}` : kind;
    const ports: DeclaredPort[] = [
      ...(own === undefined ? [] : [declare(own, 0)]),
      ...(own === undefined || own.port === usual
        ? []
        : [{ name, port: usual, endpoint: 0, appProtocol: own.appProtocol }]),
      ...missing.map((port) => declare(port, undefined)),
    ];
    const found = instanceWith(service, gate, [gate.endpoint], {
      ports,
      isBehindIngress: gate.isIngress,
    });
    return { ...found, hostName: gate.host };
  });
}

export function statusOf({ conditions }: SliceEndpoint): Instance['status'] {
  return conditions.ready === false || conditions.terminating === true ? 'DOWN' : 'UP';
}

/** Returns the status of an address that represents all pods together. */
export function commonStatus(slices: readonly SliceObject[]): Instance['status'] {
  const all = slices.flatMap(({ endpoints }) => endpoints);
  return all.some((endpoint) => statusOf(endpoint) === 'UP') ? 'UP' : 'DOWN';
}

function declare(
  { name, port, appProtocol }: ServicePort,
  endpoint: number | undefined,
): DeclaredPort {
  return { name, port, endpoint, appProtocol };
}

function instanceWith(
  service: ServiceObject,
  { id, status, pod }: Address,
  endpoints: readonly string[],
  declaration: Declaration,
): Found {
  const { spec, consul } = service;
  const text = writeDeclaration({ ...declaration, isSticky: spec.sessionAffinity === 'ClientIP' });
  return {
    instanceId: id,
    endpoints,
    hostName: id,
    status,
    properties: {
      ...consul?.properties,
      ...uncopiedOf(service, pod),
      ...(text !== '' && { [serviceProperty]: text }),
    },
    healthCheck: undefined,
    dataCenterInfo: pod?.zone == null ? undefined : dataCenterAt(pod.zone),
  };
}

const defaultAffinitySeconds = 10_800;

function uncopiedOf({ metadata, spec }: ServiceObject, pod: SliceEndpoint | undefined): StringMap {
  const { timeoutSeconds = defaultAffinitySeconds } = spec.sessionAffinityConfig?.clientIP ?? {};
  return uncopiedProperty({
    // Most Services repeat their selector as a label.
    labels: Object.keys(metadata.labels).some(
      (key) => isForConsumers(key) && !(key in spec.selector),
    ),
    annotations: metadata.isAnnotated === true,
    sessionAffinityConfig: timeoutSeconds !== defaultAffinitySeconds,
    internalTrafficPolicy: spec.internalTrafficPolicy === 'Local',
    trafficDistribution: spec.trafficDistribution !== undefined,
    // Proxies prefer near endpoints by these, but the same name may mean another zone in another cluster.
    zone: pod?.zone != null,
    hints: pod?.hints != null,
  });
}

/** A ServiceCenter requires all three fields. */
function dataCenterAt(zone: string): DataCenterInfo {
  return { name: zone, region: zone, availableZone: zone };
}
