// Reads Nacos' JSON (docs/protocols/nacos.md). Throws an `AnswerError` that names the field if a response has the
// wrong shape.

import type { StringMap } from '../../../model/service.ts';
import { mapKeys } from '../../../model/string-map.ts';
import {
  stringifiedMapIn,
  AnswerError,
  listOf,
  objectOf,
  positive,
  type Json,
} from '../../http/json.ts';
import { contentKeys, leaseKeys } from './metadata-keys.ts';

/** Shown in consoles, and as the agent of our subscriptions. */
export const clientName = 'ServiceCenter-Syncer';

/** The location of a service: a namespace (by its project), a group and a name. */
export interface ServiceLocation {
  readonly project: string;
  readonly group: string;
  readonly name: string;
  /** The group that stands for the app `default`, unless that is `DEFAULT_GROUP`. The key of the service depends on it. */
  readonly ownGroup?: string;
}

/**
 * Returns the location as one string. No name or group contains a line break (docs/protocols/nacos.md,
 * "Checks").
 */
export function locationKey({ project, group, name }: ServiceLocation): string {
  return `${project}\n${group}\n${name}`;
}

/** The inverse of `locationKey`. */
export function locationOf(key: string): ServiceLocation {
  const [project = '', group = '', ...name] = key.split('\n');
  return { project, group, name: name.join('\n') };
}

/**
 * The address of an instance in its service. A client can have only one instance at an address.
 */
export interface Address {
  readonly ip: string;
  readonly port: number;
}

/** An instance as a Nacos server lists it. */
export interface NacosInstance extends ServiceLocation, Address {
  readonly cluster: string;
  readonly weight: number;
  readonly healthy: boolean;
  /** False if consumers do not see it. */
  readonly enabled: boolean;
  readonly ephemeral: boolean;
  /** Its metadata has stated its type, which may differ from that of its service. */
  readonly hasOwnType?: boolean;
  readonly metadata: StringMap;
  /** How often its owner intends to renew it. */
  readonly intervalMs: number;
  /** The server removes it this long after the last renewal. */
  readonly leaseMs: number;
}

/** One page of the services in a namespace. */
export interface Page<T> {
  /** Number of services in the whole namespace. */
  readonly total: number;
  readonly pages: number;
  /** `group@@name` of each service on this page, including those without instances. */
  readonly services: readonly string[];
  readonly items: readonly T[];
}

/** The number of instances of a service. */
export interface ServiceCount {
  readonly location: ServiceLocation;
  /** All instances and the healthy ones, as `3/2`. */
  readonly text: string;
}

/** A namespace, with its name for people and its id for calls. */
export interface Namespace {
  readonly id: string;
  readonly name: string;
}

/** The defaults of a server if a registration contains no times (docs/protocols/nacos.md, "Lease"). */
const defaultIntervalMs = 5_000;
const defaultLeaseMs = 30_000;

/** Returns `data` of a successful answer of the v3 API. */
export function decodeData(body: unknown): unknown {
  const { code, message, data } = objectOf(body, 'answer');
  if (code === 0) return data;
  const value = typeof data === 'string' ? data : String(message);
  throw new AnswerError(`code ${String(code)}: ${value.slice(0, 200)}`);
}

/**
 * Nacos 3 keeps the addresses of its MCP servers here, as persistent instances. A copy would prevent
 * another Nacos from creating an MCP server of that name.
 */
export const mcpGroup = 'mcp-endpoints';

/** Returns a page of services with their instances. Those of MCP servers need `withMcp`. */
export function decodeInstances(
  data: unknown,
  project: string,
  withMcp = false,
): Page<NacosInstance> {
  return decodePage(data, (service) => {
    const location = {
      project,
      group: text(service, 'groupName'),
      name: text(service, 'serviceName'),
    };
    const items = Object.entries(objectOf(service.clusterMap, 'clusterMap')).flatMap(
      ([cluster, of]) =>
        listOf(objectOf(of, 'cluster').hosts, 'hosts').map((host) =>
          decodeHost(host, cluster, location),
        ),
    );
    const isOwn = ({ ephemeral }: NacosInstance): boolean =>
      location.group === mcpGroup && !ephemeral;
    return { location, items: items.filter((each) => withMcp || !isOwn(each)) };
  });
}

