// Combines Services, slices and their surroundings into one view in the common model. Parts that
// did not change are not computed again.

import type { Instance, Service, ServiceKey } from '../../../model/service.ts';
import { serviceFrom } from '../../codec/service-content.ts';
import type { Snapshot } from '../../informer/snapshot-feed.ts';
import { isOurs, nativeService, takesCopies, decodeSlice, type DecodedSlice } from './codec.ts';
import { serviceLabel, type ServiceObject, type SliceObject } from './wire.ts';
import { outsideInstances, type AddressContext } from './outside-address.ts';
import { familyOf, identityOf, type ObjectName } from './service-id.ts';

interface ViewParts {
  readonly addressContext: AddressContext;
  /** Returns whether the Service of an application is offered to other sites. */
  isExported(service: ServiceObject): boolean;
}

/** The Service at one place, and its slices. */
export interface Group {
  service: ServiceObject | undefined;
  readonly slices: Map<string, SliceObject>;
}

interface Made extends Snapshot {
  /** Whether this is the Service of an application that nobody outside can call. */
  readonly unreachable: boolean;
}

export class View {
  readonly parts: ViewParts;
  readonly #groups = new Map<string, Group>();
  readonly #made = new Map<string, Made>();
  /** The places of Services, by the key of a service without its version. */
  readonly #places = new Map<string, Set<string>>();
  readonly #placeOfSlice = new Map<string, string>();

  constructor(parts: ViewParts) {
    this.parts = parts;
  }

  group(key: string): Group | undefined {
    return this.#groups.get(key);
  }
  groups(): IterableIterator<[string, Group]> {
    return this.#groups.entries();
  }
  /** Returns the service as the server last reported it. */
  service(serviceId: string): Service | undefined {
    const [namespace = '', name = ''] = serviceId.split(':');
    return this.#madeOf(`${namespace}/${name}`)?.services.find(
      (one) => one.serviceId === serviceId,
    );
  }
  instance(serviceId: string, instanceId: string): Instance | undefined {
    const [namespace = '', name = ''] = serviceId.split(':');
    return this.#madeOf(`${namespace}/${name}`)?.instances.find(
      (one) => one.serviceId === serviceId && one.instanceId === instanceId,
    );
  }
  /**
   * Returns the place of a service with this key, whatever its version. A Service with the same
   * version is preferred, then one of an application.
   */
  placeOf(key: ServiceKey): ObjectName | undefined {
    const places = [...(this.#places.get(familyOf(key)) ?? [])].flatMap((text) => {
      const service = this.#groups.get(text)?.service;
      return service !== undefined && takesCopies(service) ? [service] : [];
    });
    const exact = places.find(
      ({ metadata }) => identityOf(metadata, metadata.annotations).key.version === key.version,
    );
    const native = places.find((service) => !isOurs(service));
    const { metadata } = exact ?? native ?? places[0] ?? {};
    return metadata && { namespace: metadata.namespace, name: metadata.name };
  }

  setService(key: string, service: ServiceObject | undefined): void {
    const group = this.#groupOf(key);
    const before = group.service;
    if (before !== undefined) this.#places.get(familyAt(before))?.delete(key);
    group.service = service;
    if (service !== undefined) {
      const family = familyAt(service);
      const places = this.#places.get(family) ?? new Set();
      this.#places.set(family, places.add(key));
    }
    this.#touch(key);
  }
  /** Returns the place of its Service. */
  setSlice(key: string, slice: SliceObject | undefined): string {
    const before = this.#placeOfSlice.get(key);
    const now = slice && `${slice.metadata.namespace}/${slice.metadata.labels[serviceLabel] ?? ''}`;
    if (before !== undefined) {
      this.#groups.get(before)?.slices.delete(key);
      this.#touch(before);
    }
    if (now === undefined || slice === undefined) this.#placeOfSlice.delete(key);
    else {
      this.#placeOfSlice.set(key, now);
      this.#groupOf(now).slices.set(key, slice);
      this.#touch(now);
    }
    return now ?? before ?? '';
  }
  /**
   * Call this when nodes or ingresses have changed. The services of applications are then computed
   * again.
   */
  surroundingsChanged(): void {
    for (const [key, { service }] of this.#groups) {
      if (service !== undefined && !isOurs(service)) this.#made.delete(key);
    }
  }

  /** Returns everything, and the Services of applications that nobody outside can call. */
  snapshot(): Snapshot & { readonly unreachable: readonly string[] } {
    const all = [...this.#groups.keys()].map((key) => ({ key, made: this.#madeOf(key) }));
    return {
      services: all.flatMap(({ made }) => made?.services ?? []),
      instances: all.flatMap(({ made }) => made?.instances ?? []),
      unreachable: all.flatMap(({ key, made }) => (made?.unreachable === true ? [key] : [])),
      // After a cluster has lost its data, its Services have other ids.
      registered: ({ serviceId }) => this.#uidAt(serviceId),
    };
  }

  #uidAt(serviceId: string): string | undefined {
    const [namespace = '', name = ''] = serviceId.split(':');
    const { uid = '' } = this.#groups.get(`${namespace}/${name}`)?.service?.metadata ?? {};
    return uid === '' ? undefined : uid;
  }
  #groupOf(key: string): Group {
    let group = this.#groups.get(key);
    if (group === undefined) {
      group = { service: undefined, slices: new Map() };
      this.#groups.set(key, group);
    }
    return group;
  }
  #touch(key: string): void {
    this.#made.delete(key);
    const group = this.#groups.get(key);
    if (group?.service === undefined && group?.slices.size === 0) this.#groups.delete(key);
  }
  #madeOf(key: string): Made | undefined {
    const group = this.#groups.get(key);
    if (group === undefined) return undefined;
    let made = this.#made.get(key);
    if (made === undefined) {
      made = makeGroup(group, this.parts);
      this.#made.set(key, made);
    }
    return made;
  }
}

