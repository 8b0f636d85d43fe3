// Converts endpoints of the common model to named ports. A Service forwards each of its ports to
// the port with the same name of an instance, which may have another number.

import { isIP } from 'node:net';
import type { Instance } from '../../../model/service.ts';
import { endpointPartsOf } from '../../codec/endpoints.ts';
import type { ServicePort } from './wire.ts';

export interface NamedPort {
  readonly name: string;
  readonly port: number;
}

/** The host and the ports of an instance, as a slice can contain them. */
export interface HostAndPorts {
  /** `undefined` if there is no host that could be called. */
  readonly host: string | undefined;
  readonly ports: readonly NamedPort[];
}

/**
 * A copy from another Kubernetes has the ports of its Service in this property: `http=8080
 * grpc=9090`.
 */
export const portsProperty = 'kubernetes-ports';

/** The ports that callers expect for `http://orders` and `https://orders`. */
const defaultPorts: Readonly<Record<string, number>> = { http: 80, https: 443 };

/**
 * Returns the host of an instance, and its ports by name. Endpoints of any other host than the
 * first are ignored.
 */
export function hostAndPortsOf(endpoints: readonly string[]): HostAndPorts {
  const all = endpoints.flatMap((endpoint) => endpointPartsOf(endpoint) ?? []);
  const host = all[0]?.host;
  const ports: NamedPort[] = [];
  for (const each of all) {
    if (each.host !== host || ports.some(({ port }) => port === each.port)) continue;
    const name = each.overHttp ? (each.secure ? 'https' : 'http') : each.scheme;
    const plain = name
      .replaceAll(/[^a-z0-9]+/g, '-')
      .slice(0, 12)
      .replace(/-$/, '');
    let free = plain;
    for (let count = 2; ports.some((port) => port.name === free); count += 1) {
      free = `${plain}-${count}`;
    }
    ports.push({ name: free, port: each.port });
  }
  return { host, ports };
}

/**
 * Returns the ports that a Service of ours needs for this copy, with the numbers that callers use.
 */
export function servicePortsOf(
  copy: Pick<Instance, 'endpoints' | 'properties'>,
): readonly NamedPort[] {
  const declared = new Map(
    (copy.properties[portsProperty] ?? '').split(' ').map((pair): [string, number] => {
      const [name = '', digits] = pair.split('=');
      return [name, Number(digits)];
    }),
  );
  return hostAndPortsOf(copy.endpoints).ports.map(({ name, port }) => {
    const number = declared.get(name) ?? defaultPorts[name] ?? port;
    return { name, port: number >= 1 && number <= 65_535 ? number : port };
  });
}

/**
 * Combines both lists, so that each name and each number is unique. If a number is taken, the next
 * free one is used.
 */
export function joinPorts(
  existing: readonly NamedPort[],
  more: readonly NamedPort[],
): readonly NamedPort[] {
  const joined = [...existing];
  for (const each of more) {
    if (joined.some(({ name }) => name === each.name)) continue;
    const taken = new Set(joined.map(({ port }) => port));
    let { port } = each;
    while (taken.has(port)) port = port === 65_535 ? 1_024 : port + 1;
    joined.push({ name: each.name, port });
  }
  return joined;
}

/**
 * Returns the ports of a copy with the names that the Service of an application uses. Each port of the
 * Service gets the one with the number that callers know, if the copy is from another Kubernetes, or
 * else the one with its name, or with the name of its protocol. An only port gets the first otherwise.
 */
export function portsFor(
  service: readonly ServicePort[],
  copy: Pick<Instance, 'endpoints' | 'properties'>,
): readonly NamedPort[] {
  const { ports } = hostAndPortsOf(copy.endpoints);
  const wanted = service.filter(({ protocol }) => protocol === 'TCP');
  const numbers = servicePortsOf(copy);
  const isFromKubernetes = copy.properties[portsProperty] !== undefined;
  return wanted.flatMap(({ name, port: number, appProtocol }) => {
    const named = (wantedName: string | undefined): NamedPort | undefined =>
      ports.find((each) => each.name === wantedName);
    const numbered = named(numbers.find(({ port }) => port === number)?.name);
    const found =
      (isFromKubernetes ? numbered : undefined) ??
      named(name) ??
      named(appProtocol) ??
      numbered ??
      (wanted.length === 1 ? ports[0] : undefined);
    return found === undefined ? [] : [{ name, port: found.port }];
  });
}

/**
 * Returns whether a slice may contain an address. It must be an IP address of another machine,
 * because the API server rejects loopback, link-local and multicast addresses.
 */
export function isCallable(address: string): boolean {
  if (isIP(address) === 4) {
    const [first = 0, second] = address.split('.').map(Number);
    return first !== 0 && first !== 127 && first < 224 && !(first === 169 && second === 254);
  }
  return isIP(address) === 6 && !/^(::1?$|fe[89ab]|ff|::ffff:)/i.test(address);
}
