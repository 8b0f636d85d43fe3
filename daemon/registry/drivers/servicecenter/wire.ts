// Converts ServiceCenter's JSON to the common model and back (servicecenter.md §4, §5). Values that
// an answer omits (empty lists and maps, zeros) are filled in. A wrong shape causes an
// `AnswerError`.

import type {
  AccessRule,
  DataCenterInfo,
  HealthCheck,
  Instance,
  InstanceStatus,
  Schema,
  Service,
  ServiceKey,
  ServicePath,
  StringMap,
} from '../../../model/service.ts';
import { sharedText } from '../../../support/compact-strings.ts';
import {
  AnswerError,
  listIn,
  numberAt,
  objectOf,
  stringAt,
  stringMapIn,
  stringsIn,
  type Json,
} from '../../http/json.ts';
import { defaultHealthCheck, statuses } from '../../codec/instance-fields.ts';
import type { Tenant } from './options.ts';

/**
 * Returns when the server received the registration of an instance, by its own clock and in its own
 * format.
 */
export function registeredIn(instance: unknown): string | undefined {
  const { timestamp } = (instance ?? {}) as Json;
  const isTime = typeof timestamp === 'string' && /^\d+$/.test(timestamp);
  return isTime ? sharedText(timestamp) : undefined;
}

/** Returns the instances of a list or find. `undefined` (an empty answer) contains none. */
export function decodeInstances(list: unknown): Instance[] {
  return listIn(list, 'instances').map(decodeInstance);
}

export function decodeInstance(value: unknown): Instance {
  const json = objectOf(value, 'instance');
  const status = stringAt(json, 'status');
  return {
    serviceId: sharedText(required(json, 'serviceId')),
    instanceId: required(json, 'instanceId'),
    endpoints: stringsIn(json.endpoints, 'endpoints'),
    hostName: stringAt(json, 'hostName'),
    status: statuses.has(status) ? (status as InstanceStatus) : 'UP',
    properties: stringMapIn(json.properties, 'properties'),
    healthCheck: decodeHealthCheck(json.healthCheck),
    dataCenterInfo: decodeDataCenter(json.dataCenterInfo),
    version: stringAt(json, 'version'),
  };
}

/** A service as the list contains it: with schema ids but without their texts, and without tags. */
export type ListedService = Omit<Service, 'tags' | 'schemas'> & {
  readonly schemaIds: readonly string[];
};

/** Returns the services of a list. */
export function decodeServices(body: unknown, tenant: Tenant): ListedService[] {
  if (body === undefined) throw new AnswerError('service list with an empty body');
  const list = objectOf(body, 'service list').services;
  return listIn(list, 'services').map((value) => decodeService(value, tenant));
}

export function decodeService(value: unknown, tenant: Tenant): ListedService {
  const json = objectOf(value, 'service');
  const framework =
    json.framework === undefined || json.framework === null
      ? undefined
      : objectOf(json.framework, 'framework');
  return {
    domain: tenant.domain,
    project: tenant.project,
    environment: stringAt(json, 'environment'),
    app: stringAt(json, 'appId'),
    name: required(json, 'serviceName'),
    version: stringAt(json, 'version'),
    serviceId: required(json, 'serviceId'),
    alias: stringAt(json, 'alias'),
    description: stringAt(json, 'description'),
    level: stringAt(json, 'level'),
    status: stringAt(json, 'status'),
    registerBy: stringAt(json, 'registerBy'),
    framework:
      framework === undefined
        ? undefined
        : { name: stringAt(framework, 'name'), version: stringAt(framework, 'version') },
    properties: stringMapIn(json.properties, 'properties'),
    schemaIds: stringsIn(json.schemas, 'schemas'),
    paths: listIn(json.paths, 'paths').map(decodePath),
  };
}

/** Returns the schemas of `GET .../schemas?withSchema=1`, in the order of the service's ids. */
export function decodeSchemas(body: unknown, ids: readonly string[]): Schema[] {
  const found = new Map<string, Schema>();
  const list = objectOf(body ?? {}, 'schemas').schemas;
  for (const entry of listIn(list, 'schemas')) {
    const json = objectOf(entry, 'schema');
    const id = required(json, 'schemaId');
    const schema = stringAt(json, 'schema');
    found.set(id, {
      id,
      summary: stringAt(json, 'summary'),
      text: schema === '' ? undefined : schema,
    });
  }
  return ids.map((id) => found.get(id) ?? { id, summary: '', text: undefined });
}

