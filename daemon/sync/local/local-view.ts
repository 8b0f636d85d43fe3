// The content of the local registry, native instances and copies, as last read by the driver or written by us, with the
// indexes that planning needs.

import {
  serviceKeyText,
  withoutVersion,
  type Instance,
  type Service,
} from '../../model/service.ts';
import {
  isAlias,
  readInstanceStamp,
  readServiceStamp,
  type InstanceStamp,
} from '../../model/stamp.ts';
import { hasSameContent, hasSameEndpoints } from '../../registry/codec/instance-fields.ts';
import type { RegistryChange, ServiceRef } from '../../registry/driver.ts';
import { copyHash } from '../rules/copy.ts';
import { roughName } from '../rules/dubbo-names.ts';
import { AdoptedCopies, type AdoptedCopy } from './adopted-copies.ts';
import { CopyAddresses } from './copy-addresses.ts';
import { CopyCounts } from './copy-counts.ts';
import { KeysByName } from './keys-by-name.ts';

/** An instance in the local registry that a syncer wrote. */
export interface LocalCopy {
  readonly instance: Instance;
  readonly stamp: InstanceStamp;
  /** `copyHash` of the content. */
  readonly hash: number;
}

/** Its stamp is read from the properties when it is needed, so that it is not in memory twice. */
class StampedCopy implements LocalCopy {
  readonly instance: Instance;
  readonly hash: number;

  constructor(instance: Instance, hash: number) {
    this.instance = instance;
    this.hash = hash;
  }

  get stamp(): InstanceStamp {
    const stamp = readInstanceStamp(this.instance.properties);
    if (stamp === undefined) throw new TypeError(`${this.instance.instanceId} is not a copy`);
    return stamp;
  }
}

export interface CopyName {
  readonly service: string;
  /** The first one; empty if it has none. */
  readonly endpoint: string;
}

/** A service in the local registry, and its instances by their local ids. */
export interface LocalService {
  readonly keyText: string;
  readonly service: Service;
  /** The site that it was made from; `undefined` for a native service. */
  readonly madeBy: string | undefined;
  readonly natives: ReadonlyMap<string, Instance>;
  readonly copies: ReadonlyMap<string, LocalCopy>;
  /** Grows with each change of the service or its instances. */
  readonly revision: number;
  /** The copies that we have given other endpoints under the same id. Some callers keep using the former ones. */
  readonly readdressed?: ReadonlySet<string>;
}

interface Entry {
  keyText: string;
  service: Service;
  madeBy: string | undefined;
  readonly natives: Map<string, Instance>;
  readonly copies: Map<string, LocalCopy>;
  revision: number;
  readdressed?: Set<string>;
}

/** Finds services by their id, which is unique in a registry, and by their key. */
export class LocalView {
  /** Called when a service has lost an instance; with `copy` if it was one. */
  onRemoved:
    | ((local: LocalService, instance: Instance, copy: LocalCopy | undefined) => void)
    | undefined;
  readonly addresses = new CopyAddresses();
  readonly #byId = new Map<string, Entry>();
  readonly #byKey = new Map<string, Entry>();
  /** `withoutVersion` → the service in each of its versions. */
  readonly #versions = new Map<string, Set<Entry>>();
  /** By `roughName`. */
  readonly #namesakes = new KeysByName();
  readonly #nativeNamesakes = new KeysByName();
  readonly #counts = new CopyCounts();
  readonly #adopted = new AdoptedCopies();
  #natives = 0;
  #nativeChanges = 0;
  #newestEpoch = 0;

  /** Adds to a change the instances that disappear together with removed services. */
  complete(change: RegistryChange): RegistryChange {
    if (change.removedServices.length === 0) return change;
    const implied = change.removedServices.flatMap((ref) => {
      const entry = this.#byId.get(ref.serviceId);
      const ids = entry === undefined ? [] : [...entry.natives.keys(), ...entry.copies.keys()];
      return ids.map((instanceId) => ({ ...ref, instanceId }));
    });
    return { ...change, removedInstances: [...change.removedInstances, ...implied] };
  }

