// The export log: the native services and instances as records with ascending revisions. Any number of peers read it,
// each from its own position. Removals stay as tombstones until there are too many.

import { randomUUID } from 'node:crypto';
import { bucketOf, DigestTable } from '../../model/digest.ts';
import {
  copyBytes,
  type ExportHealth,
  type ExportRecord,
  type ExportSource,
  type LogEntry,
  type Position,
  type RecordKind,
  type RemovalProof,
  type RemovalRecord,
} from '../../model/records.ts';
import type { ExportStateStore, StateStore } from '../../store/ports.ts';
import { hash52 } from '../../support/hash.ts';
import { randomInt, type Random } from '../../support/random.ts';

/**
 * How many removals are remembered. A peer that missed more needs a snapshot, and for it what has gone is merely
 * absent, not provably removed. Each costs about 150 bytes.
 */
const maxTombstones = 200_000;

/**
 * How many of the newest removals are repeated after a snapshot, so that a peer can remove at once what left while it
 * was away. Each adds about 100 bytes to a snapshot.
 */
const maxResent = 20_000;

/** The order array is rebuilt when it is this many times longer than the number of live entries. */
const compactionFactor = 2;

/**
 * How many revisions a restart skips at least. The last changes that a process sent may not have reached the disk, and
 * no revision may be used twice. A peer whose position is in the gap gets a snapshot. The same applies when a replica
 * takes over the log.
 */
const restartGap = 1_000_000;

const floorKey = 'export/floor';
/** State key: whether everything in the log is offered to all clusters. */
const forAllKey = 'export/for-all';

/** The patterns of a record that is offered to all clusters. */
export const everybody: readonly string[] = ['*'];

/** A live record of an earlier process that the registry has not shown yet. Its content is unknown. */
interface UnconfirmedRecord {
  /** It was offered to all clusters. */
  readonly isForAll: boolean;
  readonly kind: RecordKind;
  readonly revision: number;
  readonly hash: number;
  readonly originTimeMs: number;
}

/** Written by the exporter, read by replication. */
export class ExportLog implements ExportSource {
  readonly cluster: string;
  readonly #store: ExportStateStore & StateStore;
  #epoch = '';
  #revision = 0;
  #health: ExportHealth = { state: 'unknown', reason: 'the registry has not been read yet' };
  #ready = false;
  #isLimited = false;
  /** The stored value of `forAllKey`. */
  #isForAll = false;
  readonly #narrowed = new Set<string>();
  readonly #records = new Map<string, ExportRecord>();
  readonly #tombstones = new Map<string, RemovalRecord>();
  readonly #unconfirmed = new Map<string, UnconfirmedRecord>();
  /** Keys by revision, ascending; an entry is stale when its key has moved on. */
  #order: { readonly revision: number; readonly key: string }[] = [];
  /** The log is complete after this revision. */
  #floor = 0;
  /** Revisions between these two were used by the last process, and may be lost. */
  #gap = { after: 0, before: 0 };
  #services = 0;
  readonly #digests = new DigestTable();
  readonly #listeners = new Set<() => void>();

  constructor(cluster: string, store: ExportStateStore & StateStore) {
    this.cluster = cluster;
    this.#store = store;
  }

  get epoch(): string {
    return this.#epoch;
  }
  get revision(): number {
    return this.#revision;
  }
  get health(): ExportHealth {
    return this.#health;
  }
  get ready(): boolean {
    return this.#ready;
  }
  /** Records of an earlier run that the registry has not shown again yet. */
  get remembered(): number {
    return this.#unconfirmed.size;
  }

  get size(): number {
    return this.#records.size;
  }
  /** Whether any record was ever offered to some clusters only. */
  get isLimited(): boolean {
    return this.#isLimited;
  }
  /** Whether a record that is now for some clusters only was for everybody earlier in this process. */
  wasForAll(key: string): boolean {
    return this.#narrowed.has(key);
  }
  /** Number of live service records. */
  get serviceCount(): number {
    return this.#services;
  }

