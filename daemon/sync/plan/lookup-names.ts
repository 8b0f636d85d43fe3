// The name by which consumers look a service up. Kinds of registries differ in which parts of a key they tell apart. Pure.

import type { Service } from '../../model/service.ts';
import { dubboServiceKey } from '../../registry/codec/dubbo.ts';

export const allScopes = ['domain', 'project', 'environment', 'app'] as const;

export interface Naming {
  /** The parts of a key that separate services of the same name. */
  readonly scopes: readonly (typeof allScopes)[number][];
  readonly ignoresCase: boolean;
}

const namings = new Map<string, Naming>([
  ['eureka', { scopes: [], ignoresCase: true }],
  ['consul', { scopes: [], ignoresCase: true }],
  ['zookeeper', { scopes: [], ignoresCase: false }],
  ['nacos', { scopes: ['project', 'app'], ignoresCase: false }],
]);

/** Returns the naming under which services are the same if any of these kinds takes them for the same. */
export function namingOf(...kinds: readonly string[]): Naming {
  const each = kinds.flatMap((kind) => namings.get(kind) ?? []);
  return {
    scopes: allScopes.filter((scope) => each.every(({ scopes }) => scopes.includes(scope))),
    ignoresCase: each.some(({ ignoresCase }) => ignoresCase),
  };
}

/** Returns a text that is equal for all versions of a service, and for all services that consumers cannot tell apart. */
export function lookupName(service: Service, { scopes, ignoresCase }: Naming): string {
  const dubbo = dubboName(service);
  const name = dubbo ?? service.name;
  // The app of a Dubbo service is its provider in ZooKeeper, and its group in Nacos. Consumers name neither.
  const parts = scopes.map((scope) =>
    scope === 'app' && dubbo !== undefined ? '' : service[scope],
  );
  return [...parts, ignoresCase ? name.toLowerCase() : name].join('|');
}

/** Returns `providers:interface:version:group`, without empty parts at its end, for a service of Dubbo. */
export function dubboName({ name, properties }: Service): string | undefined {
  const ofZooKeeper = properties[dubboServiceKey];
  const full = ofZooKeeper === undefined ? name : `providers:${ofZooKeeper}`;
  return full.startsWith('providers:') ? full.replace(/:{1,2}$/, '') : undefined;
}
