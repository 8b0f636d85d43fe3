// Finds the port of an application's Service that its consumers use, and the protocol of each port.

import { hostPort } from '../../../../support/address.ts';
import type { ServiceObject, ServicePort } from '../wire.ts';

export interface Protocol {
  /** `http`, or the scheme of another protocol. */
  readonly scheme: string;
  readonly secure: boolean;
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

/** The values of `secured` that Spring Cloud Kubernetes accepts. */
const truthy = new Set(['true', 'on', 'yes', '1']);

const monitoringName =
  /(^|-)(metrics?|prom(etheus)?|monitoring|healthz?|probes?|status|management|actuator|admin|debug|pprof|jmx)(-|$)/;

/** Returns the port that an annotation or a label names. */
export function chosenPort({ metadata, spec, consul }: ServiceObject): ServicePort | undefined {
  const { annotations, labels } = metadata;
  const named = (name: string | undefined): ServicePort | undefined =>
    name === '' ? undefined : spec.ports.find((each) => each.name === name);
  const numbered = (text: string | undefined): ServicePort | undefined => {
    const all = spec.ports.filter(({ port }) => String(port) === text);
    return all.find(({ protocol }) => protocol === 'TCP') ?? all[0];
  };
  return (
    named(annotations.port) ??
    numbered(annotations.port) ??
    named(labels.port) ??
    named(consul?.port) ??
    numbered(consul?.port) ??
    named(labels['primary-port-name'])
  );
}

/**
 * Returns the ports, with the one that consumers use first. Like Spring Cloud Kubernetes, it prefers the chosen one, then
 * `https`, then `http`. Of the others, it prefers HTTP, and takes a port for monitoring only if there is no other.
 */
export function portsByUse(
  service: ServiceObject,
  ports: readonly ServicePort[] = service.spec.ports,
): readonly ServicePort[] {
  if (ports.length < 2) return ports;
  const chosen = chosenPort({ ...service, spec: { ...service.spec, ports: [...ports] } });
  const rankOf = (port: ServicePort): number => {
    const { scheme, secure } = protocolOf(service, port);
    const isApplication = !isForMonitoring(port);
    return [
      port === chosen,
      port.name === 'https' && port.protocol === 'TCP',
      port.name === 'http' && port.protocol === 'TCP',
      isApplication && scheme === 'http' && secure,
      isApplication && scheme === 'http',
      isApplication && port.protocol === 'TCP',
      isApplication,
      true,
    ].indexOf(true);
  };
  const [main] = ports.toSorted((left, right) => rankOf(left) - rankOf(right));
  if (main === undefined) return [];
  // The others keep their order, from which existing copies have their names.
  const rest = ports.filter((port) => port !== main);
  const isTcp = ({ protocol }: ServicePort): boolean => protocol === 'TCP';
  return [main, ...rest.filter(isTcp), ...rest.filter((port) => !isTcp(port))];
}

/**
 * Returns the ports that consumers of ServiceComb call over HTTP: the best one, and `http` beside `https`. They choose by
 * protocol, so they need one also if the first of `ports` has another.
 */
export function restPorts(
  service: ServiceObject,
  ports: readonly ServicePort[],
): readonly ServicePort[] {
  const all = ports.filter(
    (port, index) =>
      protocolOf(service, port).scheme === 'http' && (index === 0 || !isForMonitoring(port)),
  );
  const [best] = portsByUse(service, all);
  return all.filter((port) => port === best || (best?.name === 'https' && port.name === 'http'));
}

/** Returns whether the Service has a port with this name or number. */
export function hasPort({ spec }: ServiceObject, text: string): boolean {
  return spec.ports.some(({ name, port }) => name === text || String(port) === text);
}

export function isForMonitoring({ name }: ServicePort): boolean {
  return monitoringName.test(name);
}

/**
 * Returns the protocol of a port. It is in `appProtocol`, or else it is the first word of the port's name. Most ports do
 * not specify it, and use HTTP.
 */
export function protocolOf({ metadata }: ServiceObject, port: ServicePort): Protocol {
  if (port.protocol !== 'TCP') return { scheme: port.protocol.toLowerCase(), secure: false };
  const [named = ''] = port.name.split('-');
  const given = port.appProtocol?.replace(/^kubernetes\.io\//, '').toLowerCase();
  // gRPC and Triple run on HTTP/2, which is what gateways need to be told.
  const word = given === undefined || given === 'h2c' || given === 'http2' ? named : given;
  const isSecured = truthy.has(metadata.annotations.secured ?? metadata.labels.secured ?? '');
  if (others.has(word)) return { scheme: word, secure: isSecured };
  const isTls = word === 'https' || word === 'wss' || port.port === 443 || port.port === 8_443;
  return { scheme: 'http', secure: isSecured || isTls };
}

/**
 * Returns the endpoint of a port. Consumers of ServiceComb spread their calls over all `rest` endpoints, so only those
 * that serve the application's calls may have that scheme.
 */
export function endpointOf(
  { scheme, secure }: Protocol,
  host: string,
  port: number,
  isRest = true,
): string {
  const address = hostPort(host, port);
  if (scheme === 'http' && !isRest) return `${secure ? 'https' : 'http'}://${address}`;
  return `${scheme === 'http' ? 'rest' : scheme}://${address}${secure ? '?sslEnabled=true' : ''}`;
}
