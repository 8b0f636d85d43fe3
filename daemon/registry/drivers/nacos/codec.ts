// Converts instances between Nacos and the common model.

import type { HealthCheck, Instance, InstanceStatus } from '../../../model/service.ts';
import { leaseSecondsOf, type StringMap } from '../../../model/service.ts';
import { readInstanceStamp } from '../../../model/stamp.ts';
import { hostPort } from '../../../support/address.ts';
import {
  dataCenterFrom,
  dataCenterText,
  defaultHealthCheck,
  healthFrom,
  healthOfLease,
  healthText,
  listIn,
  statuses,
} from '../../codec/instance-fields.ts';
import { interfaceIn, withDubboDefaults } from '../../codec/dubbo/metadata.ts';
import { mainEndpointOf, sameEndpoints } from '../../codec/endpoints.ts';
import {
  isMarkForPolarisSync,
  markedForPolarisSync,
  markForNacosSync,
} from '../../codec/other-tools.ts';
import type { ServiceContent } from '../../codec/service-content.ts';
import type { InstanceRef } from '../../driver.ts';
import { hash52 } from '../../../support/hash.ts';
import { parkingAddress, dialOf, endpointsOf, isParkingAddress } from './endpoints.ts';
import { fitted } from './fit.ts';
import {
  contentKeys,
  hasStamp,
  leaseKeys,
  lengthOf,
  metadataLimit,
  metadataToProperties,
  nativeProperties,
  propertiesToMetadata,
  secureKey,
} from './metadata-keys.ts';
import { withContent } from './service-content.ts';
import { identityMetadata, identityOf, serviceIdOf, type Identity } from './service-id.ts';
import { locationKey, type NacosInstance, type ServiceLocation } from './wire.ts';

/**
 * Reserved for the keys that identify the service, so that the lost properties depend only on the
 * instance.
 */
const identityRoom = 96;
/** Copies of Dubbo providers need this beside the name and app of their service, which Nacos knows by others. */
const dubboIdentityRoom = 64;
function identityRoomOf(properties: StringMap): number {
  const name = interfaceIn(properties);
  if (name === undefined) return identityRoom;
  const { application = '', group = '', version = '' } = properties;
  return dubboIdentityRoom + [name, application, group, version].join('').length;
}
const defaultCluster = 'DEFAULT';
/**
 * Cluster of copies that consumers must not see. What an operator saves for a copy belongs to its
 * cluster, and would make it visible again.
 */
const hiddenCluster = 'hidden';

/** Properties for Nacos settings that the common model lacks. */
const nativeKeys = { weight: 'nacos-weight', cluster: 'nacos-cluster' } as const;

/** Returns the instance in the common model. */
export function decodeInstance(from: NacosInstance): Instance {
  const { metadata } = from;
  const identity = identityOf(from, metadata);
  const base = { serviceId: serviceIdOf(identity), version: identity.key.version };
  const modelled = metadata[contentKeys.id];
  if (modelled === undefined) {
    return {
      ...base,
      instanceId: idOf(from),
      endpoints: endpointsOf(from, metadata),
      hostName: from.ip,
      status: nativeStatus(from),
      properties: { ...fieldProperties(from), ...nativeProperties(metadata) },
      healthCheck: nativeHealth(from),
      dataCenterInfo: undefined,
    };
  }
  return {
    ...base,
    instanceId: modelled,
    endpoints: listIn(metadata[contentKeys.endpoints]) ?? endpointsOf(from, metadata),
    hostName: metadata[contentKeys.hostName] ?? from.ip,
    status: modelledStatus(from),
    properties: metadataToProperties(metadata),
    healthCheck: healthFrom(metadata[contentKeys.health]) ?? nativeHealth(from),
    dataCenterInfo: dataCenterFrom(metadata[contentKeys.dataCenter]),
  };
}

/**
 * Returns the id of an instance in its service: the one that it was written with, or its address.
 */
export function idOf({ ip, port, cluster, metadata }: NacosInstance): string {
  const value = metadata[contentKeys.id];
  return value ?? `${hostPort(ip, port)}${cluster === defaultCluster ? '' : `@${cluster}`}`;
}

/** Returns a string that identifies an instance in the whole registry. */
export function keyOf(instance: NacosInstance): string {
  return keyAt(instance, idOf(instance));
}

export function refOf(instance: NacosInstance): InstanceRef {
  const identity = identityOf(instance, instance.metadata);
  const { domain, project } = identity.key;
  return { domain, project, serviceId: serviceIdOf(identity), instanceId: idOf(instance) };
}

