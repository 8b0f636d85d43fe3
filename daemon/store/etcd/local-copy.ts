// What one replica knows of a replicated map. It merges three sources, which may arrive in any order: lists, the watch,
// and the answers to its own transactions. For each key, the newest revision wins.

import type { EtcdChange, EtcdKv } from '../../support/etcd/kv.ts';
import type { Write } from './pending-writes.ts';
import type { Checkpoint, List } from './prefix-watcher.ts';
import type { Listed, Snapshot, UnreadableValue, Versioned } from './snapshot.ts';

/** The copy in SQLite, which serves a replica that starts without etcd. */
export type MapCache<V> = MemoryCache<V> | DiskCache<V>;

interface Cache<V> {
  /** Without a value, deletes the key. */
  set(key: string, value: V | undefined): void;
}

/** The map is also kept in memory. Memory and cache both include the pending writes. */
interface MemoryCache<V> extends Cache<V> {
  /** What the cache holds at the start. */
  readonly values: ReadonlyMap<string, V>;
}

/**
 * The map is too large for memory. The cache gets a write only once it is committed, because nothing could restore the
 * old value if the write is dropped.
 */
interface DiskCache<V> extends Cache<V> {
  /** Reads the prefix, and makes the cache equal to it. Changes nothing once `isCurrent` returns false. */
  list(etcd: EtcdKv, isCurrent: () => boolean): Promise<Listed>;
  readonly checkpoint: Checkpoint;
}

export interface MapChange<V> extends Write<V> {
  readonly previous: V | undefined;
}

type Commit<V> = readonly [writes: readonly Write<V>[], revision: number];

interface Dependencies<V> {
  readonly prefix: string;
  readonly cache: MapCache<V>;
  readonly pending: ReadonlyMap<string, Write<V>>;
  readonly decode: (key: string, value: Uint8Array) => V;
  readonly equals: (one: V, other: V) => boolean;
  readonly onUnreadable: (value: UnreadableValue) => void;
}

export class LocalCopy<V> {
  readonly #dependencies: Dependencies<V>;
  readonly #values: Map<string, V> | undefined;
  #committed = new Map<string, Versioned<V | undefined>>();
  /** Our transactions that the watch has not reported yet, by revision. */
  readonly #unreported = new Map<number, readonly Write<V>[]>();
  readonly #unreadable = new Set<string>();
  readonly #changes: MapChange<V>[] = [];
  /** Our transactions since a list into a `DiskCache` began, whose pages would overwrite them. */
  #deferred: Commit<V>[] | undefined;

  constructor(dependencies: Dependencies<V>) {
    const { cache } = dependencies;
    this.#dependencies = dependencies;
    this.#values = 'values' in cache ? new Map(cache.values) : undefined;
  }

  /** What etcd has. Of a map that is not in memory, only our own writes that the watch has not reported yet. */
  get committed(): ReadonlyMap<string, Versioned<V | undefined>> {
    return this.#committed;
  }
  get unreadable(): ReadonlySet<string> {
    return this.#unreadable;
  }

  get(key: string): V | undefined {
    return this.#values?.get(key);
  }

  /** Returns the changes of values in memory since the last call. */
  takeChanges(): readonly MapChange<V>[] {
    return this.#changes.splice(0);
  }