/** Returns the services and instances at one place in the common model. */
export function makeGroup({ service, slices }: Group, parts: ViewParts): Made {
  const services = new Map<string, Service>();
  const instances: Instance[] = [];
  const speakers = new Map<string, DecodedSlice>();
  const plain: SliceObject[] = [];
  for (const slice of slices.values()) {
    const told = decodeSlice(slice);
    if (told === undefined) {
      plain.push(slice);
      continue;
    }
    instances.push(told.instance);
    const { serviceId } = told.instance;
    const speaker = speakers.get(serviceId);
    if (speaker === undefined || speaksBefore(told, speaker)) speakers.set(serviceId, told);
  }
  const isNative = service !== undefined && !isOurs(service);
  const isExported = isNative && parts.isExported(service);
  const native = isNative ? nativeService(service) : undefined;
  const { serviceId = '', version = '' } = native ?? {};
  if (native !== undefined && (isExported || speakers.has(serviceId))) {
    services.set(serviceId, native);
  }
  let unreachable = false;
  if (isExported) {
    const own = outsideInstances(service, plain, parts.addressContext);
    const isCalled = plain.some(({ endpoints }) => endpoints.length > 0);
    unreachable = own.length === 0 && isCalled;
    instances.push(...own.map((one) => ({ ...one, serviceId, version })));
  }
  for (const [id, { identity, content, origin }] of speakers) {
    if (!services.has(id)) services.set(id, serviceFrom(identity.key, id, content, origin));
  }
  return { services: [...services.values()], instances, unreachable };
}

/**
 * Returns whether `left` is preferred to describe the service. Instances of applications are
 * preferred to copies.
 */
function speaksBefore(left: DecodedSlice, right: DecodedSlice): boolean {
  if ((left.origin === undefined) !== (right.origin === undefined))
    return left.origin === undefined;
  return left.instance.instanceId < right.instance.instanceId;
}

function familyAt({ metadata }: ServiceObject): string {
  return familyOf(identityOf(metadata, metadata.annotations).key);
}