/** Returns `keyOf` the instance with this id in a service. */
export function keyAt(location: ServiceLocation, id: string): string {
  return `${locationKey(location)}\n${id}`;
}

/**
 * Returns the registration of `instance` in the service `identity`, with as much of the service's
 * `content` as fits. A `parked` copy gets an address that nobody calls, because its own is taken.
 */
export function encodeInstance(
  instance: Instance,
  identity: Identity,
  content: ServiceContent | undefined,
  parked = false,
): NacosInstance {
  const { instanceId, endpoints, status } = instance;
  const dial = parked ? undefined : dialOf(endpoints);
  const { ip, port } = dial ?? parkingAddress(instanceId);
  const properties = propertiesToMetadata(instance.properties);
  // From a site with 0.5.0, an endpoint with another protocol than HTTP does not repeat its `secure`.
  const isSecure =
    dial?.secure === true ||
    (instance.properties[secureKey] === 'true' && mainEndpointOf(endpoints)?.overHttp === false);
  const secure: StringMap = isSecure ? { [secureKey]: 'true' } : {};
  const value = endpointsOf({ ip, port }, { ...properties, ...secure });
  const enabled = status === 'UP' && dial !== undefined;
  const metadata: StringMap = {
    ...properties,
    ...secure,
    ...identityMetadata(identity, properties),
    ...ownMetadata(instance, {
      endpoints: !sameEndpoints(value, endpoints),
      hostName: instance.hostName !== ip,
      status: !enabled,
    }),
  };
  return {
    ...identity.location,
    ip,
    port,
    cluster: enabled ? clusterOf(instance) : hiddenCluster,
    weight: weightOf(instance),
    healthy: true,
    enabled,
    ephemeral: true,
    metadata: withContent(identity.location, metadata, content),
    intervalMs: ownerMark(instanceId, leaseMsOf(instance)),
    leaseMs: leaseMsOf(instance),
  };
}

/** Returns the weight of the original, if it is from a Nacos. */
export function weightOf({ properties }: Pick<Instance, 'properties'>): number {
  const weight = Number(properties[nativeKeys.weight] ?? 1);
  return weight >= 0 && weight <= 10_000 ? weight : 1;
}

/** Returns a copy with the mark that makes polaris-sync ignore it, if there is room. */
export function withPolarisMark(copy: NacosInstance): NacosInstance {
  const fits = (metadata: StringMap): boolean => lengthOf(metadata) <= metadataLimit;
  return { ...copy, metadata: markedForPolarisSync(copy.metadata, fits) };
}

/**
 * Returns `instance` as the registry will return it, without what does not fit (fit.ts). The registry sets service and
 * version.
 */
export function normaliseInstance(instance: Instance): Instance {
  const isProvider = interfaceIn(instance.properties) !== undefined;
  const filled = {
    ...instance,
    properties: isProvider ? withDubboDefaults(instance.properties) : instance.properties,
    healthCheck: instance.healthCheck ?? defaultHealthCheck,
  };
  const limit =
    metadataLimit - identityRoomOf(filled.properties) - secureKey.length - 'true'.length;
  const roomIn = (each: Instance): number =>
    limit -
    lengthOf(ownMetadata(each, { endpoints: true, hostName: true, status: true })) -
    lengthOf(propertiesToMetadata(each.properties));
  return roomIn(filled) >= 0 ? filled : fitted(filled, roomIn);
}

/** Returns whether both registrations have the same content. */
export function sameRegistration(left: NacosInstance, right: NacosInstance): boolean {
  return registrationJson(left) === registrationJson(right);
}

function registrationJson(instance: NacosInstance): string {
  const { ip, port, cluster, weight, enabled, ephemeral, metadata } = instance;
  const pairs = sorted(metadata).filter(([key, value]) => !isMarkForPolarisSync(key, value));
  return JSON.stringify([ip, port, cluster, weight, enabled, ephemeral, pairs]);
}

/** Returns whether the instance is a copy from another registry. */
export function isCopy(instance: NacosInstance): boolean {
  return stampIn(instance) !== undefined;
}

export function stampIn({ metadata }: NacosInstance): ReturnType<typeof readInstanceStamp> {
  return readInstanceStamp(metadataToProperties(metadata));
}

/**
 * Returns the cluster of the original, or `DEFAULT`, because some calls return only that one if a
 * consumer names none.
 */
function clusterOf({ properties }: Pick<Instance, 'properties'>): string {
  const value = properties[nativeKeys.cluster] ?? '';
  return /^[\da-zA-Z-]{1,64}$/.test(value) ? value : defaultCluster;
}