  /** Loads the log of the last run. Returns false if there is none, and a new epoch has begun. */
  async load(state: ReadonlyMap<string, string>): Promise<boolean> {
    const kept = await this.#store.loadExport();
    if (kept === undefined) {
      this.#epoch = randomUUID();
      this.#store.startEpoch(this.#epoch);
      return false;
    }
    this.#epoch = kept.epoch;
    this.#floor = Number(state.get(floorKey) ?? '0');
    // A follower's log is complete after the leader's last revision, which may be later than all records.
    this.#revision = Math.max(kept.revision, this.#floor);

    const isForAll = state.get(forAllKey) === 'true';
    this.#isForAll = isForAll;
    for (const { key, ...stored } of kept.keys) this.#unconfirmed.set(key, { ...stored, isForAll });
    const tombstones = [...kept.tombstones].sort((left, right) => left.revision - right.revision);
    for (const tombstone of tombstones) this.#tombstones.set(tombstone.key, tombstone);
    this.#order = [...kept.keys, ...tombstones]
      .map(({ revision, key }) => ({ revision, key }))
      .sort((left, right) => left.revision - right.revision);
    return true;
  }

  /** Returns the keys of an earlier process that the registry has not shown since. */
  unconfirmedKeys(): readonly string[] {
    return [...this.#unconfirmed.keys()];
  }

  /** Returns the keys of `unconfirmedKeys` that were exported or changed after `revision`. */
  unconfirmedKeysAfter(revision: number): readonly string[] {
    return [...this.#unconfirmed].flatMap(([key, stored]) =>
      stored.revision > revision ? [key] : [],
    );
  }

  has(key: string): boolean {
    return this.#records.has(key) || this.#unconfirmed.has(key);
  }

  record(key: string): ExportRecord | undefined {
    return this.#records.get(key);
  }

  /** Stores a record; returns false if nothing changed. Call `notify` afterwards. */
  upsert(
    kind: RecordKind,
    key: string,
    payload: Uint8Array,
    originTimeMs: number,
    { spreadMs, offeredTo }: Pick<ExportRecord, 'spreadMs' | 'offeredTo'> = {},
  ): boolean {
    const hash = hash52(payload);
    const before = this.#records.get(key);
    if (before?.hash === hash && before.offeredTo?.join() === offeredTo?.join()) return false;
    if (offeredTo !== undefined) this.#limit();
    const stored = this.#unconfirmed.get(key);
    const wasForAll = stored?.isForAll ?? (before !== undefined && before.offeredTo === undefined);
    if (wasForAll && offeredTo !== undefined) this.#narrowed.add(key);
    this.#unconfirmed.delete(key);
    if (stored?.hash === hash) {
      // Peers already have this content from the last run: it keeps its revision, and there is nothing to send.
      if (kind === 'service') this.#services++;
      const { isForAll: _, ...known } = stored;
      this.#records.set(key, { ...known, key, payload: copyBytes(payload), offeredTo });
      this.#digests.toggle(key, hash);
      return true;
    }
    if (before !== undefined) this.#digests.toggle(key, before.hash);
    else if (kind === 'service') this.#services++;
    this.#tombstones.delete(key);
    const revision = this.#next(key);
    const entry = { kind, key, revision, hash, originTimeMs };
    this.#records.set(key, { ...entry, spreadMs, payload: copyBytes(payload), offeredTo });
    this.#digests.toggle(key, hash);
    this.#store.putExported(entry);
    return true;
  }

  /**
   * Removes a record; returns false if there is none. Call `notify` afterwards. `offeredTo` is for one of an earlier
   * process.
   */
  remove(key: string, proof: RemovalProof, nowMs: number, offeredTo?: readonly string[]): boolean {
    const live = this.#records.get(key);
    const record = live ?? this.#unconfirmed.get(key);
    if (record === undefined) return false;
    if (this.#records.delete(key)) {
      this.#digests.toggle(key, record.hash);
      if (record.kind === 'service') this.#services--;
    }
    this.#unconfirmed.delete(key);
    const revision = this.#next(key);
    const audience = live === undefined ? offeredTo : (live.offeredTo ?? everybody);
    const { kind } = record;
    const tombstone = { kind, key, revision, proof, originTimeMs: nowMs, offeredTo: audience };
    this.#tombstones.set(key, tombstone);
    this.#store.putTombstone(tombstone);
    this.#trim();
    return true;
  }

  /**
   * Prepares the log for a new writer, after another replica has led. The last changes that it sent may not have
   * reached us, so revisions are skipped as after a restart. Every record counts as remembered until our own view of the
   * registry confirms it, except the `newest` ones: our view may be older than they are.
   */
  takeOver(random: Random, newest: ReadonlySet<string> = new Set()): void {
    this.markUnconfirmed([...this.#records.keys()].filter((key) => !newest.has(key)));
    this.skipRevisions(random);
  }

  /** From now on, these records count as remembered from earlier, until the registry shows them again. */
  markUnconfirmed(keys: readonly string[]): void {
    for (const key of keys) {
      const record = this.#records.get(key);
      if (record === undefined) continue;
      const { kind, revision, hash, originTimeMs, offeredTo } = record;
      this.#records.delete(key);
      this.#digests.toggle(key, hash);
      if (kind === 'service') this.#services--;
      const isForAll = offeredTo === undefined;
      this.#unconfirmed.set(key, { kind, revision, hash, originTimeMs, isForAll });
    }
  }

  /** Adopts the leader's epoch, and forgets the records of any other one. */
  adoptEpoch(epoch: string): void {
    if (epoch === this.#epoch) return;
    for (const { key, hash } of this.#records.values()) this.#digests.toggle(key, hash);
    for (const held of [this.#records, this.#tombstones, this.#unconfirmed]) held.clear();
    this.#order = [];
    this.#services = 0;
    this.#revision = 0;
    this.#floor = 0;
    this.#gap = { after: 0, before: 0 };
    this.#epoch = epoch;
    this.#store.startEpoch(epoch);
    this.#store.putState(floorKey, '0');
  }

  /** Copies an entry of the leader's log, with its revision. Call `notify` afterwards. */
  mirror(entry: LogEntry): void {
    const { kind, key, revision, originTimeMs } = entry;
    const before = this.#records.get(key);
    if (before !== undefined) {
      this.#records.delete(key);
      this.#digests.toggle(key, before.hash);
      if (before.kind === 'service') this.#services--;
    }
    this.#unconfirmed.delete(key);
    this.#tombstones.delete(key);
    if (entry.type === 'upsert') {
      const { hash } = entry;
      if (kind === 'service') this.#services++;
      const record = { kind, key, revision, hash, originTimeMs };
      const { spreadMs, offeredTo } = entry;
      if (offeredTo !== undefined) this.#limit();
      this.#records.set(key, { ...record, spreadMs, payload: copyBytes(entry.payload), offeredTo });
      this.#digests.toggle(key, hash);
      this.#store.putExported(record);
    } else {
      // Removals do not say to whom the record was offered.
      const offeredTo = before && (before.offeredTo ?? everybody);
      const tombstone = { kind, key, revision, proof: entry.proof, originTimeMs, offeredTo };
      this.#tombstones.set(key, tombstone);
      this.#store.putTombstone(tombstone);
      this.#trim();
    }
    const last = this.#order.at(-1);
    if (last === undefined || last.revision < revision) this.#order.push({ revision, key });
    else this.#order.splice(this.#indexAfter(revision), 0, { revision, key });
    this.#revision = Math.max(this.#revision, revision);
    this.#compact();
  }

  /** Moves on to the leader's revision, and skips revisions if a new leader did. */
  mirrorTo(revision: number): void {
    if (revision - this.#revision >= restartGap) {
      this.#gap = { after: this.#revision, before: revision };
    }
    this.#revision = revision;
  }

  /** Ends a snapshot of the leader's log: removes what it did not contain, and forgets all older history. */
  mirrorSnapshotEnd(named: ReadonlySet<string>, revision: number): void {
    for (const [key, { kind, originTimeMs }] of [...this.#records, ...this.#unconfirmed]) {
      if (named.has(key)) continue;
      const tombstone = { kind, key, revision, proof: 'absence', originTimeMs } as const;
      this.mirror({ type: 'removal', ...tombstone });
    }
    this.#tombstones.clear();
    this.#floor = revision;
    this.#revision = revision;
    this.#gap = { after: 0, before: 0 };
    this.#order = [...this.#records.values()]
      .map((record) => ({ revision: record.revision, key: record.key }))
      .sort((left, right) => left.revision - right.revision);
    this.#store.trimTombstones(revision);
    this.#store.putState(floorKey, String(revision));
  }

  /** Sets the number of instances that rules do not export; heartbeats report it. */
  withhold(withheld: number): void {
    this.#noteOffers();
    if (this.#health.withheld !== withheld) this.#health = { ...this.#health, withheld };
  }

  /** Sets what heartbeats report besides the registry's health. */
  updateHealth(facts: Pick<ExportHealth, 'links' | 'unmeasured' | 'canary' | 'limited'>): void {
    this.#health = { ...this.#health, ...facts };
  }

  setHealth(health: ExportHealth): boolean {
    if (health.state === this.#health.state && health.reason === this.#health.reason) return false;
    this.#health = { ...this.#health, ...health };
    return true;
  }

  markReady(isReady = true): void {
    this.#ready = isReady;
  }

  /** Notifies the listeners that the revision or the health changed. */
  notify(): void {
    for (const listener of [...this.#listeners]) listener();
  }

  since(position: Position, limit: number): readonly LogEntry[] | undefined {
    if (position.epoch !== this.#epoch || position.revision > this.#revision) return undefined;
    if (position.revision < this.#floor) return undefined;
    if (position.revision > this.#gap.after && position.revision < this.#gap.before) {
      return undefined;
    }
    const entries: LogEntry[] = [];
    for (let index = this.#indexAfter(position.revision); index < this.#order.length; index++) {
      if (entries.length >= limit) break;
      const { revision, key } = this.#order[index] ?? { revision: 0, key: '' };
      const record = this.#records.get(key);
      if (record?.revision === revision) entries.push({ type: 'upsert', ...record });
      const tombstone = this.#tombstones.get(key);
      if (tombstone?.revision === revision) entries.push({ type: 'removal', ...tombstone });
      // A ghost has no content to send, so a peer that lacks it needs a snapshot.
      if (this.#unconfirmed.get(key)?.revision === revision) return undefined;
    }
    return entries;
  }

  records(): Iterable<ExportRecord> {
    return this.#records.values();
  }

  removed(): readonly RemovalRecord[] {
    return [...this.#tombstones.values()]
      .filter(({ kind, proof }) => kind === 'instance' && proof === 'tombstone')
      .slice(-maxResent);
  }

  digests(): readonly number[] {
    return this.#digests.values();
  }

  *bucket(index: number): Iterable<ExportRecord> {
    for (const record of this.#records.values()) if (bucketOf(record.key) === index) yield record;
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Notes a limited record before it is stored. */
  #limit(): void {
    this.#isLimited = true;
    this.#noteOffers();
  }

  /** Stores whether all records are for everybody. What is remembered from earlier may not have been. */
  #noteOffers(): void {
    const isForAll = !this.#isLimited && (this.#isForAll || this.#unconfirmed.size === 0);
    if (isForAll === this.#isForAll) return;
    this.#isForAll = isForAll;
    this.#store.putState(forAllKey, String(isForAll));
  }

  skipRevisions(random: Random): void {
    const after = this.#revision;
    this.#revision += restartGap + randomInt(random, restartGap);
    this.#gap = { after, before: this.#revision };
  }

  #next(key: string): number {
    this.#revision++;
    this.#order.push({ revision: this.#revision, key });
    this.#compact();
    return this.#revision;
  }

  #compact(): void {
    const alive = this.#records.size + this.#tombstones.size + this.#unconfirmed.size;
    if (this.#order.length < 1024 + compactionFactor * alive) return;
    this.#order = this.#order.filter(({ revision, key }) => {
      if (revision === this.#revision) return true;
      const current =
        this.#records.get(key) ?? this.#tombstones.get(key) ?? this.#unconfirmed.get(key);
      return current?.revision === revision;
    });
  }

  #trim(): void {
    if (this.#tombstones.size <= maxTombstones) return;
    // Insertion order is revision order. Removing a tenth at a time keeps deletions in the store rare.
    let surplus = Math.ceil(maxTombstones / 10);
    for (const [key, { revision }] of this.#tombstones) {
      if (surplus-- <= 0) break;
      this.#tombstones.delete(key);
      this.#floor = revision;
    }
    this.#store.trimTombstones(this.#floor);
    this.#store.putState(floorKey, String(this.#floor));
  }

  /** Index of the first entry of the order after `revision`. */
  #indexAfter(revision: number): number {
    let low = 0;
    let high = this.#order.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#order[middle]?.revision ?? 0) <= revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
