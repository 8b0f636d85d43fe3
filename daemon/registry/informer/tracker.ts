// Applies pages to one cache, and collects the changes for the next report.

import { isDeepStrictEqual } from 'node:util';
import type { RemovalProof } from '../../model/records.ts';
import {
  leaseSecondsOf,
  type Instance,
  type Service,
  type ServiceKey,
} from '../../model/service.ts';
import { hasSameContent, instanceKey } from '../codec/instance-fields.ts';
import type { InstanceRef, RegistryChange, ServiceRef } from '../driver.ts';
import type { Counts } from './absences.ts';
import {
  InstanceRecord,
  unreadHash,
  writtenHash,
  type Missing,
  type ServiceRecord,
} from './cache-records.ts';
import { hashOf, type Cache } from './cache.ts';
import type { OwnWrites } from './own-writes.ts';
import type { ReadTimes } from './read-times.ts';
import { deriveService, RealServices } from './services.ts';
import type { Entry, Group, Page } from './source.ts';
import type { InformerTraits } from './traits.ts';
import { copyWaitMs } from './trust.ts';

export type Changes = Pick<
  RegistryChange,
  'services' | 'instances' | 'removedInstances' | 'removedServices'
>;

/** What a page has changed. */
export interface Applied {
  readonly changed: readonly Instance[];
  /** The number of changed and newly missing instances, without canaries. */
  readonly changes: number;
  /** How many of these are copies that were read for the first time, or that we have deleted. */
  readonly ownWrites: number;
  readonly nativeChanged: boolean;
  /** The last time at which the group was known not to have these changes. */
  readonly unchangedMs: number;
}

type Tally = { -readonly [Field in Exclude<keyof Applied, 'changed'>]: Applied[Field] } & {
  readonly changed: Instance[];
};

/** The key of a real service whose instances come before the service itself. */
const unknownKey: ServiceKey = {
  domain: 'default',
  project: 'default',
  environment: '',
  app: '',
  name: '',
  version: '',
};

export class Tracker<Data> {
  readonly cache: Cache<Data>;
  /** `undefined` where services are derived. */
  readonly realServices: RealServices<Data> | undefined;
  /** What went missing since removals were last decided. */
  readonly newlyMissing = { instances: 0, services: 0 };
  readonly #traits: InformerTraits;
  readonly #writes: OwnWrites;
  readonly #times: ReadTimes;
  /** Missing since a gap in which the registry may have lost data. No later proof covers that. */
  readonly #maybeLost = new WeakSet<Missing<unknown>>();
  #pages = 0;
  /** The counts at the last `drain`. */
  #reported: Counts | undefined;
  #instances: Instance[] = [];
  /** Real services that have changed, or derived ones whose instances have. */
  #dirtyServices = new Set<ServiceRecord<Data>>();
  #removedInstances: Changes['removedInstances'][number][] = [];
  #removedServices: Changes['removedServices'][number][] = [];

  constructor(cache: Cache<Data>, traits: InformerTraits, writes: OwnWrites, times: ReadTimes) {
    this.cache = cache;
    this.#traits = traits;
    this.#writes = writes;
    this.#times = times;
    this.realServices =
      traits.realServices === true
        ? new RealServices(cache, traits.judgesCopies === true)
        : undefined;
  }

  /** False for a tenant that the source does not read. Other sites may still have services in it. */
  get isRead(): boolean {
    return this.#traits.perTenant !== true || this.#pages > 0;
  }