/**
 * Returns a heartbeat interval that identifies the instance. It is the only field that the answer
 * to a write contains, and it never comes from a cache.
 */
export function ownerMark(instanceId: string, leaseMs: number): number {
  // Between half of the lease and the whole lease. Applications have much shorter intervals.
  const half = Math.floor(leaseMs / 2);
  return half + (hash52(instanceId) % (leaseMs - half));
}

function leaseMsOf(instance: Instance): number {
  return Math.max(1, leaseSecondsOf(instance)) * 1_000;
}

/**
 * Returns the metadata under our own keys. The flags in `written` are false if Nacos' own fields
 * already contain the value.
 */
function ownMetadata(
  instance: Instance,
  written: { readonly endpoints: boolean; readonly hostName: boolean; readonly status: boolean },
): StringMap {
  const { instanceId, endpoints, hostName, status, dataCenterInfo } = instance;
  const leaseMs = leaseMsOf(instance);
  const own: Record<string, string> = { [contentKeys.id]: instanceId };
  if (written.endpoints) own[contentKeys.endpoints] = JSON.stringify(endpoints);
  if (written.hostName) own[contentKeys.hostName] = hostName;
  if (written.status) own[contentKeys.status] = status;
  own[contentKeys.health] = healthText(instance.healthCheck ?? defaultHealthCheck);
  if (dataCenterInfo !== undefined) own[contentKeys.dataCenter] = dataCenterText(dataCenterInfo);
  own[leaseKeys.interval] = String(ownerMark(instanceId, leaseMs));
  own[leaseKeys.unhealthy] = String(leaseMs);
  own[leaseKeys.gone] = String(leaseMs);
  return readInstanceStamp(instance.properties) === undefined
    ? own
    : Object.assign(own, markForNacosSync);
}

/**
 * Returns whether consumers see the instance. Nacos' own clients ignore instances without weight.
 */
export function isServing({ enabled, weight }: Pick<NacosInstance, 'enabled' | 'weight'>): boolean {
  return enabled && weight > 0;
}

function nativeStatus(from: NacosInstance): InstanceStatus {
  if (!isServing(from)) return 'OUTOFSERVICE';
  return from.healthy ? 'UP' : 'DOWN';
}

/** A copy keeps its status if an operator hides it from consumers, or if the health check of a persistent one fails. */
function modelledStatus({ healthy, ephemeral, metadata }: NacosInstance): InstanceStatus {
  const value = metadata[contentKeys.status];
  if (value !== undefined && statuses.has(value)) return value as InstanceStatus;
  return healthy || (!ephemeral && hasStamp(metadata)) ? 'UP' : 'DOWN';
}

function fieldProperties({ weight, cluster }: NacosInstance): StringMap {
  return {
    ...(weight === 1 ? {} : { [nativeKeys.weight]: String(weight) }),
    ...(cluster === defaultCluster ? {} : { [nativeKeys.cluster]: cluster }),
  };
}

function nativeHealth({ intervalMs, leaseMs }: NacosInstance): HealthCheck {
  const seconds = (ms: number): number => Math.max(1, Math.round(ms / 1_000));
  return healthOfLease(seconds(intervalMs), seconds(leaseMs));
}

export function sorted(map: StringMap): readonly (readonly [string, string])[] {
  return Object.entries(map).sort(([left], [right]) => (left < right ? -1 : 1));
}

/** Returns whether a copy is parked because its address was taken. */
export function isParked(instance: NacosInstance): boolean {
  const endpoints = listIn(instance.metadata[contentKeys.endpoints]);
  return isParkingAddress(instance) && endpoints !== undefined && dialOf(endpoints) !== undefined;
}

/** Returns the registration that a copy that is parked would have at its own address. */
export function unpark(parked: NacosInstance): NacosInstance {
  const identity = identityOf(parked, parked.metadata);
  const encoded = encodeInstance(decodeInstance(parked), identity, undefined);
  const instance = { ...encoded, ephemeral: parked.ephemeral };
  const text = parked.metadata[contentKeys.service];
  const metadata = {
    ...instance.metadata,
    ...(text !== undefined && { [contentKeys.service]: text }),
  };
  const moved = lengthOf(metadata) <= metadataLimit ? { ...instance, metadata } : instance;
  const isMarked = Object.entries(parked.metadata).some((pair) => isMarkForPolarisSync(...pair));
  return isMarked ? withPolarisMark(moved) : moved;
}
