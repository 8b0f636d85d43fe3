// Joins Services and their slices, and decodes them to the common model. A group is decoded again only after a change.

import { Emitter } from '../../../../proto/system/emitter.ts';
import type { UnexportedService } from '../../../model/consumer-view.ts';
import { because, type Reason } from '../../../model/reason.ts';
import type { Instance, Service, ServiceKey } from '../../../model/service.ts';
import { serviceFrom } from '../../codec/service-content.ts';
import type { Snapshot } from '../../assemble.ts';
import {
  isConsulAlias,
  isMirror,
  nativeService,
  takesCopies,
  decodeSlice,
  type DecodedSlice,
} from './codec.ts';
import {
  objectKey,
  secondFamilyManager,
  serviceLabel,
  sliceManager,
  type ServiceObject,
  type SliceObject,
} from './wire.ts';
import { withoutAddress, type Selection } from './exporting/left-out.ts';
import { outsideInstances, type AddressContext } from './exporting/outside-address.ts';
import { hasPort } from './exporting/port-order.ts';
import { isOurs } from './ownership.ts';
import { familyIn, familyOf, identityOf, type ObjectName } from './service-id.ts';

interface ViewOptions {
  readonly addressContext: AddressContext;
  readonly selection: Selection;
  interpret(service: ServiceObject): ServiceObject;
  /** Returns `undefined` if the Service of an application is offered to other sites. */
  leftOut(service: ServiceObject): UnexportedService | undefined;
}

/** A Service and its slices. Its key is the Service's, `namespace/name`. */
export interface Group {
  service: ServiceObject | undefined;
  readonly slices: Map<string, SliceObject>;
}

interface DecodedGroup extends Snapshot {
  /** Whether this is the Service of an application that nobody outside can call. */
  readonly unreachable: boolean;
  readonly unexported: UnexportedService | undefined;
  readonly warning: Reason | undefined;
}

/** What is wrong with the Services of applications. */
export interface Problems {
  /** The keys of those that nobody outside can call. */
  readonly unreachable: readonly string[];
  /** These, and all others that are not exported. */
  readonly unexported: readonly UnexportedService[];
  readonly warnings: readonly Reason[];
}

export class View {
  /** A Service of this family (`familyOf`) was created, changed or deleted. */
  readonly serviceChanged = new Emitter<[family: string]>();
  readonly sliceChanged = new Emitter<[key: string, slice: SliceObject | undefined]>();
  readonly #options: ViewOptions;
  readonly #groups = new Map<string, Group>();
  readonly #decoded = new Map<string, DecodedGroup>();
  /** The keys of the groups, by the key of their service without its version. */
  readonly #groupsByFamily = new Map<string, Set<string>>();
  readonly #aliases = new Map<string, ServiceObject>();
  readonly #groupOfSlice = new Map<string, string>();
  readonly #changed = new Set<string>();
  /** `undefined` after a change of an application's Service. */
  #problems: Problems | undefined;

  constructor(options: ViewOptions) {
    this.#options = options;
  }

  group(key: string): Group | undefined {
    return this.#groups.get(key);
  }
  get groupCount(): number {
    return this.#groups.size;
  }
  groupKeys(): Iterable<string> {
    return this.#groups.keys();
  }
  /** Returns the Services that consul-k8s has created for services of its Consul. */
  consulAliases(): Iterable<ServiceObject> {
    return this.#aliases.values();
  }
  /** Decodes a group that was read from the server, by the same rules as the watched ones. */
  decode({ service, slices }: Group): Snapshot {
    return decodeGroup(
      { service: service && this.#options.interpret(service), slices },
      this.#options,
    );
  }
  instance(serviceId: string, instanceId: string): Instance | undefined {
    return this.#decodedAt(groupKeyOf(serviceId))?.instances.find(
      (one) => one.serviceId === serviceId && one.instanceId === instanceId,
    );
  }
  /**
   * Returns the place of a service with this key, whatever its version. A Service with the same
   * version is preferred, then one of an application.
   */
  placeOf(key: ServiceKey, accepts?: (service: ServiceObject) => boolean): ObjectName | undefined {
    const candidates = [...(this.#groupsByFamily.get(familyOf(key)) ?? [])].flatMap((groupKey) => {
      const service = this.#groups.get(groupKey)?.service;
      return service !== undefined && takesCopies(service) && accepts?.(service) !== false
        ? [service]
        : [];
    });
    const exact = candidates.find(
      ({ metadata }) => identityOf(metadata, metadata.annotations).key.version === key.version,
    );
    const native = candidates.find((service) => !isOurs(service));
    const { metadata } = exact ?? native ?? candidates[0] ?? {};
    return metadata && { namespace: metadata.namespace, name: metadata.name };
  }

