// The view of a Consul, and the state of each service name when it was last read.

import type { Instance } from '../../../model/service.ts';
import type { InstanceStamp } from '../../../model/stamp.ts';
import { instanceKey } from '../../codec/instance-fields.ts';
import {
  keptOf,
  ListedView,
  type Applied,
  type Listed,
  type ListedEntry,
} from '../../informer/listed-view.ts';
import { isTaggedByNacosSync } from '../../codec/nacos-sync.ts';
import type { InstanceRef } from '../../driver.ts';
import { summarise } from './catalog-summary.ts';
import { decodeInstance, stampIn } from './codec.ts';
import { contentKeys, valueIn } from './metadata.ts';
import { identityOf, serviceIdOf, type Identity } from './service-id.ts';
import type { ConsulInstance } from './wire.ts';

/** One instance as it was last listed. */
export interface Entry extends ListedEntry {
  readonly node: string;
  /** The ID of the entry in Consul, unique on its node. */
  readonly id: string;
  /** The name of the service in Consul. */
  readonly name: string;
  /** `undefined` for a native. */
  readonly stamp: InstanceStamp | undefined;
  readonly modifyIndex: number;
}

/** A service name in Consul. All of its instances are read together. */
interface Listing {
  /** `X-Consul-Index` of the last reading. */
  index: number;
  /** Whether there was an application's own instance. */
  native: boolean;
  /** The summary of the last reading (`catalog-summary.ts`). */
  standing: string;
  /** Number of instances that nacos-sync has written. */
  others: number;
  readonly keys: Set<string>;
}

export class Mirror extends ListedView<Entry, Identity> {
  readonly #listings = new Map<string, Listing>();
  /** Entries that are missing since an interruption, after which this may be another Consul. */
  #doubtful: Entry[] = [];

  /**
   * Number of instances that nacos-sync has written. They are neither native nor ours, and not in
   * the view.
   */
  get others(): number {
    return [...this.#listings.values()].reduce((sum, { others }) => sum + others, 0);
  }
  /** Returns the names in Consul that have instances in the view, or from nacos-sync. */
  names(): IterableIterator<string> {
    return this.#listings.keys();
  }
  /**
   * Returns the index of the last reading of this name, or 0 if it was never read or has no
   * instances left.
   */
  indexOf(name: string): number {
    return this.#listings.get(name)?.index ?? 0;
  }
  /**
   * Returns the summary of this name's instances when they were last read, or an empty text if
   * there were none.
   */
  standingOf(name: string): string {
    return this.#listings.get(name)?.standing ?? '';
  }
  /** Returns false if the last reading of this name found no native instance. */
  isNative(name: string): boolean {
    return this.#listings.get(name)?.native ?? true;
  }
  /** Number of instances of this name in the view. */
  sizeOf(name: string): number {
    return this.#listings.get(name)?.keys.size ?? 0;
  }
  /** Returns the copies on a node, whoever wrote them. */
  *copiesOn(node: string): IterableIterator<Entry> {
    for (const entry of this.entries()) {
      if (entry.node === node && entry.stamp !== undefined) yield entry;
    }
  }
  entry(ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>): Entry | undefined {
    return this.entryAt(instanceKey(ref));
  }

  /**
   * Replaces all instances of one name. Previous ones that are not in the list are missing from now
   * on. `isSteady` means that this is the same Consul as in the last reading, with all its data.
   * Then all missing instances were removed, however many they are, because nothing expires in
   * Consul.
   */
  apply(
    name: string,
    index: number,
    instances: readonly ConsulInstance[],
    isSteady: boolean,
  ): Applied {
    const own = instances.filter((from) => !isOfNacosSync(from));
    const listing: Listing = {
      index,
      native: own.some((from) => stampIn(from) === undefined),
      standing: summarise(instances),
      others: instances.length - own.length,
      keys: this.#listings.get(name)?.keys ?? new Set(),
    };
    const readings = decodeAll(own);
    const left = new Set(listing.keys);
    for (const key of readings.keys()) {
      left.delete(key);
      listing.keys.add(key);
    }
    const applied = this.take(readingsOf(readings));
    for (const key of left) {
      const entry = this.unlist(key);
      if (entry === undefined) continue;
      if (isSteady) entry.lossless = true;
      else this.#doubtful.push(entry);
    }
    if (listing.keys.size + listing.others > 0) this.#listings.set(name, listing);
    else this.#listings.delete(name);
    return applied;
  }

  /**
   * Call this after everything was read again after an interruption. `isSame` means that this is
   * the same Consul, with its data.
   */
  readAfterGap(isSame: boolean): void {
    if (isSame) for (const entry of this.#doubtful) entry.lossless = true;
    this.#doubtful = [];
  }

  override remove(entry: Entry): void {
    super.remove(entry);
    const listing = this.#listings.get(entry.name);
    listing?.keys.delete(entry.key);
    if (listing?.keys.size === 0 && listing.others === 0) this.#listings.delete(entry.name);
  }
}

/**
 * Returns the instances by their key in the view. If two have the same key, an application's own
 * takes precedence over a copy, and otherwise the first in the order of nodes, so that every
 * reading returns the same one.
 */
function decodeAll(
  instances: readonly ConsulInstance[],
): ReadonlyMap<string, { readonly from: ConsulInstance; readonly instance: Instance }> {
  const decoded = new Map<string, { from: ConsulInstance; instance: Instance }>();
  for (const from of instances) {
    const instance = decodeInstance(from);
    const key = instanceKey(instance);
    const other = decoded.get(key)?.from;
    if (other === undefined || goesBefore(from, other)) decoded.set(key, { from, instance });
  }
  return decoded;
}

/** Excludes our copies, because they may have this tag from their application. */
function isOfNacosSync(from: ConsulInstance): boolean {
  return isTaggedByNacosSync(from.tags) && stampIn(from) === undefined;
}

function goesBefore(one: ConsulInstance, other: ConsulInstance): boolean {
  const [copied, otherCopied] = [stampIn(one) !== undefined, stampIn(other) !== undefined];
  return copied === otherCopied ? one.node < other.node : otherCopied;
}

function* readingsOf(decoded: ReturnType<typeof decodeAll>): Iterable<Listed<Entry, Identity>> {
  for (const [key, { from, instance }] of decoded) {
    const { node, id, name, meta, modifyIndex } = from;
    const stamp = stampIn(from);
    const entry: Entry = {
      ...keptOf(instance),
      key,
      node,
      id,
      name,
      modifyIndex,
      stamp,
      from: stamp?.originCluster,
      registered: from.registered,
      content: valueIn(meta, contentKeys.service),
      // The latest write wins.
      weight: modifyIndex,
      listed: true,
    };
    yield { entry, instance, identity: () => identityOf(name, meta) };
  }
}

/** Returns the id of the service that an instance belongs to. */
export function serviceIdIn({ name, meta }: ConsulInstance): string {
  return serviceIdOf(identityOf(name, meta));
}
