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
  readonly #instances = new Map<string, InstanceRecord<Data>>();
  readonly #missing = new Map<string, Missing<InstanceRecord<Data>>>();
  readonly #canaries = new Set<InstanceRecord<Data>>();
  readonly #services = new Map<string, ServiceRecord<Data>>();
  readonly #serviceIdsByKey = new Map<string, string>();
  /** The services that have instances. */
  readonly #groups = new Map<Group, Set<ServiceRecord<Data>>>();
  readonly #newest = new NewestRegistrations(() => this.#registrations());
  #copies = 0;

  get size(): number {
    return this.#instances.size;
  }
  get listed(): number {
    let listed = this.#instances.size - this.#missing.size;
    for (const canary of this.#canaries) if (canary.listed) listed -= 1;
    return listed;
  }
  get listedNatives(): number {
    let natives = this.#instances.size - this.#copies;
    for (const { item } of this.#missing.values()) if (item.origin === undefined) natives -= 1;
    return natives;
  }
  get missing(): ReadonlyMap<string, Missing<InstanceRecord<Data>>> {
    return this.#missing;
  }

  get(key: string): InstanceRecord<Data> | undefined {
    return this.#instances.get(key);
  }
  find(ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>): InstanceRecord<Data> | undefined {
    return this.#services.get(ref.serviceId)?.instances.get(ref.instanceId);
  }
  entries(group?: Group): Iterable<InstanceRecord<Data>> {
    return group === undefined ? this.#instances.values() : this.#membersOf(group);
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
      const record = this.#instances.get(key);
      return record?.listed === true ? record.registration : undefined;
    });
  }

  invalidate(key: string): void {
    const record = this.#instances.get(key);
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
    this.#instances.set(record.key, record);
  }

  /** Updates the fields that follow from the content of an instance. */
  setContent(record: InstanceRecord<Data>, instance: Instance, hash: number): void {
    record.hash = hash;
    if (record.origin !== undefined) this.#copies -= 1;
    record.origin = readInstanceStamp(instance.properties)?.originCluster;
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
    if (this.#instances.get(key) !== record) return;
    this.#instances.delete(key);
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

  *#membersOf(group: Group): Generator<InstanceRecord<Data>> {
    for (const { instances } of this.#groups.get(group) ?? []) yield* instances.values();
  }

  *#registrations(): Generator<readonly [string, string]> {
    for (const { key, registration } of this.#instances.values()) {
      if (registration !== undefined) yield [key, registration];
    }
  }
}