  get isEmpty(): boolean {
    return this.#byId.size === 0;
  }

  /**
   * Applies a reading of the driver, and returns the keys of the changed services. `lost` is called with each copy that
   * vanished from the registry or changed there.
   */
  apply(change: RegistryChange, lost?: (copy: LocalCopy) => void): ReadonlySet<string> {
    const affected = new Set<string>();
    const note = (keyText: string | undefined): void => {
      if (keyText !== undefined) affected.add(keyText);
    };
    for (const service of change.services) {
      note(this.#byId.get(service.serviceId)?.keyText);
      note(this.putService(service));
    }
    for (const instance of change.instances) {
      // The registry shows what we have just written: nothing to do.
      if (this.#isKnownCopy(instance)) continue;
      const before = this.copy(instance);
      if (before !== undefined) lost?.(before);
      note(this.putInstance(instance));
    }
    for (const ref of change.removedInstances) {
      const before = this.copy(ref);
      if (before !== undefined) lost?.(before);
      note(this.removeInstance(ref.serviceId, ref.instanceId));
    }
    for (const { serviceId } of change.removedServices) note(this.removeService(serviceId));
    return affected;
  }

  byKey(keyText: string): LocalService | undefined {
    return this.#byKey.get(keyText);
  }
  byId(serviceId: string): LocalService | undefined {
    return this.#byId.get(serviceId);
  }
  services(): Iterable<LocalService> {
    return this.#byId.values();
  }
  /** Returns the service in each of its versions. */
  versionsOf(keyText: string): Iterable<LocalService> {
    return this.#versions.get(withoutVersion(keyText)) ?? [];
  }
  /** Returns the keys of the services with this `roughName`. */
  namesakes(name: string): Iterable<string> {
    return this.#namesakes.keysOf(name);
  }
  /** Returns those of them that have natives. */
  nativeNamesakes(name: string): Iterable<string> {
    return this.#nativeNamesakes.keysOf(name);
  }
  /** Whether all services with this `roughName` are versions of `family`. */
  hasOnlyFamily(name: string, family: string): boolean {
    return this.#namesakes.hasOnlyFamily(name, family);
  }
  /** How many services there are, if their versions count as one. */
  get serviceNames(): number {
    return this.#versions.size;
  }
  copy({
    serviceId,
    instanceId,
  }: Pick<Instance, 'serviceId' | 'instanceId'>): LocalCopy | undefined {
    return this.#byId.get(serviceId)?.copies.get(instanceId);
  }

  /** Returns the adopted copy of an instance of a peer, in whichever service it is. */
  adopted(site: string, instanceId: string): AdoptedCopy | undefined {
    return this.#adopted.get(site, instanceId);
  }

  /** Returns the `keyText` of each service that contains copies from `site`. */
  keysWithCopiesOf(site: string): Iterable<string> {
    return this.copyCounts.get(site)?.keys() ?? [];
  }
  /** By site, and then by `keyText`. */
  get copyCounts(): ReadonlyMap<string, ReadonlyMap<string, number>> {
    return this.#counts.bySite;
  }
  copiesOf(site: string): number {
    return this.#counts.total(site);
  }
  /** Returns how many of `copiesOf` repeat another copy under a second spelling. */
  aliasesOf(site: string): number {
    return this.#counts.aliases(site);
  }
  /** Returns the service and the address by which people know these copies, by the copy's id. */
  namesOf(copyIds: ReadonlySet<string>): ReadonlyMap<string, CopyName> {
    const names = new Map<string, CopyName>();
    for (const { service, copies } of copyIds.size === 0 ? [] : this.#byId.values()) {
      for (const [id, { instance }] of copies) {
        if (!copyIds.has(id)) continue;
        names.set(id, { service: service.name, endpoint: instance.endpoints[0] ?? '' });
      }
    }
    return names;
  }
  /** Returns the sites from which there are copies. */
  clusters(): Iterable<string> {
    return this.copyCounts.keys();
  }
  get nativeInstances(): number {
    return this.#natives;
  }
  /** Grows whenever a native instance comes, changes or goes. */
  get nativeChanges(): number {
    return this.#nativeChanges;
  }
  *natives(): Iterable<Instance> {
    for (const { natives } of this.#byId.values()) yield* natives.values();
  }
  /** The highest epoch in any stamp so far. */
  get newestEpoch(): number {
    return this.#newestEpoch;
  }

  /** Puts a service; returns its key. */
  putService(service: Service): string {
    const keyText = serviceKeyText(service);
    const madeBy = readServiceStamp(service.properties);
    const entry = this.#byId.get(service.serviceId);
    if (entry === undefined) {
      const made = { keyText, service, madeBy, natives: new Map(), copies: new Map(), revision: 0 };
      this.#byId.set(service.serviceId, made);
      this.#enter(made);
      return keyText;
    }
    entry.service = service;
    if (entry.keyText !== keyText) this.#rekey(entry, keyText);
    entry.madeBy = madeBy;
    entry.revision += 1;
    return keyText;
  }

  /**
   * Puts an instance; returns the key of its service, or `undefined` if that is unknown. `hash` is the `copyHash` of
   * the instance, if the caller has it.
   */
  putInstance(instance: Instance, hash?: number): string | undefined {
    const entry = this.#byId.get(instance.serviceId);
    if (entry === undefined) return undefined;
    this.#drop(entry, instance.instanceId);
    const stamp = readInstanceStamp(instance.properties);
    if (stamp === undefined) {
      entry.natives.set(instance.instanceId, instance);
      this.#noteNatives(entry);
      this.#natives++;
      this.#nativeChanges++;
    } else {
      const copy = new StampedCopy(instance, hash ?? copyHash(instance));
      entry.copies.set(instance.instanceId, copy);
      this.#adopted.put(copy);
      this.addresses.put(instance);
      this.#newestEpoch = Math.max(this.#newestEpoch, stamp.epoch);
      this.#counts.add(stamp.originCluster, entry.keyText, 1, isAlias(instance));
      this.#offer(entry);
    }
    return entry.keyText;
  }

  /** Keeps `copy` in place of an equal one, so that the texts of that one take no memory any more. */
  share(copy: Instance): void {
    const there = this.copy(copy);
    if (there === undefined || !hasSameContent(there.instance, copy)) return;
    this.#replace({ ...copy, version: there.instance.version }, there.hash);
  }

  /** Notes that we have written `copy` in place of `before`. A read may show it as removed in between. */
  noteReplaced(before: Instance, copy: Instance): void {
    const entry = this.#byId.get(copy.serviceId);
    if (entry === undefined || hasSameEndpoints(before, copy)) return;
    const ids = (entry.readdressed ??= new Set()).add(copy.instanceId);
    if (ids.size <= 2 * entry.copies.size) return;
    for (const id of ids) if (!entry.copies.has(id)) ids.delete(id);
  }

  /** Removes an instance; returns the key of its service, or `undefined` if it was not there. */
  removeInstance(serviceId: string, instanceId: string): string | undefined {
    const entry = this.#byId.get(serviceId);
    if (entry === undefined || !this.#remove(entry, instanceId)) return undefined;
    // A driver may have moved the copies to another service with the same key.
    for (const other of entry.copies.size === 0 ? this.#withKeyOf(entry) : []) {
      if (other.copies.size > 0) this.#offer(other);
    }
    return entry.keyText;
  }

  removeService(serviceId: string): string | undefined {
    const entry = this.#byId.get(serviceId);
    if (entry === undefined) return undefined;
    for (const instanceId of [...entry.natives.keys(), ...entry.copies.keys()]) {
      this.#remove(entry, instanceId);
    }
    this.#byId.delete(serviceId);
    this.#leave(entry);
    return entry.keyText;
  }

  /** Whether we already have this copy with the same content, apart from what the registry sets. */
  #isKnownCopy(instance: Instance): boolean {
    const there = this.copy(instance);
    if (there === undefined || !hasSameContent(there.instance, instance)) return false;
    // Keep our own object, whose strings are shared with other copies, and only take over what the registry sets.
    const { version } = instance;
    if (there.instance.version !== version)
      this.#replace({ ...there.instance, version }, there.hash);
    return true;
  }

  /** For a copy with the same content, so that no index changes. */
  #replace(copy: Instance, hash: number): void {
    this.#byId.get(copy.serviceId)?.copies.set(copy.instanceId, new StampedCopy(copy, hash));
  }

  #remove(entry: Entry, instanceId: string): boolean {
    const copy = entry.copies.get(instanceId);
    const instance = copy?.instance ?? entry.natives.get(instanceId);
    if (!this.#drop(entry, instanceId)) return false;
    if (copy !== undefined) this.addresses.removed(copy.instance);
    if (instance !== undefined) this.onRemoved?.(entry, instance, copy);
    return true;
  }

  #drop(entry: Entry, instanceId: string): boolean {
    entry.revision += 1;
    if (entry.natives.delete(instanceId)) {
      this.#noteNatives(entry);
      this.#natives--;
      this.#nativeChanges++;
      return true;
    }
    const copy = entry.copies.get(instanceId);
    if (copy === undefined) return false;
    entry.copies.delete(instanceId);
    this.addresses.drop(copy.instance);
    this.#adopted.drop(copy, entry.copies.values());
    this.#counts.add(copy.stamp.originCluster, entry.keyText, -1, isAlias(copy.instance));
    return true;
  }

  #rekey(entry: Entry, keyText: string): void {
    this.#leave(entry);
    for (const { stamp } of entry.copies.values()) {
      this.#counts.add(stamp.originCluster, entry.keyText, -1);
      this.#counts.add(stamp.originCluster, keyText, 1);
    }
    entry.keyText = keyText;
    this.#enter(entry);
  }

