// Which services are the same for the consumers of a kind of registry. This is what is known of other sites, whose
// drivers cannot be asked. Pure.

import type { Instance, Service } from '../../model/service.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import type { RegistryDriver } from '../../registry/driver.ts';
import { dubboName, interfaceOf, isDubbo, isLongName } from '../rules/dubbo-names.ts';

export const allScopes = ['domain', 'project', 'environment', 'app'] as const;
export type Scope = (typeof allScopes)[number];

export interface Naming {
  /** The parts of a key that separate services of the same name for all consumers. */
  readonly scopes: readonly Scope[];
  /** Those that do so for some consumers only. */
  readonly optionalScopes?: readonly Scope[];
  readonly ignoresCase: boolean;
}

const namings = new Map<string, Naming>([
  ['eureka', { scopes: [], ignoresCase: true }],
  ['consul', { scopes: [], ignoresCase: true }],
  // java-chassis has these two, and Spring Cloud has none.
  ['zookeeper', { scopes: [], optionalScopes: ['environment', 'app'], ignoresCase: false }],
  ['nacos', { scopes: ['project', 'app'], ignoresCase: false }],
]);

/** Whether consumers ask for every service in lower case, because its name is a DNS label. */
export function lowersCase(kind: string): boolean {
  return kind === 'kubernetes';
}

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

export type NamingDriver = Pick<RegistryDriver, 'kind' | 'ignoresCase' | 'consumerView'>;

export interface NameHere {
  /** What consumers here ask for. */
  readonly name: string;
  /** Equal for all that they get together. */
  readonly together: string;
}

/** Returns `undefined` if consumers here cannot get the instance. */
export function nameAt(
  { consumerView, kind, ignoresCase }: NamingDriver,
  instance: Instance,
  service: Service,
): NameHere | undefined {
  try {
    const seen = consumerView?.(instance, service);
    if (seen !== undefined && seen.target === undefined) return undefined;
    const name = seen?.name ?? lookupName(service, namingOf(kind));
    // Dubbo's consumers choose providers by their group, even where all groups have one name.
    const together = [ignoresCase === true ? name.toLowerCase() : name, dubboGroupOf(service)];
    return { name, together: together.join('\n') };
  } catch {
    // A driver's fault must not stop the planning. measure/consumer-views.ts reports it.
    return undefined;
  }
}

/** The site where a service is registered. */
export interface Home {
  readonly cluster: string;
  /** Both are `undefined` if its syncer does not say. */
  readonly kind: string | undefined;
  readonly ignoresCase: boolean | undefined;
}

export interface ServiceAtHome {
  readonly home: Home;
  readonly service: Service;
}

/** Returns what keeps two services apart for the consumers at their homes; nothing if they may be one service. */
export function partsApart(one: ServiceAtHome, other: ServiceAtHome): readonly (Scope | 'name')[] {
  const scopes = allScopes.filter((scope) => isApartBy(scope, one, other));
  const folds = one.home.ignoresCase !== false || other.home.ignoresCase !== false;
  const [left, right] = [one, other].map(({ service }) => {
    const name = nameInAllVersions(service);
    return folds ? name.toLowerCase() : name;
  });
  return left === right ? scopes : [...scopes, 'name'];
}

/** Returns the name or, for Dubbo, the interface and the group that its consumers ask for. */
function nameInAllVersions(service: Service): string {
  const name = interfaceOf(service);
  return name === undefined ? service.name : `${name}:${dubboGroupOf(service)}`;
}

/** Returns the group in the URLs of a Dubbo service, which is not its group in a Nacos. */
function dubboGroupOf(service: Service): string {
  return dubboName(service)?.split(':')[3] ?? '';
}

/** Returns the parts of its key by which consumers at home may tell a service from others. */
export function scopesInUse(service: ServiceAtHome): readonly Scope[] {
  return allScopes.filter((scope) => useOf(scope, service) !== 'never');
}

function isApartBy(scope: Scope, one: ServiceAtHome, other: ServiceAtHome): boolean {
  const values = [one.service[scope], other.service[scope]];
  if (values[0] === values[1]) return false;
  const uses = [useOf(scope, one), useOf(scope, other)];
  if (uses.includes('never')) return false;
  if (!values.includes(defaultKey[scope])) return true;
  // An application that names its app in one kind of registry often has the default in another kind.
  const { cluster, kind } = one.home;
  const isAlike =
    cluster === other.home.cluster || (kind !== undefined && kind === other.home.kind);
  return isAlike && !uses.includes('optional');
}

function useOf(scope: Scope, { home, service }: ServiceAtHome): 'always' | 'optional' | 'never' {
  // Outside a Nacos, the app of a Dubbo service is its provider, which no consumer names.
  const isProvider = isDubbo(service) && !isLongName(service.name);
  if (scope === 'app' && isProvider && home.kind !== 'nacos') return 'never';
  const naming = namings.get(home.kind ?? '');
  if (naming === undefined || naming.scopes.includes(scope)) return 'always';
  return naming.optionalScopes?.includes(scope) === true ? 'optional' : 'never';
}
