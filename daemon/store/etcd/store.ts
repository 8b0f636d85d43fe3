// The store of a replica. The mapping is in etcd, where only the leader writes it, guarded by its key. Every replica
// keeps a copy in its SQLite through etcd's watch, and reads from there. Everything else is in SQLite only.

import { SyncerError } from '../../../proto/errors.ts';
import { backoff, type Backoff } from '../../support/backoff.ts';
import type { Timer } from '../../support/clock.ts';
import type { EtcdChange, EtcdGuard, EtcdKv, EtcdWatch } from '../../support/etcd/kv.ts';
import { factsKey, factsPrefix, readFactsKey } from './mapping.ts';
import { readFactsOf, readMappingSnapshot } from './snapshot.ts';
import { mappingDifference } from './mapping-difference.ts';
import { MappingWishes, type WishBatch } from './pending-writes.ts';
import type { MappingChange, MappingKey } from '../sqlite/operations.ts';
import type { Mapping, Store } from '../ports.ts';
import type { StoreSurroundings } from '../sqlite/store.ts';

/**
 * How long writes are gathered. A higher value makes fewer transactions, but a crash loses more.
 */
const gatherMs = 20;
/** etcd reports missed changes in parts, up to 100 ms apart. After this time without one, there are no more. */
const quietMs = 250;
/** How long a reader waits for etcd before it uses the copy in SQLite. */
const catchUpMs = 5_000;
/** How long a stop waits for etcd to accept more of the pending writes, and how often it does so. */
const closeMs = 2_000;
const closeTries = 10;
/** State key of the last etcd revision that SQLite has applied. */
const revisionKey = 'etcd-mapping-revision';

export interface EtcdStore extends Store {
  /** Starts following etcd, as soon as there is one. */
  attach(etcd: EtcdKv): void;
  /** Starts writing, for as long as the guard holds, or stops if it is `undefined`. */
  lead(guard: EtcdGuard | undefined): void;
  /** Waits until etcd has all writes. Resolves with false if that takes longer than `limitMs`. */
  settled(limitMs: number): Promise<boolean>;
  readonly mapping: MappingState;
}

export interface MappingState {
  /** `apart`: there is no etcd yet. `away`: etcd does not answer. */
  readonly state: 'apart' | 'reading' | 'following' | 'away';
  readonly detail: string;
  /** The last etcd revision that SQLite has applied. */
  readonly revision: number;
  /** Changes that etcd does not have yet. */
  readonly waiting: number;
  /** Keys with unreadable values, which are left alone. */
  readonly unreadable: readonly string[];
}

/**
 * Must be called when a single syncer uses a store. It writes its mapping only to SQLite, so a
 * later replica has to read everything from etcd again.
 */
export function forgetEtcd(sqlite: Store): void {
  sqlite.deleteState(revisionKey);
}

/** Wraps the SQLite store, and closes it when it is closed itself. */
export async function createEtcdStore(
  sqlite: Store,
  surroundings: StoreSurroundings,
): Promise<EtcdStore> {
  const revision = Number((await sqlite.loadState()).get(revisionKey) ?? '0');
  return new FollowingStore(sqlite, surroundings, revision);
}

class FollowingStore implements EtcdStore {
  readonly origin: Store['origin'];
  readonly audit: Store['audit'];
  readonly #sqlite: Store;
  readonly #surroundings: StoreSurroundings;
  readonly #retry: Backoff;
  readonly #unreadable = new Set<string>();
  readonly #wishes = new MappingWishes();
  #etcd: EtcdKv | undefined;
  #guard: EtcdGuard | undefined;
  #watch: EtcdWatch | undefined;
  #state: MappingState['state'] = 'apart';
  #detail = 'no etcd yet';
  #revision: number;
  #timer: Timer | undefined;
  #again: Timer | undefined;
  /** Our own transactions that the watch has not reported yet, by revision. */
  readonly #told = new Map<number, WishBatch['wishes']>();
  #closed = false;
  #waiters: (() => void)[] = [];

