// Decides whether copies are ephemeral or persistent. Nacos gives a service the type of its first instance, and rejects
// instances of the other type, so copies must have the type of the applications that may register there. Pure.

import { canaryKey } from '../../../model/canary.ts';
import { because, type Reason } from '../../../model/reason.ts';
import type { NacosSettings } from './options.ts';
import { defaultGroup } from './service-id.ts';
import type { ServiceLocation } from './wire.ts';

export type InstanceType = 'ephemeral' | 'persistent';
export type PersistenceSettings = Pick<NacosSettings, 'copyType' | 'persistentServices'>;

/** Returns the type that a service of only copies must have, or `undefined` if it may keep the one that it has. */
export function wantedType(
  { copyType, persistentServices }: PersistenceSettings,
  { group, name }: ServiceLocation,
): InstanceType | undefined {
  if (name === canaryKey.name) return 'ephemeral';
  const isListed = persistentServices.some((pattern) => {
    const text = pattern.includes('@@') ? `${group}@@${name}` : name;
    return pattern.endsWith('*') ? text.startsWith(pattern.slice(0, -1)) : text === pattern;
  });
  if (isListed) return 'persistent';
  return copyType === 'per-service' ? undefined : copyType;
}

/** Returns whether copies in this service may be persistent. */
export function mayPersist(settings: PersistenceSettings, location: ServiceLocation): boolean {
  return wantedType(settings, location) !== 'ephemeral';
}

/** Returns whether these settings lead to any persistent copy. */
export function usesPersistence({ copyType, persistentServices }: PersistenceSettings): boolean {
  return copyType !== 'ephemeral' || persistentServices.length > 0;
}

/**
 * Returns the warnings about the type of copies. `hasPersistentNatives`: some applications here are persistent.
 * `unconverted`: services that Nacos did not let the syncer give their type.
 */
export function persistenceWarnings(
  settings: PersistenceSettings,
  hasPersistentNatives: boolean,
  unconverted: readonly ServiceLocation[],
): readonly Reason[] {
  const warnings: Reason[] = [];
  const { copyType, persistentServices } = settings;
  if (!usesPersistence(settings)) warnings.push(because('nacos-ephemeral-copies'));
  else if (copyType === 'per-service' && hasPersistentNatives && persistentServices.length === 0) {
    warnings.push(because('nacos-persistent-unlisted'));
  }
  if (unconverted.length > 0) {
    const services = unconverted.slice(0, 10).map(groupedName).join(', ');
    warnings.push(because('nacos-unconverted', { count: unconverted.length, services }));
  }
  return warnings;
}

/** Returns the name of a service as Nacos' clients write it. */
export function groupedName({ group, name }: ServiceLocation): string {
  return group === defaultGroup ? name : `${group}@@${name}`;
}