  apply(page: Page<Data>, requestedMs: number): Applied {
    const { cache } = this;
    const { group = '', lossless = false } = page;
    const readMs = this.#times.of(group);
    const tally: Tally = {
      changed: [],
      changes: 0,
      ownWrites: 0,
      nativeChanged: false,
      unchangedMs: readMs,
    };
    const unlist = (record: InstanceRecord<Data> | undefined, deregistered: boolean): void => {
      if (record?.listed !== true) return;
      tally.changes += 1;
      const key = instanceKey(record);
      // Our deletion and this page agree, so a copy needs no confirmation read.
      if (record.origin !== undefined && this.#writes.takeDeletion(key)) {
        tally.ownWrites += 1;
        this.remove(record, 'tombstone');
        return;
      }
      const isExplained = deregistered || this.#isOurDeletion(key);
      cache.setMissing(record, this.#missingOf(record, readMs, isExplained, lossless));
      this.newlyMissing.instances += 1;
    };

    this.#applyServices(page, requestedMs);
    this.#pages += 1;
    for (const entry of page.entries ?? []) {
      const record = this.#put(entry, group, readMs, tally);
      if (record.address !== undefined) record.firstReadMs ??= requestedMs;
      if (record.missing === undefined) continue;
      if (page.unlisted === true) {
        record.missing.lastPresentMs = requestedMs;
        record.missing.deregistered = false;
      } else cache.setMissing(record, undefined);
    }
    for (const { key, deregistered = false, registration } of page.deleted ?? []) {
      const record = cache.get(key);
      unlist(record, deregistered);
      const isProof = deregistered && registration !== undefined;
      if (
        isProof &&
        record?.registration === registration &&
        record.missing?.deregistered === false
      ) {
        // A new object is confirmed and judged again.
        cache.setMissing(record, { ...record.missing, deregistered });
      }
    }
    if (page.complete === true) {
      this.#writes.covered(group, requestedMs);
      for (const record of cache.entries(group)) {
        if (record.page === this.#pages) continue;
        if (page.database?.skippedServices?.has(record.serviceId) === true) continue;
        // A copy that we wrote after the request is in the next page.
        if (!this.#writes.isUnreadPut(group, instanceKey(record))) unlist(record, false);
      }
      this.#times.read(group, requestedMs);
    }
    for (const ref of page.disowned ?? []) {
      const record = cache.find(ref);
      if (record === undefined) this.#removedInstances.push({ ...ref, proof: 'tombstone' });
      else this.remove(record, 'tombstone');
    }
    return tally;
  }

  /** Tracks a copy that we have written, so that it is missed even if no read ever shows it. */
  expect(serviceKey: ServiceKey, copy: Instance, group: Group, nowMs: number): void {
    const { cache } = this;
    if (!this.isRead || cache.find(copy) !== undefined) return;
    const { serviceId, instanceId } = copy;
    const parent = cache.serviceRecord(serviceId) ?? cache.addService(serviceId, serviceKey);
    const record = new InstanceRecord(undefined, instanceId, parent, Math.floor(nowMs));
    record.leaseMs = Math.min(leaseSecondsOf(copy) * 1_000, copyWaitMs);
    record.written = copy;
    cache.add(record, group);
    cache.setContent(record, copy, unreadHash);
  }

  /** What went missing since the last read of everything is no loss if the registry has kept its data since then. */
  closeGap(keptData: boolean): void {
    for (const missing of this.cache.missing.values()) {
      if (!keptData) this.#maybeLost.add(missing);
      else if (!this.#maybeLost.has(missing)) missing.lossless = true;
    }
  }

  /** Marks what is already missing as deregistered, if we have deleted it. */
  explainByDeletion(ref: InstanceRef | ServiceRef): void {
    const isInstance = 'instanceId' in ref;
    const missing = isInstance
      ? this.cache.find(ref)?.missing
      : this.realServices?.missing.get(ref.serviceId);
    if (missing === undefined) return;
    missing.deregistered ||= this.#isOurDeletion(isInstance ? instanceKey(ref) : ref.serviceId);
  }

  /** Whether a deletion of ours was acknowledged after a page had shown it. */
  hasDeleted(record: InstanceRecord<Data>): boolean {
    return this.#writes.hasDeletion(instanceKey(record));
  }

  remove(record: InstanceRecord<Data>, proof: RemovalProof): void {
    const { parent } = record;
    this.cache.remove(record);
    if (this.realServices === undefined) this.#dirtyServices.add(parent);
    else if (parent.service === undefined) {
      // The observer knows neither the service nor its instances.
      if (parent.instances.size === 0) this.cache.removeService(parent);
      return;
    }
    this.#removedInstances.push({ ...record.ref, proof });
  }

  removeService(record: ServiceRecord<Data>, proof: RemovalProof): void {
    this.cache.removeService(record);
    this.realServices?.missing.delete(record.serviceId);
    this.#dirtyServices.delete(record);
    if (record.service !== undefined) this.#removedServices.push({ ...record.ref, proof });
  }

  /** Returns the changes since the last call. */
  drain(): Changes {
    // An instance may have moved away and back.
    const removedInstances = this.#removedInstances.filter((ref) => !this.cache.find(ref));
    const proof = removedInstances.some((each) => each.proof === 'absence')
      ? 'absence'
      : 'tombstone';
    const services: Service[] = [];
    for (const record of this.#dirtyServices) {
      const service =
        this.realServices === undefined ? this.#derive(record, proof) : record.service;
      if (service !== undefined) services.push(service);
    }
    const changes = {
      services,
      instances: this.#instances,
      removedInstances,
      removedServices: this.#removedServices,
    };
    this.#reported = { listed: this.cache.listed, natives: this.cache.listedNatives };
    this.#dirtyServices = new Set();
    this.#instances = [];
    this.#removedInstances = [];
    this.#removedServices = [];
    return changes;
  }

  /** Returns a derived service if it has changed. It ends with its last instance. */
  #derive(record: ServiceRecord<Data>, proof: RemovalProof): Service | undefined {
    if (record.instances.size === 0) {
      this.removeService(record, proof);
      return undefined;
    }
    const service = deriveService(record);
    if (isDeepStrictEqual(service, record.service)) return undefined;
    record.service = service;
    return service;
  }

  #applyServices(
    { services = [], serviceIds, lossless = false }: Page<Data>,
    requestedMs: number,
  ): void {
    const { cache, realServices } = this;
    if (realServices === undefined) return;
    for (const service of services) {
      const record = realServices.put(service, requestedMs);
      if (record !== undefined) this.#dirtyServices.add(record);
    }
    if (serviceIds === undefined) return;
    for (const missing of realServices.compare(serviceIds, requestedMs)) {
      missing.lossless = lossless;
      missing.deregistered ||= this.#isOurDeletion(missing.key);
      this.newlyMissing.services += 1;
    }
    if (this.#traits.judgesCopies !== true) return;
    // We wrote these copies to a service that was gone before any list showed it.
    for (const { service, serviceId, group, instances } of cache.services()) {
      if (service !== undefined || serviceIds.has(serviceId)) continue;
      for (const record of instances.values()) {
        if (!this.#writes.isUnreadPut(group, record.key)) this.remove(record, 'absence');
      }
    }
  }

  #put(entry: Entry<Data>, group: Group, readMs: number, tally: Tally): InstanceRecord<Data> {
    const { cache } = this;
    const { instance, key } = entry;
    let record = key === undefined ? cache.find(instance) : cache.get(key);
    if (record !== undefined && record.serviceId !== instance.serviceId) {
      this.remove(record, 'tombstone');
      record = undefined;
    }
    if (record === undefined) {
      const { serviceId, instanceId } = instance;
      const parent =
        cache.serviceRecord(serviceId) ??
        cache.addService(serviceId, entry.serviceKey ?? unknownKey);
      // A poll says nothing about a service that it did not know yet.
      const isServiceNew = parent.addedMs >= readMs;
      const bornAfterMs = isServiceNew ? Math.min(readMs, parent.absentMs) : readMs;
      tally.unchangedMs = Math.min(tally.unchangedMs, bornAfterMs);
      record = new InstanceRecord(key, instanceId, parent, bornAfterMs);
      cache.add(record, group);
    } else if (record.page === 0) this.#writes.shown(group, record.key);

    // Comparing is cheaper than hashing, and an import reads every copy back.
    if (record.written && !hasSameContent(record.written, instance)) record.written = undefined;
    const hash = entry.hash ?? (record.written ? writtenHash : hashOf(instance));
    const isChanged = hash !== record.hash;
    if (isChanged) {
      cache.setContent(record, instance, hash);
      this.#instances.push(instance);
      tally.changed.push(instance);
      if (record.origin === undefined) tally.nativeChanged = true;
      if (!cache.isCanary(record)) {
        tally.changes += 1;
        if (record.origin !== undefined && record.page === 0) tally.ownWrites += 1;
      }
    }
    const isServiceDirty = isChanged || record.serviceContent !== entry.serviceContent;
    if (isServiceDirty && this.realServices === undefined) this.#dirtyServices.add(record.parent);
    cache.setRegistration(record, entry.registration);
    record.leaseMs = entry.leaseMs ?? leaseSecondsOf(instance) * 1_000;
    record.serviceContent = entry.serviceContent;
    record.version = entry.version ?? 0;
    record.data = entry.data as Data;
    record.page = this.#pages;
    return record;
  }

  #missingOf(
    item: InstanceRecord<Data>,
    lastPresentMs: number,
    deregistered: boolean,
    lossless: boolean,
  ): Missing<InstanceRecord<Data>> {
    const { key, origin, leaseMs } = item;
    const isJudgedCopy = origin !== undefined && this.#traits.judgesCopies === true;
    return {
      item,
      key,
      leaseMs: isJudgedCopy ? Math.min(leaseMs, copyWaitMs) : leaseMs,
      isNative: origin === undefined,
      countsBefore: this.#reported,
      from: isJudgedCopy ? undefined : origin,
      lastPresentMs,
      deregistered: deregistered || (isJudgedCopy && this.cache.isCanary(item)),
      lossless,
      isYoung: false,
    };
  }

  #isOurDeletion(key: string): boolean {
    return this.#traits.judgesCopies === true && this.#writes.takeDeletion(key);
  }
}