  /** Makes a service available by its key. */
  #enter(entry: Entry): void {
    const { keyText } = entry;
    this.#namesakes.set(keyText, roughName(entry.service));
    this.#offer(entry);
    const name = withoutVersion(keyText);
    const versions = this.#versions.get(name);
    if (versions === undefined) this.#versions.set(name, new Set([entry]));
    else versions.add(entry);
  }
  #leave(entry: Entry): void {
    const { keyText } = entry;
    const name = withoutVersion(keyText);
    const versions = this.#versions.get(name);
    versions?.delete(entry);
    if (versions?.size === 0) this.#versions.delete(name);
    if (this.#byKey.get(keyText) !== entry) return;
    this.#byKey.delete(keyText);
    for (const other of this.#withKeyOf(entry)) this.#offer(other);
    if (!this.#byKey.has(keyText)) this.#namesakes.set(keyText, undefined);
    this.#noteNatives(entry);
  }
  *#withKeyOf({ keyText }: Entry): Iterable<Entry> {
    for (const other of this.#versions.get(withoutVersion(keyText)) ?? []) {
      if (other.keyText === keyText) yield other;
    }
  }
  /**
   * Two applications in a Eureka may have one virtual address, and so the same key. That stays with the one that has the
   * copies, because only its copies are planned.
   */
  #offer(entry: Entry): void {
    const holder = this.#byKey.get(entry.keyText);
    if (holder !== undefined && holder.copies.size > 0) return;
    this.#byKey.set(entry.keyText, entry);
    this.#noteNatives(entry);
  }
  #noteNatives({ keyText }: Entry): void {
    const hasNatives = (this.#byKey.get(keyText)?.natives.size ?? 0) > 0;
    this.#nativeNamesakes.set(keyText, hasNatives ? this.#namesakes.nameOf(keyText) : undefined);
  }
}

/** Returns the ids of a service in the local registry. */
export function refOf(service: Service): ServiceRef {
  return { domain: service.domain, project: service.project, serviceId: service.serviceId };
}
