// Finds the addresses that lead to a single port of a Service: the hosts of its Ingresses, and those in its annotation.

import { instancesAtGates, type Found, type Gate } from './exported-instance.ts';
import { chosenPort, endpointOf, isForMonitoring, portsByUse, protocolOf } from './port-order.ts';
import { isPort } from '../shape/service-property.ts';
import type { IngressObject, ServiceObject, ServicePort } from '../wire.ts';

/** An Ingress passes on HTTP only. A port with `tcp` in its name may have any protocol. */
const overHttp = new Map([
  ['http', 'http'],
  ['tcp', 'http'],
  ['grpc', 'grpc'],
  ['tri', 'tri'],
]);

/** Returns the hosts that lead to the port which consumers use. */
export function behindIngresses(
  service: ServiceObject,
  ingresses: Iterable<IngressObject>,
  status: Gate['status'],
): readonly Found[] {
  const { namespace, name } = service.metadata;
  const ports = portsByUse(service);
  const gates: Gate[] = [];
  for (const { metadata, spec } of ingresses) {
    if (metadata.namespace !== namespace) continue;
    const secured = new Set(spec.tls.flatMap((one) => one.hosts));
    for (const { host, http } of spec.rules) {
      // With any other path, callers would have to add it to their requests, but they use the paths of the Service itself.
      const root = http?.paths.filter(({ path }) => path === '/').map((path) => path.backend);
      const backend = (root ?? [spec.defaultBackend]).find((each) => each?.name === name);
      if (host === '' || host.startsWith('*') || backend === undefined) continue;
      const own = ports.find(
        (each) => each.name === backend.port?.name || each.port === backend.port?.number,
      );
      const scheme = own === undefined ? 'http' : overHttp.get(protocolOf(service, own).scheme);
      if (scheme === undefined) continue;
      const secure = secured.has(host) || secured.has(host.replace(/^[^.]+/, '*'));
      const [protocol, port] = [{ scheme, secure }, secure ? 443 : 80];
      const endpoint = endpointOf(protocol, host, port);
      gates.push({ id: host, host, port, protocol, endpoint, own, status, isIngress: true });
    }
  }
  const led = service.spec.ports.filter((port) => gates.some(({ own }) => own === port));
  const [best] = portsByUse(service, led);
  const wanted = chosenPort(service) ?? best;
  const byHost = new Map(gates.filter(({ own }) => own === wanted).map((gate) => [gate.id, gate]));
  return instancesAtGates(service, [...byHost.values()]);
}

/** Returns the addresses in the annotation, for example `https://orders.example.com, 203.0.113.7:8080`. */
export function atAnnotatedAddresses(
  service: ServiceObject,
  annotation: string,
  status: Gate['status'],
): readonly Found[] {
  const hosts = new Set<string>();
  const gates = annotation.split(/[\s,]+/).flatMap((text): Gate[] => {
    const gate = gateAt(service, text);
    if (gate === undefined) return [];
    const id = hosts.has(gate.host) ? `${gate.host}:${gate.port}` : gate.host;
    hosts.add(gate.host);
    return [{ ...gate, id, status }];
  });
  return instancesAtGates(service, gates);
}

/** Parses an address. If it has no scheme or no port, these follow from the port of the Service that it leads to. */
function gateAt(service: ServiceObject, text: string): Omit<Gate, 'id' | 'status'> | undefined {
  const [, written, rest = ''] = /^(?:(\w[\w+.-]*):\/\/)?(.*)$/.exec(text) ?? [];
  // With `http`, the parser would drop the port 80.
  const url = URL.parse(`any://${rest}`);
  const host = URL.parse(`http://${rest}`)?.hostname.replaceAll(/^\[|\]$/g, '');
  if (url === null || host === undefined) return undefined;
  const number = url.port === '' ? undefined : Number(url.port);
  const scheme = written?.toLowerCase();
  const isTls = scheme === 'https' || url.searchParams.get('sslEnabled') === 'true';
  const isHttp = scheme === 'http' || scheme === 'https' || scheme === 'rest';
  const given =
    scheme === undefined ? undefined : { scheme: isHttp ? 'http' : scheme, secure: isTls };
  const own = portBehind(service, number, given);
  const protocol = given ?? (own ? protocolOf(service, own) : { scheme: 'http', secure: false });
  const usual = protocol.secure ? 443 : 80;
  const port = number ?? (protocol.scheme === 'http' ? usual : own?.port);
  if (port === undefined || !isPort(port)) return undefined;
  // The path and the parameters of other protocols mean something to their consumers.
  const isComplete = given !== undefined && number !== undefined && !/^https?$/.test(scheme ?? '');
  const endpoint = isComplete ? text : endpointOf(protocol, host, port);
  return { host, port, protocol, own, endpoint };
}

/** Returns the port of the Service that an address with this number and this protocol most likely leads to. */
function portBehind(
  service: ServiceObject,
  number: number | undefined,
  given: Gate['protocol'] | undefined,
): ServicePort | undefined {
  const ports = portsByUse(service);
  const [main] = ports;
  if (main === undefined) return undefined;
  const wanted = given ?? { scheme: protocolOf(service, main).scheme, secure: false };
  const alike = ports.filter(
    (port) =>
      protocolOf(service, port).scheme === wanted.scheme &&
      (port === main || !isForMonitoring(port)),
  );
  return (
    chosenPort(service) ??
    (given ? alike : ports).find(
      ({ port, nodePort = port }) => port === number || nodePort === number,
    ) ??
    alike.find((port) => protocolOf(service, port).secure === wanted.secure) ??
    alike[0] ??
    main
  );
}
