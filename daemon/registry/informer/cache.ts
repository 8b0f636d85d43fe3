// The instances and services of a registry, or of one tenant, with their indexes. What the registry no longer lists
// stays here as missing until its removal is proven. The cache decides nothing.

import { isCanary } from '../../model/canary.ts';
import {
  addressText,
  serviceKeyText,
  type Instance,
  type Service,
  type ServiceKey,
} from '../../model/service.ts';
import { readInstanceStamp } from '../../model/stamp.ts';
import { sharedText } from '../../support/compact-strings.ts';
import { hash52 } from '../../support/hash.ts';
import { contentText } from '../codec/instance-fields.ts';
import type { InstanceRef } from '../driver.ts';
import { InstanceRecord, ServiceRecord, unreadHash, type Missing } from './cache-records.ts';
import { hasKept, NewestRegistrations } from './markers.ts';
import type { CacheView, Group } from './source.ts';

/** Returns the hash by which the cache recognises unchanged content. */
export function hashOf(instance: Instance): number {
  return hash52(contentText(instance));
}

export class Cache<Data> implements CacheView<Data> {
  /** The other instances are found through their services. */
  readonly #byOwnKey = new Map<string, InstanceRecord<Data>>();
  readonly #missing = new Map<string, Missing<InstanceRecord<Data>>>();
  readonly #canaries = new Set<InstanceRecord<Data>>();
  readonly #services = new Map<string, ServiceRecord<Data>>();
  readonly #serviceIdsByKey = new Map<string, string>();
  /** The services that have instances. */
  readonly #groups = new Map<Group, Set<ServiceRecord<Data>>>();
  readonly #newest = new NewestRegistrations(() => this.#registrations());
  #size = 0;
  #copies = 0;