  /** Shows that a pending write was added. Its writer knows that, so it does not count as a change. */
  pendingAdded({ key, value }: Write<V>): void {
    if (this.#values !== undefined) this.#store(key, value);
  }

  pendingDropped(key: string): void {
    if (this.#values !== undefined) this.#update(key, this.#committed.get(key)?.value);
  }

  /** Reads a snapshot, and returns the function that makes the values in memory equal to it. */
  async prepareReplace(
    read: () => Promise<Snapshot<V>>,
  ): Promise<readonly [Snapshot<V>, () => void]> {
    // The snapshot will contain these transactions, unless it is of another etcd, where their revisions mean nothing.
    const earlier = [...this.#unreported.keys()];
    const snapshot = await read();
    const replace = (): void => {
      for (const revision of earlier) this.#unreported.delete(revision);
      this.#replace(snapshot);
    };
    return [snapshot, replace];
  }

  /** Lets a `DiskCache` read the prefix. Our transactions wait until such a list is applied. */
  async prepareOnDisk(list: () => Promise<Listed>): Promise<List> {
    // The list will contain all earlier transactions, unless it is of another etcd.
    this.#unreported.clear();
    this.#committed.clear();
    const deferred: Commit<V>[] = (this.#deferred = []);
    const { revision, unreadable } = await list();
    const apply = (): void => {
      this.#deferred = undefined;
      this.#setUnreadable(unreadable);
      for (const [writes, own] of deferred) if (own > revision) this.applyCommit(writes, own);
    };
    return { revision, apply };
  }

  /** Applies a transaction of ours ahead of the watch, so that a reader finds it as soon as it is committed. */
  applyCommit(writes: readonly Write<V>[], revision: number): void {
    if (this.#deferred !== undefined) {
      this.#deferred.push([writes, revision]);
      return;
    }
    // A transaction that only deletes missing keys gets the revision of the one before.
    this.#unreported.set(revision, this.#unreported.get(revision)?.concat(writes) ?? writes);
    for (const { key, value } of writes) {
      if (this.#hasNewer(key, revision)) continue;
      this.#committed.set(key, { value, revision });
      this.#unreadable.delete(key);
      this.#update(key, value);
    }
  }

  /** Applies the changes that the watch has reported, which are all changes up to `revision`. */
  applyWatch(changes: readonly EtcdChange[], revision: number): void {
    for (const change of changes) {
      const { key, changedRevision } = change;
      if (key === this.#dependencies.prefix || this.#hasNewer(key, changedRevision)) continue;
      this.#committed.delete(key);
      this.#unreadable.delete(key);
      let value: V | undefined;
      try {
        if (change.type === 'put') value = this.#dependencies.decode(key, change.value);
      } catch (error) {
        this.#reject({ key, error: String(error) });
        if (this.#values === undefined) continue;
      }
      if (this.#isKept(value)) this.#committed.set(key, { value, revision: changedRevision });
      this.#update(key, value);
    }
    this.#forgetReported(revision);
  }

  #replace(snapshot: Snapshot<V>): void {
    this.#forgetReported(snapshot.revision);
    const newer = new Map<string, Versioned<V | undefined>>();
    for (const writes of this.#unreported.values()) {
      for (const { key } of writes) {
        const entry = this.#committed.get(key);
        if (entry !== undefined) newer.set(key, entry);
      }
    }
    const entries: Map<string, Versioned<V | undefined>> = snapshot.entries;
    for (const [key, entry] of newer) entries.set(key, entry);
    this.#committed = entries;
    this.#setUnreadable(snapshot.unreadable);
    for (const key of this.#values?.keys() ?? []) {
      if (!entries.has(key)) this.#update(key, undefined);
    }
    for (const [key, { value }] of entries) this.#update(key, value);
  }

  #setUnreadable(values: readonly UnreadableValue[]): void {
    this.#unreadable.clear();
    for (const value of values) this.#reject(value);
  }

  #forgetReported(upToRevision: number): void {
    for (const [revision, writes] of this.#unreported) {
      if (revision > upToRevision) continue;
      this.#unreported.delete(revision);
      for (const { key, value } of writes) {
        if (this.#isKept(value) || this.#committed.get(key)?.revision !== revision) continue;
        this.#committed.delete(key);
      }
    }
  }

  #isKept(value: V | undefined): boolean {
    return this.#values !== undefined && value !== undefined;
  }

  #hasNewer(key: string, revision: number): boolean {
    return (this.#committed.get(key)?.revision ?? 0) >= revision;
  }

  #isSame(one: V | undefined, other: V | undefined): boolean {
    if (one === undefined || other === undefined) return one === other;
    return this.#dependencies.equals(one, other);
  }

  #reject(value: UnreadableValue): void {
    this.#unreadable.add(value.key);
    this.#dependencies.onUnreadable(value);
  }

  /** Takes the value that etcd has. In memory, a pending write hides it. */
  #update(key: string, value: V | undefined): void {
    if (this.#values !== undefined) {
      const previous = this.#values.get(key);
      if (this.#dependencies.pending.has(key) || this.#isSame(previous, value)) return;
      this.#changes.push({ key, value, previous });
    }
    this.#store(key, value);
  }

  #store(key: string, value: V | undefined): void {
    if (value === undefined) this.#values?.delete(key);
    else this.#values?.set(key, value);
    this.#dependencies.cache.set(key, value);
  }
}
