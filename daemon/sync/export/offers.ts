// Gives each other site its part of the export: everything, or only what rules offer to it (`to` in an export
// rule). It learns nothing about the rest, not even names.

import { randomUUID } from 'node:crypto';
import { Emitter } from '../../../proto/system/emitter.ts';
import type { CallAnswer, RequestedCalls } from '../../model/call-consent.ts';
import type {
  ExportHealth,
  ExportRecord,
  ExportSource,
  LogEntry,
  Position,
  RemovalRecord,
} from '../../model/records.ts';
import type { Successions } from '../../model/succession.ts';
import type { ExportStateStore, StateStore } from '../../store/ports.ts';
import type { ClockSteps, Redate } from '../../support/clock.ts';
import { forHeeding, withSuccessions } from '../rules/audience.ts';
import { isOfferedTo } from '../rules/rules.ts';
import { ExportLog } from './export-log.ts';
import { Unexported } from './unexported.ts';

/** How many entries are copied at a time. */
const entriesAtOnce = 2_000;

/** call-grants.ts, as the streams need it. */
export interface CallExchange {
  /** The same object until it changes. */
  answerTo(site: string): CallAnswer | undefined;
  requested(site: string, request: RequestedCalls | undefined): void;
  update(): void;
}

/** An export log that gives each site its part. */
export class OfferingLog extends ExportLog {
  readonly unexported = new Unexported();
  /** For the syncers that do not heed access lists. */
  readonly unexportedOrRestricted = new Unexported();
  /** A follower may know of a successor before the leader does, whose rules have written the records. */
  successions: Successions | undefined;
  pauses: { stopsExportTo(site: string | undefined): boolean } | undefined;
  calls: CallExchange | undefined;
  clockSteps: Pick<ClockSteps, 'take'> | undefined;
  /** By site, the last one asked for at the end. A site has two if only some of its syncers heed access lists. */
  readonly #offers = new Map<string, readonly Offer[]>();