/** Returns a page of services with the numbers of their instances. */
export function decodeCounts(data: unknown, project: string): Page<ServiceCount> {
  return decodePage(data, (service) => {
    const location = { project, group: text(service, 'groupName'), name: text(service, 'name') };
    const value = `${count(service, 'ipCount')}/${count(service, 'healthyInstanceCount')}`;
    return { location, items: [{ location, text: value }] };
  });
}

function decodePage<T>(
  data: unknown,
  decode: (service: Json) => { readonly location: ServiceLocation; readonly items: readonly T[] },
): Page<T> {
  const page = objectOf(data, 'page');
  const services: string[] = [];
  const items: T[] = [];
  for (const item of listOf(page.pageItems, 'pageItems')) {
    const { location, items: own } = decode(objectOf(item, 'service'));
    services.push(`${location.group}@@${location.name}`);
    for (const each of own) items.push(each);
  }
  return {
    total: count(page, 'totalCount'),
    pages: count(page, 'pagesAvailable'),
    services,
    items,
  };
}

/** Returns the namespaces that were created. Applications may use others. */
export function decodeNamespaces(data: unknown): readonly Namespace[] {
  return listOf(data, 'namespaces').map((each) => {
    const value = objectOf(each, 'namespace');
    return { id: text(value, 'namespace'), name: text(value, 'namespaceShowName') };
  });
}

/** Decodes an instance. 1.x and 2.x return its times only in the metadata, and not its type (service-types.ts). */
function decodeHost(value: unknown, cluster: string, location: ServiceLocation): NacosInstance {
  const host = objectOf(value, 'host');
  // Over gRPC, a server accepts an instance without an address.
  const ip = text({ ip: '', ...host }, 'ip');
  const port = count(host, 'port');
  const listed = stringifiedMapIn(host.metadata, 'metadata');
  const type = listed[contentKeys.type];
  const metadata =
    type === undefined
      ? listed
      : mapKeys(listed, (key) => (key === contentKeys.type ? undefined : key));
  const metadataMs = (key: string): number | undefined => positive(Number(metadata[key]));
  return {
    ...location,
    ip,
    port,
    cluster: typeof host.clusterName === 'string' ? host.clusterName : cluster,
    weight: typeof host.weight === 'number' ? host.weight : 1,
    healthy: (host.healthy ?? host.valid) !== false,
    enabled: host.enabled !== false,
    ephemeral: (host.ephemeral ?? type !== 'persistent') !== false,
    ...(type !== undefined && { hasOwnType: true }),
    metadata,
    intervalMs:
      positive(host.instanceHeartBeatInterval) ??
      metadataMs(leaseKeys.interval) ??
      defaultIntervalMs,
    leaseMs: positive(host.ipDeleteTimeout) ?? metadataMs(leaseKeys.gone) ?? defaultLeaseMs,
  };
}

function text(json: Json, key: string): string {
  const value = json[key];
  if (typeof value !== 'string') throw new AnswerError(`${key} is no text`);
  return value;
}

function count(json: Json, key: string): number {
  const value = json[key];
  if (!Number.isSafeInteger(value)) throw new AnswerError(`${key} is no whole number`);
  return value as number;
}

/** Which settings of a service differ from those that a registration gives it. */
export type ServiceSettings = Readonly<Record<'protectThreshold' | 'selector' | 'others', boolean>>;

/** 2.x has `clusters` for `clusterMap`. */
export function decodeSettings(data: unknown): ServiceSettings {
  const service = objectOf(data, 'service');
  const at = (from: unknown, key: string): unknown => objectOf(from ?? {}, 'setting')[key];
  const hasMetadata = (from: unknown): boolean =>
    Object.keys(at(from, 'metadata') ?? {}).length > 0;
  const clusters = Object.values(service.clusterMap ?? service.clusters ?? {});
  return {
    protectThreshold: positive(service.protectThreshold) !== undefined,
    selector: (at(service.selector, 'type') ?? 'none') !== 'none',
    others:
      // An answer of another form must not pass for a service that may be deleted.
      typeof service.protectThreshold !== 'number' ||
      hasMetadata(service) ||
      clusters.some(
        (cluster) =>
          hasMetadata(cluster) ||
          (at(at(cluster, 'healthChecker'), 'type') ?? 'TCP') !== 'TCP' ||
          at(cluster, 'useInstancePortForCheck') === false,
      ),
  };
}
