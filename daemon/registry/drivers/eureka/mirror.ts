// The view of what the servers list, with the counts from which they compute their hash.

import { readInstanceStamp } from '../../../model/stamp.ts';
import {
  keptOf,
  ListedView,
  type Applied,
  type Listed,
  type ListedEntry,
} from '../../informer/listed-view.ts';
import { isOfNacosSync } from '../../codec/nacos-sync.ts';
import type { InstanceRef } from '../../driver.ts';
import { decodeInstance, identityIn, isCopy } from './codec.ts';
import { contentKeys, identityKeys } from '../../codec/metadata-keys.ts';
import { parseServiceId, serviceIdOf, type Identity } from './service-id.ts';
import { hashOf, type DeltaEntry, type EurekaInstance, type EurekaStatus } from './wire.ts';

/** A renewal doubles the registered lease (eureka.md, "Lease"). */
const leaseFactor = 2;

/** One instance as it was last listed. */
export interface Entry extends ListedEntry {
  readonly app: string;
  readonly status: EurekaStatus;
  readonly lastDirty: number;
}

export class Mirror extends ListedView<Entry, Identity> {
  /**
   * The status of each instance that nacos-sync has written, because the server's hash includes
   * them.
   */
  readonly #others = new Map<string, EurekaStatus>();
  readonly #counts = new Map<EurekaStatus, number>();
  /** When the instances had registered that the last delta showed as removed. */
  #removed: ReadonlyMap<string, number> = new Map();

  /**
   * Number of instances that nacos-sync has written. They are neither native nor ours, and not in
   * the view.
   */
  get others(): number {
    return this.#others.size;
  }
  /** The server has this hash if the mirror is correct. */
  get hash(): string {
    return hashOf(this.#counts);
  }
  /** Returns the names that consumers ask for. */
  names(): readonly string[] {
    return [...this.services()].map(({ identity }) => identity.key.name);
  }
  entry(app: string, id: string): Entry | undefined {
    return this.entryAt(entryKey(app, id));
  }
  /** Returns the lease with which an instance is registered. */
  registeredMs({ serviceId, instanceId }: InstanceRef): number | undefined {
    const entry = this.entry(parseServiceId(serviceId)?.app ?? '', instanceId);
    return entry === undefined ? undefined : entry.leaseMs / leaseFactor;
  }

  /**
   * Replaces everything with the server's list. Previous instances that it lacks are missing from
   * now on.
   */
  applyAll(instances: readonly EurekaInstance[]): Applied {
    const before = new Set(this.keys());
    for (const key of [...this.#others.keys()]) this.#dropOther(key);
    const own = this.#withoutOthers(instances);
    const applied = this.#takeAll(own, true);
    for (const { app, id } of own) before.delete(entryKey(app, id));
    for (const key of before) this.unlist(key);
    return applied;
  }

  applyDelta(delta: readonly DeltaEntry[]): Applied {
    const entries = this.#withoutRevived(delta);
    const there = entries.filter(({ action }) => action !== 'DELETED');
    const own = this.#withoutOthers(there.map(({ instance }) => instance));
    const applied = this.#takeAll(own, true);
    for (const { action, instance } of entries) {
      if (action !== 'DELETED') continue;
      const key = entryKey(instance.app, instance.id);
      this.#dropOther(key);
      const entry = this.unlist(key);
      if (entry !== undefined && instance.cancelled === true) entry.deregistered = true;
    }
    return applied;
  }

  /** Adds instances that a server returned one by one, although its list does not contain them. */
  applyUnlisted(instances: readonly EurekaInstance[]): Applied {
    return this.#takeAll(instances, false);
  }

  protected override unlist(key: string): Entry | undefined {
    const entry = super.unlist(key);
    if (entry !== undefined) this.#count(entry.status, -1);
    return entry;
  }

  /**
   * Leaves out registrations that were already shown as removed. A server that drops old changes
   * while it builds a delta can include a registration, and miss the removal that followed.
   */
  #withoutRevived(delta: readonly DeltaEntry[]): readonly DeltaEntry[] {
    const before = this.#removed;
    const removed = new Map<string, number>();
    this.#removed = removed;
    return delta.filter(({ action, instance: { app, id, registeredMs } }) => {
      const key = entryKey(app, id);
      const lastMs = action === 'DELETED' ? registeredMs : before.get(key);
      if (registeredMs === undefined || lastMs === undefined || registeredMs > lastMs) return true;
      removed.set(key, lastMs);
      return action === 'DELETED';
    });
  }

  #takeAll(instances: readonly EurekaInstance[], listed: boolean): Applied {
    const applied = this.take(readingsOf(instances, listed));
    if (listed) for (const { status } of instances) this.#count(status, 1);
    return applied;
  }

  /**
   * Returns the instances for the view. A native that nacos-sync has overwritten becomes missing.
   */
  #withoutOthers(instances: readonly EurekaInstance[]): readonly EurekaInstance[] {
    return instances.filter(({ app, id, status, metadata }) => {
      const key = entryKey(app, id);
      this.#dropOther(key);
      if (!isOfNacosSync(metadata)) return true;
      this.unlist(key);
      this.#others.set(key, status);
      this.#count(status, 1);
      return false;
    });
  }

  #dropOther(key: string): void {
    const status = this.#others.get(key);
    if (status === undefined) return;
    this.#others.delete(key);
    this.#count(status, -1);
  }

  #count(status: EurekaStatus, by: 1 | -1): void {
    this.#counts.set(status, (this.#counts.get(status) ?? 0) + by);
  }
}

function* readingsOf(
  instances: readonly EurekaInstance[],
  listed: boolean,
): Iterable<Listed<Entry, Identity>> {
  for (const from of instances) {
    const instance = decodeInstance(from);
    const kept = keptOf(instance);
    const entry: Entry = {
      ...kept,
      key: entryKey(from.app, from.id),
      app: from.app,
      status: from.status,
      leaseMs: leaseFactor * Math.max(kept.leaseMs, from.durationSeconds * 1_000),
      from: readInstanceStamp(from.metadata)?.originCluster,
      content: from.metadata[contentKeys.service],
      lastDirty: from.lastDirty,
      // The latest write wins.
      weight: from.lastDirty,
      registered: from.registeredMs?.toString(),
      listed,
    };
    yield { entry, instance, identity: () => identityIn(from) };
  }
}

function entryKey(app: string, id: string): string {
  return `${app}/${id}`;
}

/** Returns the id of the service that an instance belongs to. */
export function serviceIdIn(instance: EurekaInstance): string {
  return serviceIdOf(identityIn(instance));
}

/**
 * Returns the reference under which earlier versions reported a native, if that differs. They used
 * the name of the application, and the host name of an instance at Amazon without an id. An
 * instance that they have exported has moved, and is not missing.
 */
export function formerRefOf(instance: EurekaInstance): InstanceRef | undefined {
  const { app, id, hostName, dataCenter, metadata } = instance;
  const { key } = identityIn(instance);
  const isNamedAnew = key.name.toUpperCase() !== app && metadata[identityKeys.name] === undefined;
  const isKnownAnew = dataCenter.metadata['instance-id'] === id && hostName !== '';
  if (isCopy(instance) || !(isNamedAnew || isKnownAnew)) return undefined;
  const former = isNamedAnew ? { ...key, name: app.toLowerCase() } : key;
  const { domain, project } = key;
  const instanceId = isKnownAnew ? hostName : id;
  return { domain, project, serviceId: serviceIdOf({ app, key: former }), instanceId };
}
