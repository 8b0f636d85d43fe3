// The overrides of a cluster, in etcd, for whichever replica leads next. An override applies at once at the replica
// where a person sets it, and is written as soon as etcd accepts it. The last write counts.

import { Emitter } from '../../../proto/system/emitter.ts';
import type { Timer } from '../../support/clock.ts';
import type { EtcdGuard, EtcdKv } from '../../support/etcd/kv.ts';
import { isOverride, type OverrideListener, type OverrideStore } from '../overrides.ts';
import type { StateStore } from '../ports.ts';
import type { StoreContext } from '../sqlite/buffered-store.ts';
import type { MapChange } from './local-copy.ts';
import { ownPrefix } from './mapping.ts';
import { batchSize } from './pending-writes.ts';
import { encodeWith, markerWrite, ReplicatedMap, type Codec } from './replicated-map.ts';
import { readSnapshot, type Snapshot } from './snapshot.ts';

export const overridesPrefix = `${ownPrefix}orders/`;
/** In SQLite: the names that etcd does not have yet, so that a restart does not undo them. */
const pendingStateKey = 'orders-unshared';
/** In SQLite: the revision of the newest override. An etcd that is behind it was lost or restored. */
const revisionStateKey = 'orders-revision';
const resyncMs = 2_000;
const retryMs = 200;
/** How long a command waits for etcd. */
const flushTimeoutMs = 3_000;

const codec: Codec<string> = {
  encode: encodeWith((value) => value),
  decode: (_key, value) => Buffer.from(value).toString(),
  equals: (one, other) => one === other,
};

/** Keeps values of its own under the prefix of the overrides, as the rules of the site do (ha/site-rules.ts). */
export interface OverrideExtension {
  /** Whether this replica may lead. */
  readonly isCurrent: boolean;
  /** `shared` may have changed. */
  changed(): void;
  /** Writes what is missing, every few seconds. If it rejects, it is called again soon. */
  maintain(etcd: EtcdKv): Promise<void>;
  /** This replica has won a term, and has not exported or written anything yet. */
  leads(): void;
}

export class EtcdOverrides implements OverrideStore {
  readonly #sqlite: StateStore;
  readonly #context: StoreContext;
  readonly #map: ReplicatedMap<string>;
  /** The overrides that apply here, by name. */
  readonly #overrides: Map<string, string>;
  readonly #changed = new Emitter<Parameters<OverrideListener>>();
  #shared: ReadonlyMap<string, string> = new Map();
  #extension: OverrideExtension | undefined;
  #timer: Timer | undefined;
  #isCurrent = false;
  #isClosed = false;
  #storedRevision: number;
  #storedPending: string;
  /** Set from the beginning of a term until the overrides are read in it. */
  #onReadInTerm: (() => void) | undefined;

