// One prefix of etcd that all replicas share, with a copy in each replica's SQLite. Writes are queued, and reach
// etcd in guarded batches.

import { Emitter } from '../../../proto/system/emitter.ts';
import { backoff, type Backoff } from '../../support/backoff.ts';
import type { Timer } from '../../support/clock.ts';
import type { EtcdGuard, EtcdKv, EtcdWrite } from '../../support/etcd/kv.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import type { StoreContext } from '../sqlite/buffered-store.ts';
import { LocalCopy, type MapCache, type MapChange } from './local-copy.ts';
import { PendingWrites, type PendingWrite, type Write } from './pending-writes.ts';
import {
  PrefixWatcher,
  retryDelays,
  type List,
  type WatchOptions,
  type WatchState,
} from './prefix-watcher.ts';
import { readSnapshot, type Snapshot, type Versioned } from './snapshot.ts';

/** How long writes are gathered before a transaction. A crash loses them. */
const gatherMs = 20;

export interface Codec<V> {
  /** Returns the writes of one transaction, at most two for each value. */
  readonly encode: (writes: readonly Write<V>[]) => readonly EtcdWrite[];
  /** Throws if the key or the value is invalid. */
  readonly decode: (key: string, value: Uint8Array) => V;
  readonly equals: (one: V, other: V) => boolean;
  /** The second key that `encode` writes for a value. Several values may share it. */
  readonly secondKey?: (write: Write<V>) => string;
}

export interface ReplicatedMapOptions<V> extends WatchOptions {
  /** What one value is called in the log, such as `a mapping`. */
  readonly noun: string;
  readonly codec: Codec<V>;
  readonly cache: MapCache<V>;
  /** Whether `write` is for the leader only, whose guard is then part of each batch. */
  readonly leaderOnly: boolean;
  /**
   * Makes queued writes conditional. A write is dropped if this returns true; `seen` is the value that etcd had when
   * the write was queued. Otherwise it replaces exactly the `current` value, and never an unreadable one.
   */
  readonly isObsolete?: (
    value: V | undefined,
    current: V | undefined,
    seen: V | undefined,
  ) => boolean;
  /** Reads the prefix of a map in memory, if that needs more than `readSnapshot`. */
  readonly read?: (etcd: EtcdKv) => Promise<Snapshot<V>>;
  /** Sees each snapshot while a map in memory still has its old values, and can `write` those that must not be lost. */
  readonly beforeReplace?: (snapshot: Snapshot<V>) => void;
}

export class ReplicatedMap<V> {
  readonly #options: ReplicatedMapOptions<V>;
  readonly #context: StoreContext;
  readonly #pending = new PendingWrites<V>();
  readonly #copy: LocalCopy<V>;
  readonly #watcher: PrefixWatcher;
  readonly #changed = new Emitter<[readonly MapChange<V>[]]>();
  readonly #retry: Backoff;
  #term: { readonly guard: EtcdGuard; isRead: boolean } | undefined;
  #timer: Timer | undefined;
  #writeError = '';
  #isClosed = false;

