// The stamp: properties that mark copies, and services created by a syncer.
// With hyphens, because Consul allows no dots, and short, because Nacos has 1,024 characters for everything.

import { sharedText } from '../support/compact-strings.ts';
import type { HealthCheck, Instance, StringMap } from './service.ts';
import { mapKeys } from './string-map.ts';

export const stampKeys = {
  originCluster: 'syncer-origin-cluster',
  originService: 'syncer-origin-service',
  originInstance: 'syncer-origin-instance',
  /** Writer's term: a writer with an older epoch never overwrites a newer one. */
  epoch: 'syncer-epoch',
  /** The origin's own health check (`push/30/3`), because the copy's lease is ours. */
  originHealth: 'syncer-origin-health',
  /** The id of a copy that the Go syncer has registered. The copy keeps that id (registry/adoption.ts). */
  adopted: 'syncer-adopted',
  /** Marks a second copy of an instance, under another spelling of its service's name (sync/plan/spellings.ts). */
  alias: 'syncer-alias',
  /** The ports of a copy that is called through the pool, with their owners (sync/rules/routed-copy.ts). */
  ports: 'syncer-pool-ports',
  /** Marks a service whose access list is that of its origin (sync/plan/access-lists.ts). */
  accessList: 'syncer-access-list',
  /** Marks the canary (sync/measure/canary.ts). Its text differs with every change. */
  canary: 'syncer-canary',
} as const;

/** Names the fields of an original that no copy gets (registry/codec/uncopied-fields.ts). It is written to no registry. */
export const uncopiedKey = 'syncer-not-copied';

const allKeys = new Set<string>(Object.values(stampKeys));

/** Where a copy comes from. */
export interface InstanceStamp {
  readonly originCluster: string;
  readonly originService: string;
  readonly originInstance: string;
  readonly epoch: number;
}

/** Returns the stamp that an instance carries, or `undefined` for a native one. */
export function readInstanceStamp(properties: StringMap): InstanceStamp | undefined {
  const originCluster = properties[stampKeys.originCluster];
  const originInstance = properties[stampKeys.originInstance];
  if (originCluster === undefined || originInstance === undefined) return undefined;
  const epoch = Number(properties[stampKeys.epoch] ?? '0');
  return {
    originCluster,
    originInstance,
    originService: properties[stampKeys.originService] ?? '',
    epoch: Number.isSafeInteger(epoch) && epoch >= 0 ? epoch : 0,
  };
}

/** Whether this is an adopted copy. Its stand-in has the same properties, but another id. */
export function isAdopted({ instanceId, properties }: Instance): boolean {
  return properties[stampKeys.adopted] === instanceId;
}

/** Whether this is a second copy of an instance, under another spelling. */
export function isAlias({ properties }: Pick<Instance, 'properties'>): boolean {
  return properties[stampKeys.alias] !== undefined;
}

/** Returns the site that a service was created from, or `undefined` for a native service. */
export function readServiceStamp(properties: StringMap): string | undefined {
  return properties[stampKeys.originCluster];
}

/** Returns the properties with the stamp of an instance added. */
export function stampInstance(
  properties: StringMap,
  stamp: InstanceStamp,
  health: HealthCheck | undefined,
): StringMap {
  return {
    ...withoutUncopied(properties),
    [stampKeys.originCluster]: stamp.originCluster,
    [stampKeys.originService]: stamp.originService,
    [stampKeys.originInstance]: stamp.originInstance,
    [stampKeys.epoch]: String(stamp.epoch),
    ...(health === undefined
      ? {}
      : {
          [stampKeys.originHealth]: sharedText(`${health.mode}/${health.interval}/${health.times}`),
        }),
  };
}

/** Returns `instance` as an adopted copy. If it has a stamp already, that is more exact than `origin`. */
export function stampAdopted(instance: Instance, origin: InstanceStamp): Instance {
  const { instanceId, properties, healthCheck } = instance;
  const stamped =
    readInstanceStamp(properties) === undefined
      ? stampInstance(properties, origin, healthCheck)
      : properties;
  // The epoch in a stamp that another site has written is not one of ours.
  const own = { [stampKeys.epoch]: String(origin.epoch), [stampKeys.adopted]: instanceId };
  return { ...instance, properties: { ...stamped, ...own } };
}

/** Returns the properties for a service that we create, marked as ours. */
export function stampService(properties: StringMap, originCluster: string): StringMap {
  return { ...withoutUncopied(properties), [stampKeys.originCluster]: originCluster };
}

export function withoutUncopied(properties: StringMap): StringMap {
  if (properties[uncopiedKey] === undefined) return properties;
  const { [uncopiedKey]: _fields, ...rest } = properties;
  return rest;
}

/** Returns the properties without a stamp, as an application wrote them. */
export function withoutStamp(properties: StringMap): StringMap {
  return mapKeys(properties, (key) => (allKeys.has(key) ? undefined : key));
}
