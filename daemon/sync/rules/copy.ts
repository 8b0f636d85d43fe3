// Turns an instance of a peer into a copy for the local registry, and compares copies. Pure.

import { hash } from 'node:crypto';
import { hasPublicKey } from '../../model/frameworks.ts';
import { encodeService } from '../../model/record-codec.ts';
import type { EndpointRewrite } from '../../model/rules.ts';
import {
  withoutParameters,
  type HealthCheck,
  type Instance,
  type Service,
  type StringMap,
} from '../../model/service.ts';
import {
  stampInstance,
  stampKeys,
  withoutStamp,
  withoutUncopied,
  type InstanceStamp,
} from '../../model/stamp.ts';
import { hash52 } from '../../support/hash.ts';
import { ownText } from '../../support/compact-strings.ts';
import { rewriteEndpoints } from './rewrites.ts';

/** An instance's identity across sites. */
export interface Origin {
  readonly cluster: string;
  readonly serviceId: string;
  readonly instanceId: string;
}

/**
 * Returns the id of the copy: 32 hex digits derived from its origin. So registering it again after a loss is
 * idempotent, and instances of two sites never collide, even if their ids are equal.
 */
export function copyInstanceId(origin: Origin): string {
  const text = [origin.cluster, origin.serviceId, origin.instanceId].join('\n');
  return ownText(hash('sha1', text, 'hex').slice(0, 32));
}

/** Returns the id of a copy whose address has changed. With a prefix, because a ServiceCenter finds ids by their beginning. */
export function idAtAddress(copyId: string, endpoints: readonly string[]): string {
  return ownText(`${hash('sha1', endpoints.join('\n'), 'hex').slice(0, 8)}-${firstIdOf(copyId)}`);
}

const laterId = /[\da-f]{8}-[\da-f]{32}$/;
const laterIdLength = 41;

/** Returns the id that a copy had before any `idAtAddress`. It is the same for all addresses of an instance. */
export function firstIdOf(copyId: string): string {
  return copyId.length === laterIdLength && laterId.test(copyId) ? copyId.slice(-32) : copyId;
}

/** Returns the id that this copy should have. */
export function copyIdOf({ instanceId, properties }: Instance, stamp: InstanceStamp): string {
  // It has the id of its original (plan/kept-ids.ts), or is a driver's stand-in for such a copy.
  if (
    stamp.originInstance.length >= 32 &&
    instanceId.endsWith(stamp.originInstance) &&
    hasPublicKey({ properties })
  )
    return stamp.originInstance;
  const firstId =
    properties[stampKeys.adopted] ??
    copyInstanceId({
      cluster: stamp.originCluster,
      serviceId: stamp.originService,
      instanceId: stamp.originInstance,
    });
  return (instanceId.endsWith(firstId) ? laterId.exec(instanceId)?.[0] : undefined) ?? firstId;
}

export interface CopyOptions {
  readonly cluster: string;
  readonly endpoints: readonly EndpointRewrite[];
  readonly leaseSeconds: number;
  readonly quarantined: boolean;
  /** The writer's epoch. */
  readonly epoch: number;
  /** Id of the service in the local registry; empty while it is not known. */
  readonly localServiceId: string;
  /** `copyInstanceId` of the original, if already known. */
  readonly copyId?: string;
}

/** Returns the copy of `original`, stamped, with our lease. */
export function buildCopy(original: Instance, options: CopyOptions): Instance {
  const rewritten = rewriteEndpoints(original, options.endpoints);
  return {
    ...rewritten,
    serviceId: options.localServiceId,
    instanceId:
      options.copyId ??
      copyInstanceId({
        cluster: options.cluster,
        serviceId: original.serviceId,
        instanceId: original.instanceId,
      }),
    status: options.quarantined ? 'OUTOFSERVICE' : original.status,
    properties: stampInstance(
      rewritten.properties,
      {
        originCluster: options.cluster,
        originService: original.serviceId,
        originInstance: original.instanceId,
        epoch: options.epoch,
      },
      original.healthCheck,
    ),
    healthCheck: leaseCheck(options.leaseSeconds),
  };
}

