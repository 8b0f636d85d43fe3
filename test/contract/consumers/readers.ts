// Reads the wire form of each registry as its consumers do: Spring Cloud's clients, Dubbo and kube-proxy. It uses
// nothing of the drivers, so that it can judge them.

import type { Target } from '../../../daemon/model/consumer-view.ts';
import type { StringMap } from '../../../daemon/model/service.ts';
import type { Provider } from './applications.ts';

function targetAt(host: string, port: number, protocol: string): Target {
  return { host: host.replace(/^\[|\]$/g, ''), port, protocol };
}

interface EurekaPort {
  readonly $: number;
  readonly '@enabled': string;
}

export interface EurekaJson {
  readonly hostName: string;
  readonly status: string;
  readonly vipAddress?: string;
  readonly port: EurekaPort;
  readonly securePort: EurekaPort;
  readonly metadata: StringMap;
}

/** Clients index instances by each part of the virtual address, in upper case. */
export function eurekaTargets(instances: readonly EurekaJson[], name: string): Target[] {
  return instances
    .filter(({ status }) => status === 'UP')
    .filter(({ vipAddress = '' }) =>
      vipAddress.toUpperCase().split(',').includes(name.toUpperCase()),
    )
    .map(({ hostName, port, securePort }) =>
      securePort['@enabled'] === 'true'
        ? targetAt(hostName, securePort.$, 'https')
        : targetAt(hostName, port.$, 'http'),
    );
}

export interface ConsulJson {
  readonly Address: string;
  readonly Port: number;
  readonly Meta: StringMap;
}

export function consulTarget({ Address, Port, Meta }: ConsulJson): Target {
  return targetAt(Address, Port, Meta.secure === 'true' ? 'https' : 'http');
}

export interface NacosJson {
  readonly ip: string;
  readonly port: number;
  readonly enabled: boolean;
  readonly healthy: boolean;
  readonly weight: number;
  readonly metadata: StringMap;
}

/** Dubbo reads the protocol from the metadata. Spring Cloud Alibaba only reads `secure`. */
export function nacosTargets(instances: readonly NacosJson[]): Target[] {
  return instances
    .filter(({ enabled, healthy, weight }) => enabled && healthy && weight > 0)
    .map(({ ip, port, metadata: { protocol = 'rest', secure } }) => {
      const http = secure === 'true' ? 'https' : 'http';
      return targetAt(ip, port, protocol === 'rest' ? http : protocol);
    });
}

export function isNacosName(name: string): boolean {
  return name.length <= 512 && !/^@|@@|[\s\u4e00-\u9fa5]/.test(name);
}

export function fitsNacos(metadata: StringMap): boolean {
  return Object.entries(metadata).flat().join('').length <= 1_024;
}

export function nacosNameOf({ interface: name, version, group }: Provider): string {
  return `providers:${name}:${version}:${group}`;
}

/** Whether a consumer of Dubbo accepts these parameters as those of the provider that it wants. */
export function isProvider(parameters: StringMap, wanted: Provider): boolean {
  return Object.entries(wanted).every(([key, value]) => (parameters[key] ?? '') === value);
}

/** Reads the name of a node in `/dubbo/<interface>/providers`. */
export function dubboProviderIn(node: string): { target: Target; parameters: StringMap } {
  const url = decodeURIComponent(node);
  const { protocol, hostname, port } = new URL(url);
  const pairs = url
    .slice(url.indexOf('?') + 1)
    .split('&')
    .map((pair) => pair.split(/=(.*)/s, 2));
  const parameters = Object.fromEntries(pairs) as StringMap;
  return { target: targetAt(hostname, Number(port), protocol.slice(0, -1)), parameters };
}

export interface SpringJson {
  readonly address: string;
  readonly port: number;
  readonly sslPort: number | null;
  readonly payload: { readonly metadata: StringMap };
}

export function springTargets(nodes: readonly SpringJson[]): Target[] {
  return nodes
    .filter(({ payload }) => (payload.metadata.instance_status ?? 'UP') === 'UP')
    .map(({ address, port, sslPort }) =>
      targetAt(address, sslPort ?? port, sslPort === null ? 'http' : 'https'),
    );
}

interface PortJson {
  readonly name?: string | undefined;
  readonly port: number;
  readonly protocol?: string | undefined;
  readonly appProtocol?: string | undefined;
}

export interface ServiceJson {
  readonly metadata: { readonly labels?: Readonly<Record<string, string | undefined>> };
  readonly spec: { readonly ports?: readonly PortJson[]; readonly ipFamilies?: readonly string[] };
}

export interface SliceJson {
  readonly addressType: string;
  readonly ports: readonly PortJson[] | null;
  readonly endpoints:
    | readonly {
        readonly addresses: readonly string[];
        readonly conditions: { readonly ready: boolean };
      }[]
    | null;
}

/** Spring Cloud Kubernetes chooses the port, and kube-proxy forwards it to the ready addresses of the Service's families. */
export function kubernetesTargets(
  { metadata, spec }: ServiceJson,
  slices: readonly SliceJson[],
): Target[] {
  const { ports = [], ipFamilies = ['IPv4'] } = spec;
  const preferred = [metadata.labels?.['primary-port-name'], 'https', 'http'];
  const [main = ports[0]] = preferred.flatMap((name) =>
    ports.filter((port) => name !== undefined && port.name === name),
  );
  if (main === undefined) return [];
  const word = main.appProtocol ?? main.name?.split('-')[0] ?? '';
  const isOther = /^(grpc|dubbo|tri|highway|https)$/.test(word);
  const http = metadata.labels?.secured === 'true' ? 'https' : 'http';
  const protocol = main.protocol === 'UDP' ? 'udp' : isOther ? word : http;
  return slices
    .filter(({ addressType }) => ipFamilies.includes(addressType))
    .flatMap(({ ports: own, endpoints }) => {
      const port = own?.find(({ name = '' }) => name === (main.name ?? ''))?.port;
      if (port === undefined) return [];
      const ready = (endpoints ?? []).filter(({ conditions }) => conditions.ready);
      return ready.map(({ addresses: [host = ''] }) => targetAt(host, port, protocol));
    });
}