  get size(): number {
    return this.#size;
  }
  get copies(): number {
    return this.#copies;
  }
  get listed(): number {
    let listed = this.#size - this.#missing.size;
    for (const canary of this.#canaries) if (canary.listed) listed -= 1;
    return listed;
  }
  get listedNatives(): number {
    let natives = this.#size - this.#copies;
    for (const { item } of this.#missing.values()) if (item.origin === undefined) natives -= 1;
    return natives;
  }
  get missing(): ReadonlyMap<string, Missing<InstanceRecord<Data>>> {
    return this.#missing;
  }

  get(key: string): InstanceRecord<Data> | undefined {
    const own = this.#byOwnKey.get(key);
    if (own !== undefined || this.#byOwnKey.size === this.#size) return own;
    // Both ids of an `instanceKey` may contain slashes.
    for (let at = key.indexOf('/'); at !== -1; at = key.indexOf('/', at + 1)) {
      const record = this.instancesOf(key.slice(0, at))?.get(key.slice(at + 1));
      if (record !== undefined && record.ownKey === undefined) return record;
    }
    return undefined;
  }
  find(ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>): InstanceRecord<Data> | undefined {
    return this.#services.get(ref.serviceId)?.instances.get(ref.instanceId);
  }
  entries(group?: Group): Iterable<InstanceRecord<Data>> {
    return group === undefined ? this.#all() : this.#membersOf(group);
  }
  groups(): Iterable<Group> {
    return this.#groups.keys();
  }
  sizeOf(group: Group): number {
    let size = 0;
    for (const { instances } of this.#groups.get(group) ?? []) size += instances.size;
    return size;
  }
  hasNatives(group: Group): boolean {
    for (const { origin } of this.#membersOf(group)) if (origin === undefined) return true;
    return false;
  }
  services(): Iterable<ServiceRecord<Data>> {
    return this.#services.values();
  }
  get serviceCount(): number {
    return this.#services.size;
  }
  serviceRecord(serviceId: string): ServiceRecord<Data> | undefined {
    return this.#services.get(serviceId);
  }
  service(serviceId: string): Service | undefined {
    return this.#services.get(serviceId)?.service;
  }
  instancesOf(serviceId: string): ReadonlyMap<string, InstanceRecord<Data>> | undefined {
    return this.#services.get(serviceId)?.instances;
  }
  serviceIdOf(key: ServiceKey): string | undefined {
    return this.#serviceIdsByKey.get(serviceKeyText(key));
  }
  isCanary(record: InstanceRecord<Data>): boolean {
    return this.#canaries.has(record);
  }
  markers(): readonly string[] {
    return this.#newest.markers;
  }
  /** Whether the registry still lists the registration that a marker names. */
  hasKept(marker: string): boolean {
    return hasKept(marker, (key) => {
      const record = this.get(key);
      return record?.listed === true ? record.registration : undefined;
    });
  }

  invalidate(key: string): void {
    const record = this.get(key);
    if (record !== undefined) record.hash = unreadHash;
  }

  addService(serviceId: string, key: ServiceKey): ServiceRecord<Data> {
    const record = new ServiceRecord<Data>(serviceId, key);
    this.#services.set(serviceId, record);
    this.#serviceIdsByKey.set(serviceKeyText(key), serviceId);
    return record;
  }

  removeService({ serviceId, key }: ServiceRecord<Data>): void {
    this.#services.delete(serviceId);
    const keyText = serviceKeyText(key);
    if (this.#serviceIdsByKey.get(keyText) === serviceId) this.#serviceIdsByKey.delete(keyText);
  }

  add(record: InstanceRecord<Data>, group: Group): void {
    const { parent } = record;
    if (parent.instances.size === 0) {
      parent.group = group;
      this.#groups.set(group, (this.#groups.get(group) ?? new Set<typeof parent>()).add(parent));
    }
    parent.instances.set(record.instanceId, record);
    if (record.ownKey !== undefined) this.#byOwnKey.set(record.ownKey, record);
    this.#size += 1;
  }

  /** Updates the fields that follow from the content of an instance. */
  setContent(record: InstanceRecord<Data>, instance: Instance, hash: number): void {
    record.hash = hash;
    if (record.origin !== undefined) this.#copies -= 1;
    const origin = readInstanceStamp(instance.properties)?.originCluster;
    record.origin = origin && sharedText(origin);
    if (record.origin !== undefined) this.#copies += 1;
    const hasAddress = record.origin === undefined && instance.endpoints.length > 0;
    record.address = hasAddress ? hash52(addressText(instance)) : undefined;
    if (isCanary(instance)) this.#canaries.add(record);
    else this.#canaries.delete(record);
  }

  setRegistration(record: InstanceRecord<Data>, registration: string | undefined): void {
    if (record.registration === registration || this.#canaries.has(record)) return;
    record.registration = registration;
    this.#newest.changed(record.key, registration);
  }

  setMissing(record: InstanceRecord<Data>, missing: Missing<typeof record> | undefined): void {
    record.missing = missing;
    if (missing === undefined) this.#missing.delete(record.key);
    else this.#missing.set(record.key, missing);
  }

  remove(record: InstanceRecord<Data>): void {
    const { key, parent } = record;
    const held = record.ownKey === undefined ? this.find(record) : this.#byOwnKey.get(key);
    if (held !== record) return;
    if (record.ownKey !== undefined) this.#byOwnKey.delete(key);
    this.#size -= 1;
    if (record.origin !== undefined) this.#copies -= 1;
    this.#missing.delete(key);
    this.#canaries.delete(record);
    this.#newest.changed(key, undefined);
    parent.instances.delete(record.instanceId);
    if (parent.instances.size > 0) return;
    const services = this.#groups.get(parent.group);
    services?.delete(parent);
    if (services?.size === 0) this.#groups.delete(parent.group);
  }

  *#all(): Generator<InstanceRecord<Data>> {
    yield* this.#byOwnKey.values();
    if (this.#byOwnKey.size === this.#size) return;
    for (const { instances } of this.#services.values()) {
      for (const record of instances.values()) if (record.ownKey === undefined) yield record;
    }
  }

  *#membersOf(group: Group): Generator<InstanceRecord<Data>> {
    for (const { instances } of this.#groups.get(group) ?? []) yield* instances.values();
  }

  *#registrations(): Generator<readonly [string, string]> {
    for (const record of this.#all()) {
      if (record.registration !== undefined) yield [record.key, record.registration];
    }
  }
}