/** Returns `copy` with the id of an adopted copy, by which consumers know it already. */
export function asAdopted(copy: Instance, instanceId: string): Instance {
  const properties = { ...copy.properties, [stampKeys.adopted]: instanceId };
  return { ...copy, instanceId, properties };
}

/** Returns a push health check with a lease of `leaseSeconds`, or slightly more if that cannot be expressed. */
export function leaseCheck(leaseSeconds: number): HealthCheck {
  let check = leaseChecks.get(leaseSeconds);
  if (check === undefined) {
    const parts = [4, 3, 5, 2].find((count) => leaseSeconds % count === 0) ?? 4;
    const interval = Math.ceil(leaseSeconds / parts);
    check = { mode: 'push', port: 0, interval, times: parts - 1, url: '' };
    leaseChecks.set(leaseSeconds, check);
  }
  return check;
}

/** All copies with the same lease share one check. The rules contain only a few lengths. */
const leaseChecks = new Map<number, HealthCheck>();

/**
 * Returns the hash by which copies are compared. It leaves out what the registry sets (`serviceId`, `version`) and the
 * writer's epoch, which is no reason to write a copy again.
 */
export function copyHash(copy: Instance): number {
  const { instanceId, endpoints, hostName, status, properties, healthCheck: check } = copy;
  const pairs: string[] = [];
  for (const key of Object.keys(properties).sort()) {
    if (key !== stampKeys.epoch) pairs.push(key, properties[key] ?? '');
  }
  const health = check && [check.mode, check.port, check.interval, check.times, check.url];
  const dataCenter = copy.dataCenterInfo;
  const dataCenterFields = dataCenter && [
    dataCenter.name,
    dataCenter.region,
    dataCenter.availableZone,
  ];
  return hash52(
    JSON.stringify([instanceId, endpoints, hostName, status, pairs, health, dataCenterFields]),
  );
}

/**
 * Returns the hash of everything that `updateService` can change: properties, tags and schemas. The rest of a service
 * is fixed when it is created.
 */
export function serviceContentHash(service: Service): number {
  const cached = serviceHashes.get(service);
  if (cached !== undefined) return cached;
  const computed = hashService(service);
  serviceHashes.set(service, computed);
  return computed;
}

/** Services are never changed in place, and their schemas can be large. */
const serviceHashes = new WeakMap<Service, number>();

function hashService(service: Service): number {
  const schemas = [...service.schemas].sort((left, right) => (left.id < right.id ? -1 : 1));
  return hash52(
    encodeService({
      ...blankService,
      properties: withoutStamp(withoutUncopied(service.properties)),
      tags: service.tags,
      schemas,
    }),
  );
}

export const blankService: Service = {
  serviceId: '-',
  domain: '',
  project: '',
  environment: '',
  app: '',
  name: '-',
  version: '',
  alias: '',
  description: '',
  level: '',
  status: '',
  registerBy: '',
  framework: undefined,
  properties: {},
  tags: {},
  schemas: [],
  paths: [],
};

/** Returns the names of the fields in which two copies differ, for people. */
export function differingFields(wanted: Instance, actual: Instance): readonly string[] {
  const fields: string[] = [];
  const compare = (name: string, left: unknown, right: unknown): void => {
    if (JSON.stringify(left) !== JSON.stringify(right)) fields.push(name);
  };
  compare('endpoints', wanted.endpoints, actual.endpoints);
  compare('hostName', wanted.hostName, actual.hostName);
  compare('status', wanted.status, actual.status);
  compare('properties', comparableProperties(wanted), comparableProperties(actual));
  compare('healthCheck', wanted.healthCheck, actual.healthCheck);
  compare('dataCenterInfo', wanted.dataCenterInfo, actual.dataCenterInfo);
  return fields;
}

function comparableProperties(instance: Instance): readonly (readonly [string, string])[] {
  const { [stampKeys.epoch]: _epoch, ...properties }: StringMap = instance.properties;
  return Object.entries(properties).sort(([left], [right]) => (left < right ? -1 : 1));
}

/** Returns `scheme://host:port` of each endpoint: instances that share one are the same provider. */
export function endpointKeys(instance: Pick<Instance, 'endpoints'>): readonly string[] {
  return instance.endpoints.map(withoutParameters);
}
