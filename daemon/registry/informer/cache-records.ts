// What the cache keeps of instances and services. An instance is a hash and a few fields, because there may be 150,000.

import type { Instance, Service, ServiceKey } from '../../model/service.ts';
import { instanceKey } from '../codec/instance-fields.ts';
import type { InstanceRef, ServiceRef } from '../driver.ts';
import type { MissingEntry } from './absences.ts';
import type { Cached, CachedService, Group } from './source.ts';

/** No content has this hash, so the next page reports the instance. */
export const unreadHash = -1;
/** Stands for the content of `InstanceRecord.written`. */
export const writtenHash = -2;

/** An instance or service that the registry no longer lists. */
export interface Missing<Item> extends MissingEntry {
  readonly item: Item;
  lastPresentMs: number;
  deregistered: boolean;
  lossless: boolean;
  isYoung: boolean;
}

export class ServiceRecord<Data> implements CachedService<Data> {
  readonly serviceId: string;
  readonly instances = new Map<string, InstanceRecord<Data>>();
  key: ServiceKey;
  group: Group = '';
  service: Service | undefined;
  /** For a real service: when the page that brought it was requested, and a time at which it did not exist yet. */
  addedMs = -Infinity;
  absentMs = -Infinity;

  constructor(serviceId: string, key: ServiceKey) {
    this.serviceId = serviceId;
    this.key = key;
  }

  get ref(): ServiceRef {
    return { domain: this.key.domain, project: this.key.project, serviceId: this.serviceId };
  }
}

export class InstanceRecord<Data> implements Cached<Data> {
  /** `Entry.key`. The default key follows from the ids, and is not kept. */
  readonly ownKey: string | undefined;
  readonly instanceId: string;
  readonly parent: ServiceRecord<Data>;
  /** The instance did not exist yet at this time, so its lease cannot have ended before `bornAfterMs + leaseMs`. */
  readonly bornAfterMs: number;
  hash = unreadHash;
  /** The copy that we have registered, for as long as reads show it. The engine keeps the same object. */
  written: Instance | undefined;
  leaseMs = 0;
  /** For a native with endpoints: the hash of its `addressText`, and when the first read that showed it began. */
  address: number | undefined;
  firstReadMs: number | undefined;
  origin: string | undefined;
  registration: string | undefined;
  serviceContent: string | undefined;
  version = 0;
  data = undefined as Data;
  /** The number of the last page that contained the instance. 0 for a copy that no read has shown yet. */
  page = 0;
  missing: Missing<InstanceRecord<Data>> | undefined;

  constructor(
    ownKey: string | undefined,
    instanceId: string,
    parent: ServiceRecord<Data>,
    bornAfterMs: number,
  ) {
    this.ownKey = ownKey;
    this.instanceId = instanceId;
    this.parent = parent;
    this.bornAfterMs = bornAfterMs;
  }

  get key(): string {
    return this.ownKey ?? instanceKey(this);
  }
  get serviceId(): string {
    return this.parent.serviceId;
  }
  get group(): Group {
    return this.parent.group;
  }
  get ref(): InstanceRef {
    const { key, serviceId } = this.parent;
    return { domain: key.domain, project: key.project, serviceId, instanceId: this.instanceId };
  }
  get listed(): boolean {
    return this.missing === undefined;
  }
  get deregistered(): boolean {
    return this.missing?.deregistered === true;
  }
}
