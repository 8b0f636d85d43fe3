// The stamp: properties that mark copies, and services created by a syncer.
// With hyphens, because Consul allows no dots, and short, because Nacos has 1,024 characters for everything.

import { sharedText } from '../support/compact-strings.ts';
import type { HealthCheck, StringMap } from './service.ts';

export const stampKeys = {
  originCluster: 'syncer-origin-cluster',
  originService: 'syncer-origin-service',
  originInstance: 'syncer-origin-instance',
  /** Writer's term: a writer with an older epoch never overwrites a newer one. */
  epoch: 'syncer-epoch',
  /** The origin's own health check (`push/30/3`), because the copy's lease is ours. */
  originHealth: 'syncer-origin-health',
  /** Marks the canary (sync/measure/canary.ts). Its text differs with every change. */
  canary: 'syncer-canary',
} as const;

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

/** Returns the cluster that a service was created from, or `undefined` for a native service. */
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
    ...properties,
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

/** Returns the properties for a service that we create, marked as ours. */
export function stampService(properties: StringMap, originCluster: string): StringMap {
  return { ...properties, [stampKeys.originCluster]: originCluster };
}

/** Returns the properties without a stamp, as an application wrote them. */
export function withoutStamp(properties: StringMap): StringMap {
  return Object.fromEntries(Object.entries(properties).filter(([key]) => !allKeys.has(key)));
}
