// Finds Dubbo's two levels (codec/dubbo/levels.ts) in Nacos: the service of an application, and one service for each
// interface (`providers:…`). Registrations with the same application and host are of the same process.

import { isDeepStrictEqual } from 'node:util';
import type { UnexportedService } from '../../../model/consumer-view.ts';
import { because } from '../../../model/reason.ts';
import type { Group } from '../../assemble.ts';
import {
  preferredApplications,
  skipsInterfaceLevel,
  type Candidate,
  type Registrations,
} from '../../codec/dubbo/levels.ts';
import { isDubboApplication, emptyRevision, revisionKey } from '../../codec/dubbo/metadata.ts';
import { isServing } from './codec.ts';
import { hasStamp } from './metadata-keys.ts';
import { defaultGroup, providersPrefix } from './service-id.ts';
import { locationKey, locationOf, type NacosInstance, type ServiceLocation } from './wire.ts';

/** The service of an application that has providers here. */
interface Application {
  readonly hosts: ReadonlySet<string>;
  /** Changes with its interfaces. */
  readonly revisions: ReadonlySet<string>;
  /** Of the copies in this service whose interfaces consumers can learn. */
  readonly copiedHosts: ReadonlySet<string>;
}

/** The applications in which consumers find an interface, and the hosts of the copies among their instances. */
interface Preferred {
  readonly applications: Set<string>;
  readonly copiedHosts: Set<string>;
}

/** An application with providers that are only registered at application level. */
export interface InstanceOnly {
  readonly group: Group;
  readonly revisions: string;
}

export class DubboLevels {
  readonly #applications = new Map<Group, Application>();
  /** The native providers in the service of an interface: their hosts, by application. */
  readonly #providers = new Map<Group, ReadonlyMap<string, ReadonlySet<string>>>();
  #isDirty = false;
  /** By the group of an interface's service. For a mapping, which names no version, by `interfaceKey`. */
  #preferred = new Map<string, Preferred>();
  #instanceOnly: readonly InstanceOnly[] = [];
  #mappings: ReadonlyMap<Group, readonly string[]> = new Map();

  get instanceOnly(): readonly InstanceOnly[] {
    return this.#instanceOnly;
  }

  /** Takes the list of a service. */
  update(group: Group, instances: readonly NacosInstance[]): void {
    const isInterface = instances[0]?.name.startsWith(providersPrefix) === true;
    this.#put(this.#providers, group, isInterface ? providersIn(instances) : undefined);
    this.#put(this.#applications, group, isInterface ? undefined : applicationIn(instances));
  }

  /** Takes the interfaces of the applications in `instanceOnly`. */
  setMappings(mappings: ReadonlyMap<Group, readonly string[]>): void {
    this.#mappings = mappings;
    this.#isDirty = true;
  }

  /** Evaluates the updates. Returns a test for the services whose `bypassedBy` has changed, if there are any. */
  settle(): ((group: Group) => boolean) | undefined {
    if (!this.#isDirty) return undefined;
    this.#isDirty = false;
    const before = this.#preferred;
    this.#evaluate();
    const changed = new Set(
      [...before.keys(), ...this.#preferred.keys()].filter(
        (key) => !isDeepStrictEqual(before.get(key), this.#preferred.get(key)),
      ),
    );
    if (changed.size === 0) return undefined;
    return (group) => changed.has(group) || changed.has(interfaceKey(locationOf(group)));
  }

  /** Returns the applications that Dubbo 3 consumers call instead of the copy of a provider at `ip` in this service. */
  bypassedBy(location: ServiceLocation, ip: string): readonly string[] {
    if (this.#preferred.size === 0) return [];
    const found = [locationKey(location), interfaceKey(location)].flatMap(
      (key) => this.#preferred.get(key) ?? [],
    );
    if (found.some(({ copiedHosts }) => copiedHosts.has(ip))) return [];
    return [...new Set(found.flatMap(({ applications }) => [...applications]))].sort();
  }

  /**
   * Returns the interfaces of `instanceOnly`. An application whose interfaces are unknown stands for them. If its service
   * holds copies, it also runs at another Nacos. Consumers there have its mappings and call our instances, so nothing is
   * missing.
   */
  unexported(): readonly UnexportedService[] {
    return this.#instanceOnly.flatMap(({ group: key }) => {
      const { group, name: application } = locationOf(key);
      const interfaces = this.#mappings.get(key) ?? [];
      const reason = because('nacos-instance-only', { application });
      const isIntended = this.#applications.get(key)?.copiedHosts.size !== 0;
      return (interfaces.length === 0 ? [application] : interfaces).map((name) => ({
        name: group === defaultGroup ? name : `${group}/${name}`,
        reason,
        ...(isIntended && { isIntended }),
      }));
    });
  }

  #put<T>(map: Map<Group, T>, group: Group, value: T | undefined): void {
    if (isDeepStrictEqual(map.get(group), value)) return;
    this.#isDirty = true;
    if (value === undefined) map.delete(group);
    else map.set(group, value);
  }