  /** A new key must not read the part that was built for the earlier one. */
  setSuccessions(successions: Successions): void {
    const before = this.successions;
    this.successions = successions;
    for (const [site, { hasNewKey }] of successions) {
      if (hasNewKey === true && before?.get(site)?.hasNewKey !== true)
        for (const offer of this.#offers.get(site) ?? []) offer.rebuild();
    }
  }

  override forgetOldRemovals(nowMs: number): void {
    super.forgetOldRemovals(nowMs);
    for (const offer of [...this.#offers.values()].flat()) offer.forgetOldRemovals(nowMs);
  }

  /** Corrects the dates of the records if the wall clock was set. Other sites measure their delay from them. */
  followClock(): void {
    const redate = this.clockSteps?.take();
    if (redate === undefined) return;
    for (const log of [this, ...this.#offers.values()].flat()) log.redate(redate);
  }

  /** The sites that have asked this process for the export. */
  get readers(): Iterable<string> {
    return this.#offers.keys();
  }

  callsRequested(site: string, request: RequestedCalls | undefined): void {
    this.calls?.requested(site, request);
  }

  isPausedFor(site: string | undefined): boolean {
    return site !== this.cluster && this.pauses?.stopsExportTo(site) === true;
  }

  offerFor(site: string, heedsLists?: boolean): ExportSource {
    this.followClock();
    // A replica of our own cluster needs everything, so that it can offer the same parts.
    if (site === this.cluster) return this;
    const offers = this.#offers.get(site) ?? [];
    const offer =
      offers.findLast((each) => each.heedsLists === (heedsLists ?? each.heedsLists)) ??
      new Offer(this, site, heedsLists === true);
    this.#offers.set(site, [...offers.filter((each) => each !== offer), offer]);
    this.calls?.update();
    return offer;
  }
}

/** The whole log while everything is offered to everybody; after that, a separate log that follows it. */
class Offer implements ExportSource {
  readonly heedsLists: boolean;
  readonly #full: OfferingLog;
  readonly #peer: string;
  readonly #changes = new Emitter();
  readonly onChange = this.#changes.on;
  #part: ExportLog | undefined;
  /** Up to where the part has followed. */
  #at: Position = { epoch: '', revision: 0 };

  constructor(full: OfferingLog, peer: string, heedsLists: boolean) {
    this.heedsLists = heedsLists;
    this.#full = full;
    this.#peer = peer;
    full.onChange(() => {
      this.#follow();
      this.#changes.emit();
    });
    this.#follow();
  }

  get cluster(): string {
    return this.#full.cluster;
  }
  get ready(): boolean {
    return this.#full.ready;
  }
  get epoch(): string {
    return this.#log.epoch;
  }
  get revision(): number {
    return this.#log.revision;
  }
  get size(): number {
    return this.#log.size;
  }
  get health(): ExportHealth {
    const { unmeasured = [], ...rest } = this.#full.health;
    // The peer must not learn about other sites.
    const isAsked = unmeasured.includes(this.#peer);
    const calls = this.#full.calls?.answerTo(this.#peer);
    const health = {
      ...rest,
      ...(isAsked && { unmeasured: [this.#peer] }),
      ...(calls && { calls }),
    };
    if (this.#part === undefined) return health;
    const held = instancesOf(this.#full) - instancesOf(this.#part);
    // Nobody mirrors a limited export, so it may name what is meant for this peer alone.
    const lists = this.heedsLists ? this.#full.unexported : this.#full.unexportedOrRestricted;
    const unexported = lists.listFor(this.#peer);
    return { ...health, withheld: (health.withheld ?? 0) + held, unexported, limited: true };
  }

  callsRequested(site: string, request: RequestedCalls | undefined): void {
    this.#full.callsRequested(site, request);
  }
  since(position: Position, limit: number): readonly LogEntry[] | undefined {
    return this.#log.since(position, limit);
  }
  removed(): readonly RemovalRecord[] {
    return this.#log.removed();
  }
  records(): Iterable<ExportRecord> {
    return this.#log.records();
  }
  digests(): readonly number[] {
    return this.#log.digests();
  }
  bucket(index: number): Iterable<ExportRecord> {
    return this.#log.bucket(index);
  }

  forgetOldRemovals(nowMs: number): void {
    this.#part?.forgetOldRemovals(nowMs);
  }

  redate(redate: Redate): void {
    this.#part?.redate(redate);
  }

  rebuild(): void {
    if (this.#part !== undefined) this.#begin();
    this.#follow();
  }

  get #log(): ExportLog {
    return this.#part ?? this.#full;
  }

  #follow(): void {
    const { epoch, revision } = this.#full;
    if (!this.#full.isLimited) return;
    if (this.#part === undefined) this.#begin();
    const part = this.#log;
    for (;;) {
      const entries = this.#full.since(this.#at, entriesAtOnce);
      if (entries === undefined) {
        this.#resync(part);
        break;
      }
      for (const entry of entries) this.#take(part, entry);
      if (entries.length < entriesAtOnce) break;
      this.#at = { epoch, revision: entries.at(-1)?.revision ?? revision };
    }
    this.#at = { epoch, revision };
    part.mirrorTo(revision);
  }

  #begin(): void {
    const part = new ExportLog(this.cluster, nullStore);
    part.adoptEpoch(randomUUID());
    for (const record of byRevision(this.#full.records())) {
      const { kind, key, revision, originTimeMs } = record;
      if (this.#isOffered(record)) this.#take(part, { type: 'upsert', ...record });
      else if (this.#full.wasForAll(key)) {
        const removal = { kind, key, revision, proof: 'tombstone', originTimeMs } as const;
        part.mirror({ type: 'removal', ...removal });
      }
    }
    for (const removal of this.#full.removed()) {
      if (this.#maySeeRemoval(removal)) part.mirror({ type: 'removal', ...removal });
    }
    this.#at = { epoch: this.#full.epoch, revision: this.#full.revision };
    this.#part = part;
  }

  /** Compares everything, because the whole log no longer knows what has changed since. */
  #resync(part: ExportLog): void {
    const offered = byRevision(this.#full.records()).filter((record) => this.#isOffered(record));
    for (const record of offered) {
      const isThere = part.record(record.key)?.revision === record.revision;
      if (!isThere) this.#take(part, { type: 'upsert', ...record });
    }
    part.mirrorSnapshotEnd(new Set(offered.map(({ key }) => key)), this.#full.revision);
  }

  #take(part: ExportLog, entry: LogEntry): void {
    const { kind, key, revision, originTimeMs } = entry;
    if (entry.type === 'upsert' && this.#isOffered(entry)) {
      part.mirror({ ...entry, offeredTo: undefined });
    } else if (
      part.record(key) !== undefined ||
      (entry.type === 'removal' && this.#maySeeRemoval(entry))
    ) {
      // This peer must not learn that others still get the record, so for this peer it is gone.
      const proof = entry.type === 'removal' ? entry.proof : 'tombstone';
      const deregistered = entry.type === 'removal' ? entry.deregistered : undefined;
      part.mirror({ type: 'removal', kind, key, revision, proof, deregistered, originTimeMs });
    }
  }

  /** Whether the peer may learn of this removal: it may have the record from an earlier process of ours. */
  #maySeeRemoval({ offeredTo }: RemovalRecord): boolean {
    return offeredTo !== undefined && this.#isOffered({ offeredTo });
  }

  #isOffered({ offeredTo }: Pick<ExportRecord, 'offeredTo'>): boolean {
    const audience = this.heedsLists ? forHeeding(offeredTo) : offeredTo;
    return isOfferedTo(this.#peer, withSuccessions(audience, this.#full.successions));
  }
}

function instancesOf(log: ExportLog): number {
  return log.size - log.serviceCount;
}

function byRevision(records: Iterable<ExportRecord>): readonly ExportRecord[] {
  return [...records].sort((left, right) => left.revision - right.revision);
}

const ignore = (): undefined => undefined;
/** A store that keeps nothing: each process builds the parts again from the whole log. */
export const nullStore: ExportStateStore & StateStore = {
  loadExport: () => Promise.resolve(undefined),
  loadState: () => Promise.resolve(new Map()),
  startEpoch: ignore,
  putExported: ignore,
  putTombstone: ignore,
  trimTombstones: ignore,
  putState: ignore,
  deleteState: ignore,
};