  private constructor(
    sqlite: StateStore,
    context: StoreContext,
    state: ReadonlyMap<string, string>,
  ) {
    this.#sqlite = sqlite;
    this.#context = context;
    this.#overrides = new Map([...state].filter(([name]) => isOverride(name)));
    this.#storedRevision = Number(state.get(revisionStateKey) ?? 0);
    this.#storedPending = state.get(pendingStateKey) ?? '[]';
    this.#map = new ReplicatedMap(
      {
        noun: 'an override',
        prefix: overridesPrefix,
        codec,
        leaderOnly: false,
        resyncMs,
        cache: {
          values: new Map([...this.#overrides].map(([name, value]) => [keyOf(name), value])),
          set: (key, value) => this.#store(nameOf(key), value),
        },
        read: (etcd) => this.#readOrSeed(etcd),
        beforeReplace: (snapshot) => this.#restoreLost(snapshot),
      },
      context,
    );
    for (const name of JSON.parse(this.#storedPending) as string[]) {
      this.#map.write(keyOf(name), this.#overrides.get(name));
    }
    this.#map.onChange((changes) => this.#mapChanged(changes));
  }

  /** Returns the overrides as this replica last knew them. `attach` updates them. */
  static async open(sqlite: StateStore, context: StoreContext): Promise<EtcdOverrides> {
    return new EtcdOverrides(sqlite, context, await sqlite.loadState());
  }

  /** Whether the overrides were read since the start. Before, the cached ones may have ended long ago. */
  get isCurrent(): boolean {
    return this.#isCurrent && this.#extension?.isCurrent !== false;
  }

  /** Whether the overrides were read since this replica won its term. Before, it may not know the newest ones. */
  get isReadInTerm(): boolean {
    return this.#map.isReadInTerm && this.#onReadInTerm === undefined;
  }

  /** Everything that etcd has under the prefix, by name, including the values of the extension. */
  get shared(): ReadonlyMap<string, string> {
    return this.#shared;
  }

  extendWith(extension: OverrideExtension): void {
    this.#extension = extension;
  }

  attach(etcd: EtcdKv): void {
    this.#map.attach(etcd);
    this.#timer = this.#context.clock.after(0, () => void this.#maintain(etcd));
  }

  /** Begins a term, or ends it without a `guard`. Calls `ready` once `isReadInTerm` has become true. */
  lead(guard: EtcdGuard | undefined, ready: () => void): void {
    this.#map.lead(guard);
    if (!this.#map.isReadInTerm) this.#onReadInTerm = ready;
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#map.close();
  }

  putState(name: string, value: string): void {
    this.#write(name, value);
  }

  deleteState(name: string): void {
    this.#write(name, undefined);
  }

  /** Resolves when etcd has all overrides set here. Rejects with the reason if it takes too long; they stay pending. */
  async flush(): Promise<void> {
    if (await this.#map.flushed(flushTimeoutMs)) return;
    throw new Error(this.#map.error || 'it is slow');
  }

  /** Takes over an override of a single syncer (ha/single-syncer-overrides.ts). Without a `value`, it has ended there. */
  adopt(name: string, value: string | undefined): void {
    if (this.#overrides.get(name) === value) return;
    this.#write(name, value);
    this.#changed.emit(name, value);
  }

  onChange(listener: OverrideListener): () => void {
    return this.#changed.on(listener);
  }

  /** Reads the overrides now. Rejects if etcd does not answer. */
  refresh(): Promise<void> {
    return this.#map.refresh();
  }

  /**
   * Writes a value of the extension if etcd still has `before`, and otherwise returns false. Rejects if etcd does not
   * answer.
   */
  async replace(name: string, before: string | undefined, value: string): Promise<boolean> {
    if (this.#shared.get(name) !== before) return false;
    return this.#map.compareAndSet([{ key: keyOf(name), value }]);
  }

  #write(name: string, value: string | undefined): void {
    this.#map.write(keyOf(name), value);
    this.#storePending();
  }

  #store(name: string, value: string | undefined): void {
    if (!isOverride(name)) return;
    if (value === undefined) {
      this.#overrides.delete(name);
      this.#sqlite.deleteState(name);
    } else {
      this.#overrides.set(name, value);
      this.#sqlite.putState(name, value);
    }
  }

  #storePending(): void {
    const pending = JSON.stringify([...this.#map.pending.keys()].map(nameOf));
    if (pending === this.#storedPending) return;
    this.#storedPending = pending;
    if (this.#map.pending.size === 0) this.#sqlite.deleteState(pendingStateKey);
    else this.#sqlite.putState(pendingStateKey, pending);
  }

  #mapChanged(changes: readonly MapChange<string>[]): void {
    if (this.#isClosed) return;
    this.#storePending();
    const shared = new Map<string, string>();
    let newest = 0;
    for (const [key, { value, revision }] of this.#map.committed) {
      if (value !== undefined) shared.set(nameOf(key), value);
      newest = Math.max(newest, revision);
    }
    this.#shared = shared;
    if (newest > 0 && newest !== this.#storedRevision) {
      this.#storedRevision = newest;
      this.#sqlite.putState(revisionStateKey, String(newest));
    }
    for (const { key, value } of changes) {
      if (isOverride(nameOf(key))) this.#changed.emit(nameOf(key), value);
    }
    try {
      this.#notifyExtension();
    } catch (error) {
      // `#maintain` tries again. Meanwhile a new leader does not begin.
      this.#context.logger.debug({ error: String(error) }, 'could not apply the shared values');
    }
  }

  #notifyExtension(): void {
    this.#extension?.changed();
    const ready = this.#onReadInTerm;
    if (ready === undefined || !this.#map.isReadInTerm) return;
    this.#extension?.leads();
    this.#onReadInTerm = undefined;
    ready();
  }

  /** Seeds an etcd without overrides with ours, which are from a single syncer or from an etcd that was lost. */
  async #readOrSeed(etcd: EtcdKv): Promise<Snapshot<string>> {
    const snapshot = await readSnapshot(etcd, overridesPrefix, codec.decode);
    if (snapshot.hasMarker) return snapshot;
    const ours = [...this.#overrides].map(([name, value]) => ({ key: keyOf(name), value }));
    // The marker comes last, because it tells the others that the list is complete.
    const writes = [...codec.encode(ours), markerWrite(overridesPrefix)];
    const unmarked = { key: overridesPrefix, createdRevision: 0 };
    for (let at = 0; at < writes.length; at += batchSize) {
      await etcd.commit([unmarked], writes.slice(at, at + batchSize));
    }
    return this.#readOrSeed(etcd);
  }

  /** Writes again what etcd has lost, because only a person may end an override. */
  #restoreLost({ revision, entries }: Snapshot<string>): void {
    if (revision >= this.#storedRevision) return;
    for (const [name, value] of this.#overrides) {
      if (!entries.has(keyOf(name))) this.#write(name, value);
    }
  }

  async #maintain(etcd: EtcdKv): Promise<void> {
    let delayMs = retryMs;
    try {
      // A starting replica decides about the first rules of its site, for which a late watch is not good enough.
      if (!this.isCurrent) await this.refresh();
      this.#notifyExtension();
      await this.#extension?.maintain(etcd);
      this.#isCurrent = true;
      if (this.isCurrent) delayMs = resyncMs;
    } catch (error) {
      this.#context.logger.debug({ error: String(error) }, 'could not share the overrides');
    }
    if (this.#isClosed) return;
    this.#timer = this.#context.clock.after(delayMs, () => void this.#maintain(etcd));
  }
}

function keyOf(name: string): string {
  return overridesPrefix + name;
}

function nameOf(key: string): string {
  return key.slice(overridesPrefix.length);
}