  #evaluate(): void {
    this.#preferred = new Map();
    this.#instanceOnly = [];
    if (this.#applications.size === 0) return;
    const registrations = this.#registrations();
    this.#instanceOnly = [...this.#applications]
      .filter(([group]) => skipsInterfaceLevel(registrations, group))
      .map(([group, { revisions }]) => ({ group, revisions: [...revisions].sort().join() }));
    for (const [key, candidate] of this.#candidates()) {
      for (const app of preferredApplications(registrations, [candidate])) this.#prefer(key, app);
    }
  }

  #registrations(): Registrations<Group, string, string> {
    const provided = new Set<string>();
    for (const [group, byApplication] of this.#providers) {
      const location = locationOf(group);
      for (const [name, hosts] of byApplication) {
        for (const host of hosts) provided.add(hostKey({ ...location, name }, host));
      }
    }
    return {
      instancesOf: (app) => this.#applications.get(app)?.hosts ?? [],
      isAtInterfaceLevel: (app, host) => provided.has(hostKey(locationOf(app), host)),
      isAtApplicationLevel: (app, host) => this.#applications.get(app)?.hosts.has(host) === true,
    };
  }

  /** Yields each with its key in `#preferred`. */
  *#candidates(): Generator<[string, Candidate<Group, string>]> {
    for (const [group, byApplication] of this.#providers) {
      const location = locationOf(group);
      for (const [name, providers] of byApplication) {
        yield [group, { app: locationKey({ ...location, name }), providers, isMapped: false }];
      }
    }
    for (const [app, interfaces] of this.#mappings) {
      for (const name of interfaces) {
        const key = locationKey({ ...locationOf(app), name: providersPrefix + name });
        yield [key, { app, providers: [], isMapped: true }];
      }
    }
  }

  #prefer(key: string, app: Group): void {
    const copiedHosts = this.#applications.get(app)?.copiedHosts ?? [];
    const preferred = this.#preferred.get(key) ?? {
      applications: new Set<string>(),
      copiedHosts: new Set<string>(),
    };
    preferred.applications.add(locationOf(app).name);
    for (const host of copiedHosts) preferred.copiedHosts.add(host);
    this.#preferred.set(key, preferred);
  }
}

/** Returns the key of an interface's service without version and group. */
function interfaceKey(location: ServiceLocation): string {
  return locationKey({ ...location, name: location.name.split(':', 2).join(':') });
}

/** Without the group, which can differ between the levels (`nacos.group`). */
function hostKey({ project, name }: ServiceLocation, host: string): string {
  return `${project}\n${name}\n${host}`;
}

function providersIn(
  instances: readonly NacosInstance[],
): ReadonlyMap<string, ReadonlySet<string>> | undefined {
  const providers = new Map<string, Set<string>>();
  for (const { ip, metadata } of instances) {
    const { application = '' } = metadata;
    if (hasStamp(metadata)) continue;
    providers.set(application, (providers.get(application) ?? new Set<string>()).add(ip));
  }
  return providers.size === 0 ? undefined : providers;
}

function applicationIn(instances: readonly NacosInstance[]): Application | undefined {
  const revisionOf = ({ metadata }: NacosInstance): string => metadata[revisionKey] ?? '';
  const called = instances.filter(
    (each) =>
      isDubboApplication(each.metadata) && revisionOf(each) !== emptyRevision && isServing(each),
  );
  const natives = called.filter(({ metadata }) => !hasStamp(metadata));
  if (natives.length === 0) return undefined;
  const revisions = new Set(natives.map(revisionOf));
  // With `remote`, the interfaces are in the configuration of the origin's Nacos, which is not copied.
  const isDescribed = (copy: NacosInstance): boolean =>
    copy.metadata['dubbo.metadata.storage-type'] !== 'remote' || revisions.has(revisionOf(copy));
  const copies = called.filter((each) => hasStamp(each.metadata) && isDescribed(each));
  return {
    hosts: new Set(natives.map(({ ip }) => ip)),
    revisions,
    copiedHosts: new Set(copies.map(({ ip }) => ip)),
  };
}
