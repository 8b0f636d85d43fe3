// Decides whether copies are ephemeral or persistent. Nacos gives a service the type of its first instance, and rejects
// instances of the other type, so copies must have the type of the applications that may register there. Pure.

import { canaryKey } from '../../../model/canary.ts';
import { because, type Reason } from '../../../model/reason.ts';
import type { NacosSettings } from './options.ts';
import { defaultGroup } from './service-id.ts';
import type { ServiceLocation } from './wire.ts';

type InstanceType = 'ephemeral' | 'persistent';
export type PersistenceSettings = Pick<NacosSettings, 'copyType' | 'persistentServices'>;

/** A service that keeps the wrong type: Nacos has refused its deletion, or that would lose an operator's settings. */
export interface Unconverted {
  readonly location: ServiceLocation;
  readonly cause: 'refused' | 'configured';
}

/** A service in which applications are registered. */
export interface NativeService {
  readonly location: ServiceLocation;
  readonly isPersistent: boolean;
}

const maxNamed = 10;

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
 * Returns the warnings about the type of copies. They name the services whose applications Nacos would reject if the
 * copies were there first.
 */
export function persistenceWarnings(
  settings: PersistenceSettings,
  nativeServices: () => readonly NativeService[],
  unconverted: readonly Unconverted[],
): readonly Reason[] {
  const mistyped = (usesPersistence(settings) ? nativeServices() : []).filter(
    ({ location, isPersistent }) =>
      isPersistent !== (wantedType(settings, location) === 'persistent'),
  );
  const byCode = [
    ['nacos-persistent-unlisted', mistyped.filter(({ isPersistent }) => isPersistent)],
    ['nacos-ephemeral-listed', mistyped.filter(({ isPersistent }) => !isPersistent)],
    ['nacos-unconverted', unconverted.filter(({ cause }) => cause === 'refused')],
    ['nacos-configured', unconverted.filter(({ cause }) => cause === 'configured')],
  ] as const;
  const warnings = usesPersistence(settings) ? [] : [because('nacos-ephemeral-copies')];
  for (const [code, found] of byCode) {
    const names = found.map(({ location }) => groupedName(location)).sort();
    const services = names.slice(0, maxNamed).join(', ') + (names.length > maxNamed ? ', …' : '');
    if (names.length > 0) warnings.push(because(code, { count: names.length, services }));
  }
  return warnings;
}

/** Returns the name of a service as Nacos' clients write it. */
export function groupedName({ group, name }: ServiceLocation): string {
  return group === defaultGroup ? name : `${group}@@${name}`;
}