  setService(key: string, given: ServiceObject | undefined): void {
    const service = given && this.#options.interpret(given);
    if (service !== undefined && isConsulAlias(service)) this.#aliases.set(key, service);
    else this.#aliases.delete(key);
    const group = this.#groupOf(key);
    const before = group.service;
    if (before !== undefined) {
      const keys = this.#groupsByFamily.get(familyIn(before));
      keys?.delete(key);
      if (keys?.size === 0) this.#groupsByFamily.delete(familyIn(before));
    }
    if (isOfApplication(before)) this.#problems = undefined;
    group.service = service;
    if (service !== undefined) {
      const family = familyIn(service);
      const keys = this.#groupsByFamily.get(family) ?? new Set();
      this.#groupsByFamily.set(family, keys.add(key));
    }
    this.#invalidate(key);
    for (const each of [before, service]) {
      if (each !== undefined) this.serviceChanged.emit(familyIn(each));
    }
  }
  /** Returns the key of the slice's group. */
  setSlice(key: string, slice: SliceObject | undefined): string {
    const before = this.#groupOfSlice.get(key);
    const after =
      slice && `${slice.metadata.namespace}/${slice.metadata.labels[serviceLabel] ?? ''}`;
    if (before !== undefined) {
      this.#groups.get(before)?.slices.delete(key);
      this.#invalidate(before);
    }
    if (after === undefined || slice === undefined) this.#groupOfSlice.delete(key);
    else {
      this.#groupOfSlice.set(key, after);
      this.#groupOf(after).slices.set(key, slice);
      this.#invalidate(after);
    }
    this.sliceChanged.emit(key, slice);
    return after ?? before ?? '';
  }
  /** Discards what depends on nodes, Ingresses or ServiceExports. */
  invalidateNatives(): void {
    for (const [key, { service }] of this.#groups) {
      if (isOfApplication(service)) this.#invalidate(key);
    }
  }

  /** Decodes all Services of applications, which may start further watches. */
  problems(): Problems {
    if (this.#problems !== undefined) return this.#problems;
    const unreachable: string[] = [];
    const unexported: UnexportedService[] = [];
    const warnings: Reason[] = [];
    for (const key of this.#groups.keys()) {
      const decoded = this.#decodedAt(key);
      if (decoded?.unreachable === true) unreachable.push(key);
      if (decoded?.unexported !== undefined) unexported.push(decoded.unexported);
      if (decoded?.warning !== undefined) warnings.push(decoded.warning);
    }
    return (this.#problems = { unreachable, unexported, warnings });
  }

  /** Yields the groups that have changed since the last call, by key. One that is gone is empty. */
  *takeChanged(): Generator<readonly [string, Snapshot]> {
    for (const key of this.#changed) {
      yield [key, this.#decodedAt(key) ?? { services: [], instances: [] }];
      this.#changed.delete(key);
    }
  }
  #groupOf(key: string): Group {
    let group = this.#groups.get(key);
    if (group === undefined) {
      group = { service: undefined, slices: new Map() };
      this.#groups.set(key, group);
    }
    return group;
  }
  #invalidate(key: string): void {
    this.#decoded.delete(key);
    this.#changed.add(key);
    const group = this.#groups.get(key);
    if (isOfApplication(group?.service)) this.#problems = undefined;
    if (group?.service === undefined && group?.slices.size === 0) this.#groups.delete(key);
  }
  #decodedAt(key: string): DecodedGroup | undefined {
    const group = this.#groups.get(key);
    if (group === undefined) return undefined;
    let decoded = this.#decoded.get(key);
    if (decoded === undefined) {
      decoded = decodeGroup(group, this.#options);
      this.#decoded.set(key, decoded);
    }
    return decoded;
  }
}

function isOfApplication(service: ServiceObject | undefined): boolean {
  return service !== undefined && !isOurs(service);
}

/** Returns the services and instances of a group. */
function decodeGroup({ service, slices }: Group, options: ViewOptions): DecodedGroup {
  const services = new Map<string, Service>();
  const instances: Instance[] = [];
  const describers = new Map<string, DecodedSlice>();
  const plain: SliceObject[] = [];
  for (const slice of slices.values()) {
    const described = decodeSlice(slice);
    if (described === undefined) {
      if (slice.metadata.labels[sliceManager] !== secondFamilyManager && !isMirror(slice))
        plain.push(slice);
      continue;
    }
    instances.push(described.instance);
    const { serviceId } = described.instance;
    const describer = describers.get(serviceId);
    if (describer === undefined || describesBetter(described, describer))
      describers.set(serviceId, described);
  }
  const isNative = service !== undefined && !isOurs(service);
  let unexported = isNative ? options.leftOut(service) : undefined;
  const isExported = isNative && unexported === undefined;
  const native = isNative ? nativeService(service) : undefined;
  const { serviceId = '', version = '' } = native ?? {};
  if (native !== undefined && (isExported || describers.has(serviceId))) {
    services.set(serviceId, native);
  }
  let unreachable = false;
  let warning: Reason | undefined;
  if (isExported) {
    const own = outsideInstances(service, plain, options.addressContext);
    const isCalled =
      service.spec.type === 'ExternalName' || plain.some(({ endpoints }) => endpoints.length > 0);
    const name = objectKey(service.metadata);
    unreachable = own.length === 0 && isCalled;
    if (unreachable)
      unexported = withoutAddress(service, options.selection, options.addressContext);
    const { port } = service.metadata.annotations;
    if (port !== undefined && !hasPort(service, port)) {
      warning = because('kubernetes-unknown-port', { service: name, port });
    }
    instances.push(...own.map((one) => ({ ...one, serviceId, version })));
  }
  for (const [id, { identity, content, origin }] of describers) {
    if (!services.has(id)) services.set(id, serviceFrom(identity.key, id, content, origin));
  }
  // After a cluster has lost its data, its Services have other ids.
  const uid = service?.metadata.uid;
  const registered = () => (uid === '' ? undefined : uid);
  return {
    services: [...services.values()],
    instances,
    registered,
    unreachable,
    unexported,
    warning,
  };
}

/**
 * Returns whether `left` is preferred to describe the service. Instances of applications are
 * preferred to copies.
 */
function describesBetter(left: DecodedSlice, right: DecodedSlice): boolean {
  if ((left.origin === undefined) !== (right.origin === undefined))
    return left.origin === undefined;
  return left.instance.instanceId < right.instance.instanceId;
}

/** Returns the key of the group that a service id or an instance key belongs to. */
export function groupKeyOf(id: string): string {
  return id.split(/[:/]/, 2).join('/');
}
