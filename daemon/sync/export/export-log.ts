// The export log: the native services and instances as records with ascending revisions. Any number of peers read it,
// each from its own position. Removals stay as tombstones until they are old or too many. Writers change it in batches, and
// readers learn of a batch through `notify`.

import { randomUUID } from 'node:crypto';
import { Emitter } from '../../../proto/system/emitter.ts';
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
import { stateKeys } from '../../store/state-keys.ts';
import type { Redate } from '../../support/clock.ts';
import { hash52 } from '../../support/hash.ts';
import type { Random } from '../../support/random.ts';
import { RecordSet, type UnconfirmedRecord } from './record-set.ts';
import { RevisionIndex } from './revision-index.ts';

/**
 * How many removals are remembered. A peer that missed more needs a snapshot, and for it what has gone is merely
 * absent, not provably removed. Each costs about 150 bytes.
 */
const maxTombstones = 200_000;

/**
 * How many of the newest removals are repeated after a snapshot, so that a peer can remove at once what left while it
 * was away. Each adds about 100 bytes to a snapshot. Only these are stored, because a larger table costs more writes.
 */
const maxResent = 20_000;

/** A site that was away for longer finds instances absent, not provably removed, so its guard decides about them. */
export const removalsKeptMs = 14 * 86_400_000;

const floorKey = stateKeys.exportFloor;
/** State key: whether everything in the log is offered to all sites. */
const forAllKey = 'export/for-all';
const partialKey = 'export/partial';

/** The patterns of a record that is offered to all sites. */
export const everybody: readonly string[] = ['*'];