/** Returns the tags of `GET .../tags`. */
export function decodeTags(body: unknown): StringMap {
  return stringMapIn(objectOf(body ?? {}, 'tags').tags, 'tags');
}

/** Returns an entry of a blacklist or whitelist, with its id. */
export function decodeAccessRule(value: unknown): AccessRule & { readonly id: string } {
  const json = objectOf(value, 'rule');
  return {
    id: stringAt(json, 'ruleId'),
    type: stringAt(json, 'ruleType'),
    attribute: stringAt(json, 'attribute'),
    pattern: stringAt(json, 'pattern'),
  };
}

/** Returns the body of a registration. */
export function encodeInstance(instance: Instance): string {
  return JSON.stringify({ instance: instanceJson(instance) });
}

/**
 * Returns the body that registers one instance together with its existing service. Such a body may
 * be as large as etcd accepts. It contains only one instance, because the server does not return
 * the result for a second one. If the service no longer exists, this creates it, with `stamp`.
 */
export function encodeLargeInstance(key: ServiceKey, instance: Instance, stamp: StringMap): string {
  const { environment, app, name, version } = key;
  return JSON.stringify({
    service: {
      serviceId: instance.serviceId,
      environment,
      appId: app,
      serviceName: name,
      version,
      properties: stamp,
    },
    instances: [instanceJson(instance)],
  });
}

function instanceJson(instance: Instance): object {
  const { healthCheck, dataCenterInfo } = instance;
  return {
    instanceId: instance.instanceId,
    endpoints: instance.endpoints,
    hostName: instance.hostName,
    status: instance.status,
    properties: instance.properties,
    ...(healthCheck === undefined ? {} : { healthCheck }),
    ...(dataCenterInfo === undefined ? {} : { dataCenterInfo }),
  };
}

/** Returns the body that creates a service. Tags and schema texts are written by separate calls. */
export function encodeService(service: Service, alias: string, properties: StringMap): string {
  return JSON.stringify({
    service: {
      environment: service.environment,
      appId: service.app,
      serviceName: service.name,
      version: service.version,
      alias,
      description: service.description,
      ...(service.level === '' ? {} : { level: service.level }),
      ...(service.status === '' ? {} : { status: service.status }),
      ...(service.registerBy === '' ? {} : { registerBy: service.registerBy }),
      ...(service.framework === undefined ? {} : { framework: service.framework }),
      properties,
      schemas: service.schemas.map(({ id }) => id),
      paths: service.paths,
    },
  });
}

/** Most instances have the check of the one before. They share one object, because there may be 150,000. */
let lastCheck = defaultHealthCheck;

function decodeHealthCheck(value: unknown): HealthCheck | undefined {
  if (value === undefined || value === null) return undefined;
  const json = objectOf(value, 'healthCheck');
  const check: HealthCheck = {
    mode: json.mode === 'pull' ? 'pull' : 'push',
    // The server accepts any number here, such as -1 for none.
    port: numberAt(json, 'port'),
    interval: numberAt(json, 'interval', 0),
    times: numberAt(json, 'times', 0),
    url: stringAt(json, 'url'),
  };
  if (!isSameCheck(check, lastCheck))
    lastCheck = isSameCheck(check, defaultHealthCheck) ? defaultHealthCheck : check;
  return lastCheck;
}

function isSameCheck(
  { mode, port, interval, times, url }: HealthCheck,
  other: HealthCheck,
): boolean {
  return (
    mode === other.mode &&
    port === other.port &&
    interval === other.interval &&
    times === other.times &&
    url === other.url
  );
}

function decodeDataCenter(value: unknown): DataCenterInfo | undefined {
  if (value === undefined || value === null) return undefined;
  const json = objectOf(value, 'dataCenterInfo');
  return {
    name: stringAt(json, 'name'),
    region: stringAt(json, 'region'),
    availableZone: stringAt(json, 'availableZone'),
  };
}

function decodePath(value: unknown): ServicePath {
  const json = objectOf(value, 'path');
  return { path: stringAt(json, 'path'), property: stringMapIn(json.property, 'property') };
}

function required(json: Json, key: string): string {
  const value = stringAt(json, key);
  if (value === '') throw new AnswerError(`${key} is missing`);
  return value;
}