  constructor(sqlite: Store, surroundings: StoreSurroundings, revision: number) {
    this.#sqlite = sqlite;
    this.#surroundings = surroundings;
    this.#revision = revision;
    this.#retry = backoff({ initialMs: 100, maxMs: 2_000, factor: 2 }, surroundings.random);
    this.origin = sqlite.origin;
    this.audit = sqlite.audit;
  }

  get trouble(): string | undefined {
    return this.#sqlite.trouble;
  }

  get mapping(): MappingState {
    return {
      state: this.#state,
      detail: this.#detail,
      revision: this.#revision,
      waiting: this.#wishes.size,
      unreadable: [...this.#unreadable],
    };
  }

  attach(etcd: EtcdKv): void {
    this.#etcd = etcd;
    this.#watch?.stop();
    void this.#follow();
  }

  lead(guard: EtcdGuard | undefined): void {
    this.#guard = guard;
    if (guard === undefined) this.#wishes.clear();
    else this.#schedule(0);
    this.#wake();
  }

  async settled(limitMs: number): Promise<boolean> {
    return this.#until(() => this.#wishes.isIdle, limitMs);
  }

  async loadMappings(): Promise<readonly Mapping[]> {
    if (this.#etcd !== undefined) {
      await this.#until(() => this.#state === 'following', catchUpMs);
    }
    const kept = await this.#sqlite.loadMappings();
    if (this.#wishes.size === 0) return kept;
    const found = new Map(kept.map((mapping) => [factsKey(mapping), mapping]));
    for (const [key, wish] of this.#wishes.entries()) {
      if ('put' in wish) found.set(key, wish.put);
      else found.delete(key);
    }
    return [...found.values()];
  }

  putMapping(mapping: Mapping): void {
    this.#wish({ put: mapping });
  }

  deleteMapping(key: MappingKey): void {
    this.#wish({ delete: key });
  }

  async flush(): Promise<void> {
    await this.#sqlite.flush();
    if (this.#guard !== undefined && !(await this.#finished())) {
      throw new SyncerError('store.unwritable', { file: 'etcd', reason: this.#detail });
    }
  }

  async close(): Promise<void> {
    if (this.#closed) {
      await this.#sqlite.close();
      return;
    }
    if (this.#guard !== undefined) await this.#finished();
    this.#closed = true;
    for (const timer of [this.#timer, this.#again]) timer?.cancel();
    this.#watch?.stop();
    await this.#sqlite.close();
  }

  /** Waits until etcd has all writes. Resolves with false as soon as it stops accepting more. */
  async #finished(): Promise<boolean> {
    for (let tries = 0; tries < closeTries; tries += 1) {
      const before = this.#wishes.size;
      if (await this.settled(closeMs)) return true;
      if (this.#wishes.size >= before) return false;
    }
    return false;
  }

  #wish(wish: MappingChange): void {
    // A follower gets its mapping from the leader, through etcd.
    if (this.#guard === undefined) return;
    this.#wishes.add(wish);
    this.#schedule(gatherMs);
  }

  #schedule(delayMs: number): void {
    if (this.#closed || this.#wishes.isFull || this.#wishes.size === 0) return;
    this.#timer ??= this.#surroundings.clock.after(delayMs, () => {
      this.#timer = undefined;
      this.#write();
    });
  }

  /** Sends pending changes, with as many concurrent transactions as allowed. */
  #write(): void {
    const { etcd, guard } = { etcd: this.#etcd, guard: this.#guard };
    if (etcd === undefined || guard === undefined) return;
    for (let batch = this.#wishes.take(); batch !== undefined; batch = this.#wishes.take()) {
      void this.#commit(etcd, guard, batch);
    }
  }

  async #commit(etcd: EtcdKv, guard: EtcdGuard, batch: WishBatch): Promise<void> {
    let outcome: Awaited<ReturnType<EtcdKv['commit']>> | undefined;
    try {
      outcome = await etcd.commit([guard], batch.writes);
    } catch (error) {
      this.#detail = `writing: ${String(error)}`;
    }
    this.#wishes.over(batch, outcome?.succeeded === true);
    if (outcome?.succeeded === true) {
      const { revision } = outcome;
      this.#retry.reset();
      // Send the next one first, so that etcd is busy with it while SQLite stores this one.
      this.#write();
      this.#applyOwn(batch, revision);
      this.#surroundings.logger.debug({ revision, mappings: batch.wishes.size }, 'mapping written');
    } else if (outcome !== undefined) {
      // Another replica leads now. It knows our last changes from the stamps in the registry.
      this.#surroundings.logger.info({}, 'another replica leads now and writes the mapping');
      if (this.#guard === guard) this.lead(undefined);
    }
    this.#schedule(outcome === undefined ? this.#retry.nextMs() : 0);
    this.#wake();
  }

  /**
   * Stores our own changes without waiting for the watch, because a reader must find them after
   * `settled`.
   */
  #applyOwn({ wishes }: WishBatch, revision: number): void {
    if (revision <= this.#revision) return;
    this.#told.set(revision, wishes);
    for (const { change } of wishes.values()) {
      if ('put' in change) this.#sqlite.putMapping(change.put);
      else this.#sqlite.deleteMapping(change.delete);
    }
  }

  /** Watches from the revision of SQLite, or reads everything if etcd no longer has the changes since then. */
  async #follow(reload = this.#revision === 0): Promise<void> {
    const etcd = this.#etcd;
    if (etcd === undefined || this.#closed) return;
    this.#again?.cancel();
    try {
      if (this.#state !== 'following') this.#state = 'reading';
      if (reload) await this.#reload(etcd);
      else if ((await etcd.get(factsPrefix)).revision < this.#revision) {
        // This is a different etcd from the one that SQLite has followed.
        await this.#reload(etcd);
      }
    } catch (error) {
      this.#lost(String(error), reload);
      return;
    }
    if (this.#isOver(etcd)) return;
    const target = (await etcd.get(factsPrefix).catch(() => undefined))?.revision ?? 0;
    // This watch also reports what the previous one has missed.
    this.#told.clear();
    this.#watch = etcd.watch(factsPrefix, this.#revision + 1, {
      started: () => {
        // If there are changes since that revision, etcd reports them first.
        if (target <= this.#revision) this.#isFollowing();
        else this.#followingSoon();
      },
      changed: (changes, revision) => {
        for (const change of changes) if (!this.#isOwn(change)) this.#apply(change);
        for (const own of this.#told.keys()) if (own <= revision) this.#told.delete(own);
        this.#applied(revision);
        if (this.#state === 'following') return;
        if (revision >= target) this.#isFollowing();
        else this.#followingSoon();
      },
      ended: ({ reason, compacted }) => {
        if (this.#etcd === etcd) this.#lost(reason, compacted);
      },
    });
  }

  /**
   * Returns whether a change, or a later one of the same key, is from a transaction of ours that
   * was already applied.
   */
  #isOwn({ key, changedRevision }: EtcdChange): boolean {
    // All changes with the same revision belong to one transaction.
    if (this.#told.has(changedRevision)) return true;
    for (const [revision, wishes] of this.#told) {
      if (revision > changedRevision && wishes.has(key)) return true;
    }
    return false;
  }

  #isOver(etcd: EtcdKv): boolean {
    return this.#closed || this.#etcd !== etcd;
  }

  /**
   * Waits for a quiet moment, which means that we have caught up. The target revision itself may
   * never be reported, because it may concern other keys.
   */
  #followingSoon(): void {
    this.#again?.cancel();
    this.#again = this.#surroundings.clock.after(quietMs, () => this.#isFollowing());
  }

  #isFollowing(): void {
    this.#again?.cancel();
    this.#state = 'following';
    this.#detail = '';
    this.#retry.reset();
    this.#wake();
  }

  #lost(reason: string, reload: boolean): void {
    this.#state = 'away';
    this.#detail = reason;
    this.#again?.cancel();
    if (this.#closed) return;
    this.#again = this.#surroundings.clock.after(this.#retry.nextMs(), () => {
      void this.#follow(reload || this.#revision === 0);
    });
  }

  /** Makes SQLite equal to etcd, including what the original syncer left there. */
  async #reload(etcd: EtcdKv): Promise<void> {
    const snapshot = await readMappingSnapshot(etcd);
    this.#unreadable.clear();
    for (const { key, error } of snapshot.unreadable) this.#refuse(key, error);
    const { mappings, original, revision } = snapshot;
    const difference = mappingDifference(mappings, await this.#sqlite.loadMappings());
    for (const change of difference.changes) {
      if ('put' in change) this.#sqlite.putMapping(change.put);
      else this.#sqlite.deleteMapping(change.delete);
    }
    this.#applied(revision);
    this.#surroundings.logger.info(
      { mappings: mappings.length, original },
      'the mapping was read from etcd',
    );
  }

  #apply(change: Pick<EtcdChange, 'type' | 'key'> & { readonly value?: Uint8Array }): void {
    if (change.type === 'delete') {
      const key = readFactsKey(change.key);
      this.#unreadable.delete(change.key);
      if (key !== undefined) this.#sqlite.deleteMapping(key);
      return;
    }
    try {
      const { key, value = new Uint8Array() } = change;
      this.#sqlite.putMapping(this.#wishes.sentAs(key, value) ?? readFactsOf(key, value));
      this.#unreadable.delete(change.key);
    } catch (error) {
      this.#refuse(change.key, error);
    }
  }

  /** Reports a value that is not a mapping, and leaves it alone. */
  #refuse(key: string, error: unknown): void {
    if (this.#unreadable.size < 1_000) this.#unreadable.add(key);
    this.#surroundings.logger.warn(
      { key, error: String(error) },
      'a mapping in etcd is unreadable',
    );
  }

  #applied(revision: number): void {
    if (revision === this.#revision) return;
    this.#revision = revision;
    this.#sqlite.putState(revisionKey, String(revision));
  }

  #wake(): void {
    for (const waiter of this.#waiters.splice(0)) waiter();
  }

  /**
   * Waits for a condition, which is checked after each `#wake`. Resolves with false after
   * `limitMs`.
   */
  async #until(condition: () => boolean, limitMs: number): Promise<boolean> {
    const { clock } = this.#surroundings;
    const endMs = clock.monotonicMs() + limitMs;
    while (!condition()) {
      const leftMs = endMs - clock.monotonicMs();
      if (leftMs <= 0) return false;
      await new Promise<void>((resolve) => {
        const timer = clock.after(leftMs, resolve);
        this.#waiters.push(() => {
          timer.cancel();
          resolve();
        });
      });
    }
    return true;
  }

  // Everything else is only in SQLite.
  loadExport(): ReturnType<Store['loadExport']> {
    return this.#sqlite.loadExport();
  }
  startEpoch(epoch: string): void {
    this.#sqlite.startEpoch(epoch);
  }
  putExported(entry: Parameters<Store['putExported']>[0]): void {
    this.#sqlite.putExported(entry);
  }
  putTombstone(entry: Parameters<Store['putTombstone']>[0]): void {
    this.#sqlite.putTombstone(entry);
  }
  trimTombstones(upToRevision: number): void {
    this.#sqlite.trimTombstones(upToRevision);
  }
  loadHeld(): ReturnType<Store['loadHeld']> {
    return this.#sqlite.loadHeld();
  }
  putHeld(held: Parameters<Store['putHeld']>[0]): void {
    this.#sqlite.putHeld(held);
  }
  deleteHeld(id: string): void {
    this.#sqlite.deleteHeld(id);
  }
  async loadState(): Promise<ReadonlyMap<string, string>> {
    const state = new Map(await this.#sqlite.loadState());
    state.delete(revisionKey);
    return state;
  }
  putState(key: string, value: string): void {
    this.#sqlite.putState(key, value);
  }
  deleteState(key: string): void {
    this.#sqlite.deleteState(key);
  }
}