/** Written by the exporter, read by replication. */
export class ExportLog implements ExportSource {
  readonly cluster: string;
  readonly #store: ExportStateStore & StateStore;
  #epoch = '';
  #health: ExportHealth = { state: 'unknown', reason: 'the registry has not been read yet' };
  #ready = false;
  #isLimited = false;
  #isPartial = false;
  #storedFloor = 0;
  /** No fewer than the store has. */
  #storedTombstones = 0;
  /** The stored value of `forAllKey`. */
  #isForAll = false;
  readonly #narrowed = new Set<string>();
  readonly #records = new RecordSet();
  readonly #tombstones = new Map<string, RemovalRecord>();
  readonly #unconfirmed = new Map<string, UnconfirmedRecord>();
  readonly #revisions = new RevisionIndex({
    count: () => this.#records.size + this.#tombstones.size + this.#unconfirmed.size,
    revisionOf: (key) =>
      (this.#records.get(key) ?? this.#tombstones.get(key) ?? this.#unconfirmed.get(key))?.revision,
  });
  readonly #changes = new Emitter();
  readonly onChange = this.#changes.on;
  /** Tells the readers that the revision or the health has changed. */
  readonly notify = this.#changes.emit;

  constructor(site: string, store: ExportStateStore & StateStore) {
    this.cluster = site;
    this.#store = store;
  }

  get epoch(): string {
    return this.#epoch;
  }
  get revision(): number {
    return this.#revisions.newest;
  }
  get health(): ExportHealth {
    return this.#health;
  }
  get ready(): boolean {
    return this.#ready;
  }
  get size(): number {
    return this.#records.size;
  }
  get payloadBytes(): number {
    return this.#records.payloadBytes;
  }
  /** Whether the log may lack even the keys of instances whose owners are waited for. */
  get isPartial(): boolean {
    return this.#isPartial;
  }
  /** Whether any record was ever offered to some sites only. */
  get isLimited(): boolean {
    return this.#isLimited;
  }
  /** Whether a record that is now for some sites only was for everybody earlier in this process. */
  wasForAll(key: string): boolean {
    return this.#narrowed.has(key);
  }
  /** Number of live service records. */
  get serviceCount(): number {
    return this.#records.serviceCount;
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
    this.#isPartial = state.get(partialKey) === 'true';
    const isForAll = state.get(forAllKey) === 'true';
    this.#isForAll = isForAll;
    for (const { key, ...stored } of kept.keys) this.#unconfirmed.set(key, { ...stored, isForAll });
    const tombstones = [...kept.tombstones].sort((left, right) => left.revision - right.revision);
    for (const tombstone of tombstones) this.#tombstones.set(tombstone.key, tombstone);
    const floor = Number(state.get(floorKey) ?? '0');
    this.#storedFloor = floor;
    this.#storedTombstones = tombstones.length;
    // A follower's log is complete after the leader's last revision, which may be later than all records.
    this.#revisions.reset([...kept.keys, ...tombstones], floor, Math.max(kept.revision, floor));
    return true;
  }

  /** Notes that the loaded log lacks changes that peers have got. Even an instance with a tombstone may have returned. */
  markOutdated(): void {
    this.setPartial(true);
    this.#forgetRemovals(this.revision);
    this.#store.deleteState(stateKeys.exportBehind);
  }

  forgetOldRemovals(nowMs: number): void {
    let upToRevision = 0;
    for (const { revision, originTimeMs } of this.#tombstones.values()) {
      // A date far in the future comes from a wrong clock, and must not keep all later ones.
      if (Math.abs(nowMs - originTimeMs) < removalsKeptMs) break;
      upToRevision = revision;
    }
    if (upToRevision > 0) this.#forgetRemovals(upToRevision);
  }

  redate(redate: Redate): void {
    for (const entry of [...this.records(), ...this.#tombstones.values()]) {
      const originTimeMs = redate(entry.originTimeMs);
      if (originTimeMs === entry.originTimeMs) continue;
      Object.assign(entry, { originTimeMs });
      if (!('proof' in entry)) this.#store.putExported(entry);
      else if (entry.revision > this.#storedFloor) this.#store.putTombstone(entry);
    }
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
    return this.#records.get(key) !== undefined || this.#unconfirmed.has(key);
  }

  /** Whether a record has gone without anybody seeing it leave, or awaits its confirmation. */
  isMissing(key: string): boolean {
    return this.#unconfirmed.has(key) || this.#tombstones.get(key)?.proof === 'absence';
  }

  record(key: string): ExportRecord | undefined {
    return this.#records.get(key);
  }

  /** Stores a record; returns false if nothing changed. */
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
      const { isForAll: _, ...version } = stored;
      this.#records.put({ ...version, key, payload: copyBytes(payload), offeredTo });
      return true;
    }

    this.#tombstones.delete(key);
    const revision = this.#revisions.append(key);
    const entry = { kind, key, revision, hash, originTimeMs };
    this.#records.put({ ...entry, spreadMs, payload: copyBytes(payload), offeredTo });
    this.#store.putExported(entry);
    return true;
  }

  /** Removes a record; returns false if there is none. `offeredTo` applies to an unconfirmed record. */
  remove(
    key: string,
    proof: RemovalProof,
    nowMs: number,
    { offeredTo, deregistered }: Pick<RemovalRecord, 'offeredTo' | 'deregistered'> = {},
  ): boolean {
    const live = this.#records.delete(key);
    const record = live ?? this.#unconfirmed.get(key);
    if (record === undefined) return false;
    this.#unconfirmed.delete(key);
    const revision = this.#revisions.append(key);
    const audience = live === undefined ? offeredTo : (live.offeredTo ?? everybody);
    const { kind } = record;
    const tombstone = {
      kind,
      key,
      revision,
      proof,
      deregistered,
      originTimeMs: nowMs,
      offeredTo: audience,
    };
    this.#putTombstone(tombstone);
    return true;
  }

  /**
   * Prepares the log for a new writer, after another replica has led. The last changes that it sent may not have
   * reached us, so revisions are skipped as after a restart. Every record is unconfirmed until our own view of the
   * registry shows it, except the `newest` ones: our view may be older than they are.
   */
  takeOver(random: Random, newest: ReadonlySet<string> = new Set()): void {
    this.markUnconfirmed([...this.records()].flatMap(({ key }) => (newest.has(key) ? [] : key)));
    this.skipRevisions(random);
  }

  /** Keeps only the hashes of these records, until the registry shows them again. */
  markUnconfirmed(keys: readonly string[]): void {
    for (const key of keys) {
      const record = this.#records.delete(key);
      if (record === undefined) continue;
      const { kind, revision, hash, originTimeMs, offeredTo } = record;
      const isForAll = offeredTo === undefined;
      this.#unconfirmed.set(key, { kind, revision, hash, originTimeMs, isForAll });
    }
  }

  /**
   * Gives the unconfirmed records a new revision when they return, also in a later run. Snapshots lack them from now on, and
   * a peer would take one that is not sent again for gone.
   */
  resendUnconfirmed(): void {
    for (const [key, record] of this.#unconfirmed) {
      if (record.hash === 0) continue;
      this.#unconfirmed.set(key, { ...record, hash: 0 });
      const { kind, revision, originTimeMs } = record;
      this.#store.putExported({ kind, key, revision, originTimeMs, hash: 0 });
    }
  }

  /** Leaves a gap for revisions that the last writer may have sent, but not stored. */
  skipRevisions(random: Random): void {
    this.#revisions.skip(random);
    // The next run will not know this gap, and must neither use its revisions nor let a peer resume within it.
    if (this.#isPartial) this.#storeFloor(this.revision);
  }

  /** Adopts the leader's epoch, and forgets the records of any other one. */
  adoptEpoch(epoch: string): void {
    if (epoch === this.#epoch) return;
    for (const held of [this.#records, this.#tombstones, this.#unconfirmed]) held.clear();
    this.#revisions.reset([], 0, 0);
    this.#epoch = epoch;
    this.#store.startEpoch(epoch);
    this.#storeFloor(0);
  }

  /** Copies an entry of the leader's log, with its revision. */
  mirror(entry: LogEntry): void {
    const { kind, key, revision, originTimeMs } = entry;
    const before = this.#records.delete(key);
    this.#unconfirmed.delete(key);
    this.#tombstones.delete(key);
    if (entry.type === 'upsert') {
      const { hash } = entry;
      const record = { kind, key, revision, hash, originTimeMs };
      const { spreadMs, offeredTo } = entry;
      if (offeredTo !== undefined) this.#limit();
      this.#records.put({ ...record, spreadMs, payload: copyBytes(entry.payload), offeredTo });
      this.#store.putExported(record);
    } else {
      // Removals do not say to whom the record was offered.
      const offeredTo = before && (before.offeredTo ?? everybody);
      const { proof, deregistered } = entry;
      const tombstone = { kind, key, revision, proof, deregistered, originTimeMs, offeredTo };
      this.#putTombstone(tombstone);
    }
    this.#revisions.insert(revision, key);
  }

  /** Moves on to the leader's revision, and skips revisions if a new leader did. */
  mirrorTo(revision: number): void {
    this.#revisions.advanceTo(revision);
  }

  /** Ends a snapshot of the leader's log: removes what it did not contain, and forgets all older history. */
  mirrorSnapshotEnd(named: ReadonlySet<string>, revision: number): void {
    const unconfirmed = [...this.#unconfirmed].map(([key, record]) => ({ ...record, key }));
    for (const { key, kind, originTimeMs } of [...this.records(), ...unconfirmed]) {
      if (named.has(key)) continue;
      const tombstone = { kind, key, revision, proof: 'absence', originTimeMs } as const;
      this.mirror({ type: 'removal', ...tombstone });
    }
    this.#tombstones.clear();
    this.#revisions.reset(this.records(), revision, revision);
    this.#storeFloor(revision);
  }

  /** Sets the number of instances that rules do not export; heartbeats report it. */
  withhold(withheld: number): void {
    this.#noteOffers();
    if (this.#health.withheld !== withheld) this.#health = { ...this.#health, withheld };
  }

  /** Sets what heartbeats report besides the registry's health. */
  updateHealth(facts: Omit<ExportHealth, 'state' | 'reason' | 'withheld'>): void {
    this.#health = { ...this.#health, ...facts };
  }

  /** Takes nothing else, because a follower reports its own links and decisions, and not those of its leader. */
  setHealth({ state, reason, provenAfter }: ExportHealth): boolean {
    if (state === this.#health.state && reason === this.#health.reason) return false;
    this.#health = { ...this.#health, state, reason, provenAfter };
    return true;
  }

  setPartial(isPartial: boolean): void {
    if (isPartial === this.#isPartial) return;
    this.#isPartial = isPartial;
    this.#store.putState(partialKey, String(isPartial));
  }

  markReady(isReady = true): void {
    this.#ready = isReady;
  }

  since(position: Position, limit: number): readonly LogEntry[] | undefined {
    if (position.epoch !== this.#epoch || !this.#revisions.canResume(position.revision))
      return undefined;
    const entries: LogEntry[] = [];
    for (const { revision, key } of this.#revisions.after(position.revision)) {
      if (entries.length >= limit) break;
      const record = this.#records.get(key);
      if (record?.revision === revision) entries.push({ type: 'upsert', ...record });
      const tombstone = this.#tombstones.get(key);
      if (tombstone?.revision === revision) entries.push({ type: 'removal', ...tombstone });
      // An unconfirmed record has no content to send, so a peer that lacks it needs a snapshot.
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
    return this.#records.digests();
  }

  bucket(index: number): Iterable<ExportRecord> {
    return this.#records.bucket(index);
  }

  /** Notes a limited record before it is stored. */
  #limit(): void {
    this.#isLimited = true;
    this.#noteOffers();
  }

  /** Stores whether all records are for everybody. Unconfirmed records may not have been. */
  #noteOffers(): void {
    const isForAll = !this.#isLimited && (this.#isForAll || this.#unconfirmed.size === 0);
    if (isForAll === this.#isForAll) return;
    this.#isForAll = isForAll;
    this.#store.putState(forAllKey, String(isForAll));
  }

  #putTombstone(tombstone: RemovalRecord): void {
    this.#tombstones.set(tombstone.key, tombstone);
    this.#store.putTombstone(tombstone);
    // Dropping a tenth at a time keeps deletions in the store rare.
    if (++this.#storedTombstones <= maxResent * 1.1) return;
    this.#storedTombstones = maxResent;
    // Insertion order is revision order.
    const revisions = Array.from(this.#tombstones.values(), ({ revision }) => revision);
    this.#storeFloor(Math.max(this.#storedFloor, revisions.at(-maxResent - 1) ?? 0));
    const surplus = revisions.at(-maxTombstones - 1);
    if (surplus !== undefined) this.#forgetRemovals(surplus);
  }

  #forgetRemovals(upToRevision: number): void {
    for (const { key, revision } of this.#tombstones.values()) {
      if (revision > upToRevision) break;
      this.#tombstones.delete(key);
      this.#narrowed.delete(key);
    }
    this.#revisions.raiseFloor(upToRevision);
    if (upToRevision > this.#storedFloor) this.#storeFloor(upToRevision);
  }

  #storeFloor(revision: number): void {
    this.#storedFloor = revision;
    this.#store.trimTombstones(revision);
    this.#store.putState(floorKey, String(revision));
  }
}