  constructor(options: ReplicatedMapOptions<V>, context: StoreContext) {
    const { prefix, cache, codec, noun } = options;
    this.#options = options;
    this.#context = context;
    this.#retry = backoff(retryDelays, context.random);
    this.#copy = new LocalCopy({
      prefix,
      cache,
      pending: this.#pending.all,
      decode: codec.decode,
      equals: codec.equals,
      onUnreadable: (found) => context.logger.warn({ ...found }, `${noun} in etcd is unreadable`),
    });
    this.#watcher = new PrefixWatcher(
      options,
      'checkpoint' in cache ? cache.checkpoint : undefined,
      {
        list: (etcd, isCurrent) => this.#list(etcd, isCurrent),
        apply: (changes, revision) => this.#copy.applyWatch(changes, revision),
        advanced: () => {
          this.#schedule(gatherMs);
          this.#emit();
        },
      },
      context,
    );
  }

  get state(): WatchState {
    return this.#watcher.state;
  }
  /** Why etcd cannot be read or written, or empty. */
  get error(): string {
    return this.#watcher.error || this.#writeError;
  }
  /** All changes up to this revision have been applied. */
  get revision(): number {
    return this.#watcher.revision;
  }
  /** The values as etcd has them. */
  get committed(): ReadonlyMap<string, Versioned<V | undefined>> {
    return this.#copy.committed;
  }
  /** The writes that etcd does not have yet. */
  get pending(): ReadonlyMap<string, Write<V>> {
    return this.#pending.all;
  }
  /** The keys whose values no syncer wrote. */
  get unreadable(): ReadonlySet<string> {
    return this.#copy.unreadable;
  }
  get leads(): boolean {
    return this.#term !== undefined;
  }
  /** Whether this replica leads, and has read the prefix since its term began. */
  get isReadInTerm(): boolean {
    return this.#term?.isRead === true;
  }

  /** Returns the value that applies here: that of a pending write, or else the one in etcd. Needs a `MemoryCache`. */
  get(key: string): V | undefined {
    return this.#copy.get(key);
  }

  /** Calls `listener` after each update, with the values that changed for another reason than `write`, if any. */
  onChange(listener: (changes: readonly MapChange<V>[]) => void): () => void {
    return this.#changed.on(listener);
  }

  attach(etcd: EtcdKv): void {
    this.#watcher.attach(etcd);
  }

  /** Reads the prefix now. Rejects if etcd does not answer. */
  refresh(): Promise<void> {
    return this.#watcher.refresh();
  }

  /** Begins a term, which lasts while `guard` holds, or ends it. A map in memory is read again at its beginning. */
  lead(guard: EtcdGuard | undefined): void {
    if (guard?.createdRevision === this.#term?.guard.createdRevision) return;
    this.#term = guard && { guard, isRead: false };
    if (this.#options.leaderOnly) {
      const dropped = [...this.#pending.all.keys()];
      this.#pending.clear();
      this.#writeError = '';
      for (const key of dropped) this.#copy.pendingDropped(key);
    }
    if (guard !== undefined && 'values' in this.#options.cache) this.#watcher.restart();
    this.#emit();
  }

  /** Queues a write, or a deletion without a `value`. The last one of a key counts. */
  write(key: string, value: V | undefined): void {
    const { leaderOnly, codec } = this.#options;
    if (leaderOnly && !this.leads) return;
    const lock = codec.secondKey?.({ key, value }) ?? key;
    const write = { key, value, lock, seen: this.committed.get(key)?.value, isSent: false };
    this.#pending.add(write);
    this.#copy.pendingAdded(write);
    this.#schedule(gatherMs);
  }

  /**
   * Writes all values or none, at any replica, provided that etcd still has the `committed` ones. If it has others,
   * reads them and resolves with false. Rejects if etcd does not answer; the write may then still take effect.
   */
  async compareAndSet(writes: readonly Write<V>[]): Promise<boolean> {
    const { etcd } = this.#watcher;
    const guards = writes.map(({ key }) => this.#unchanged(key));
    // Without a quorum, etcd keeps a write and may apply it long after we gave up. A read fails without a trace.
    await etcd.get(this.#options.prefix);
    const { succeeded, revision } = await etcd.commit(guards, this.#encode(writes));
    if (!succeeded) {
      await this.refresh();
      return false;
    }
    if (this.#isClosed) return true;
    this.#applyCommit(writes, revision);
    this.#emit();
    return true;
  }

  /** Waits until etcd has all writes that it can get. Resolves with false if that takes longer than `timeoutMs`. */
  flushed(timeoutMs: number): Promise<boolean> {
    return this.until(() => {
      const { all, running } = this.#pending;
      return running === 0 && all.size === this.#countBlocked();
    }, timeoutMs);
  }

  /** Waits for a condition on this map. Resolves with false after `timeoutMs`. */
  async until(condition: () => boolean, timeoutMs: number): Promise<boolean> {
    if (condition()) return true;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const timer = this.#context.clock.after(timeoutMs, () => resolve(condition()));
    const unsubscribe = this.onChange(() => {
      if (condition()) resolve(true);
    });
    return promise.finally(() => {
      timer.cancel();
      unsubscribe();
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#term = undefined;
    this.#timer?.cancel();
    this.#watcher.close();
  }

  async #list(etcd: EtcdKv, isCurrent: () => boolean): Promise<List> {
    const { read, prefix, codec, cache, beforeReplace } = this.#options;
    if ('list' in cache) return this.#copy.prepareOnDisk(() => cache.list(etcd, isCurrent));
    const term = this.#term;
    const [snapshot, replace] = await this.#copy.prepareReplace(
      () => read?.(etcd) ?? readSnapshot(etcd, prefix, codec.decode),
    );
    return {
      revision: snapshot.revision,
      apply: () => {
        beforeReplace?.(snapshot);
        replace();
        if (term !== undefined) term.isRead = true;
      },
    };
  }

  #schedule(delayMs: number): void {
    if (this.#isClosed || this.#pending.all.size === 0) return;
    this.#timer ??= this.#context.clock.after(delayMs, () => {
      this.#timer = undefined;
      this.#send();
      this.#emit();
    });
  }

  /** Starts as many transactions as allowed, but none before a list has shown which writes are obsolete. */
  #send(): void {
    while (this.state === 'following') {
      const batch = this.#pending.take((write) => this.#accept(write));
      if (batch === undefined) return;
      void this.#commit(batch);
    }
  }

  #accept({ key, value, seen }: PendingWrite<V>): boolean {
    if (this.#isBlocked(key)) return false;
    const current = this.committed.get(key)?.value;
    if (this.#options.isObsolete?.(value, current, seen) !== true) return true;
    this.#pending.delete(key);
    this.#copy.pendingDropped(key);
    return false;
  }

  #isBlocked(key: string): boolean {
    return this.#options.isObsolete !== undefined && this.unreadable.has(key);
  }

  #countBlocked(): number {
    const pending = [...this.unreadable].filter((key) => this.pending.has(key));
    return pending.filter((key) => this.#isBlocked(key)).length;
  }

  async #commit(batch: readonly PendingWrite<V>[]): Promise<void> {
    const { leaderOnly, isObsolete, prefix } = this.#options;
    const term = leaderOnly ? this.#term : undefined;
    const guards = isObsolete === undefined ? [] : batch.map(({ key }) => this.#unchanged(key));
    if (term !== undefined) guards.push(term.guard);
    let result: Awaited<ReturnType<EtcdKv['commit']>> | undefined;
    try {
      result = await this.#watcher.etcd.commit(guards, this.#encode(batch));
      this.#writeError = '';
    } catch (error) {
      this.#writeError = grpcReason(error);
      this.#context.logger.debug({ prefix, error: this.#writeError }, 'could not write to etcd');
    }
    if (this.#isClosed) return;
    if (result?.succeeded === true) {
      this.#applyCommit(batch, result.revision);
      this.#pending.finish(batch, true);
      // Another replica may have written since, which the watch has reported before this answer came.
      for (const { key } of batch) this.#copy.pendingDropped(key);
      this.#retry.reset();
      this.#send();
    } else {
      this.#pending.finish(batch, false);
      if (result !== undefined) this.#guardFailed(term);
      this.#schedule(this.#retry.nextMs());
    }
    this.#emit();
  }

  #guardFailed(term: object | undefined): void {
    const { isObsolete, prefix } = this.#options;
    // Of several guards, etcd does not say which one failed. If it is the leader's, the election will report that.
    if (isObsolete !== undefined) this.#watcher.restart();
    else if (term === this.#term) {
      this.#context.logger.info({ prefix }, 'another replica leads now and writes to etcd');
      this.lead(undefined);
    }
  }

  #applyCommit(writes: readonly Write<V>[], revision: number): void {
    if (revision > this.revision) this.#copy.applyCommit(writes, revision);
  }

  #unchanged(key: string): EtcdGuard {
    const entry = this.committed.get(key);
    return entry?.value === undefined
      ? { key, createdRevision: 0 }
      : { key, changedRevision: entry.revision };
  }

  #encode(writes: readonly Write<V>[]): readonly EtcdWrite[] {
    const { codec, writesMarker, prefix } = this.#options;
    const encoded = codec.encode(writes);
    return writesMarker === true ? [markerWrite(prefix), ...encoded] : encoded;
  }

  #emit(): void {
    this.#changed.emit(this.#copy.takeChanges());
  }
}

export function markerWrite(prefix: string): EtcdWrite {
  return { type: 'put', key: prefix, value: '' };
}

/** Returns `Codec.encode` for values that are stored as one string. */
export function encodeWith<V>(stringify: (value: V) => string): Codec<V>['encode'] {
  return (writes) =>
    writes.map(({ key, value }) =>
      value === undefined ? { type: 'delete', key } : { type: 'put', key, value: stringify(value) },
    );
}
