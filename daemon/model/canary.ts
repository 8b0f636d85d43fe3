// Recognises the canary (sync/measure/canary.ts), whichever site wrote it. Drivers report it, because it measures how fast they
// notice changes. But no decision may wait for it, count it, or take it as proof that a registry has kept its data.

import type { Instance, Service, ServiceKey } from './service.ts';
import { readInstanceStamp, readServiceStamp, stampKeys, type InstanceStamp } from './stamp.ts';

/** The key of its service, in any domain and project. */
export const canaryKey = {
  environment: '',
  app: 'syncer',
  name: 'syncer-canary',
  version: '1.0.0',
} as const;

/** What became of the canary of a trial. `refused`: the registry works, and does not allow it. */
export type WriteCheck = 'works' | 'refused' | 'fails';

export function isCanary({ properties }: Pick<Instance, 'properties'>): boolean {
  return properties[stampKeys.canary] !== undefined && readInstanceStamp(properties) !== undefined;
}

/** The canary of a trial has a writer of its own, so that it is not taken for the one that measures. */
export const trialWriter = (site: string): string => `${site}.trial`;

/** Returns the site that has written a canary. */
export function writerOf({ originCluster, originInstance }: InstanceStamp): string {
  return originInstance === trialWriter(originCluster) ? originCluster : originInstance;
}

export function isCanaryService(service: ServiceKey & Pick<Service, 'properties'>): boolean {
  return (
    service.name === canaryKey.name &&
    service.app === canaryKey.app &&
    service.version === canaryKey.version &&
    service.environment === canaryKey.environment &&
    readServiceStamp(service.properties) !== undefined
  );
}
