// Produces the frames that an importer still needs: a snapshot, the changes since then, and the buckets that it
// requested. The frames of a snapshot or a bucket are sent without any changes in between.

import type { ExportRecord, ExportSource, LogEntry, Position } from '../../model/records.ts';
import type { Clock } from '../../support/clock.ts';
import { fillDelta, fillFrame } from './frame-filling.ts';
import type { ExporterContent } from './frames.ts';
import type { ReplicationLimits } from './limits.ts';
import type { StreamFigures } from './stream-figures.ts';

interface Snapshot {
  readonly kind: 'snapshot';
  readonly position: Position;
  /** The live records at `position`. */
  readonly records: readonly ExportRecord[];
  readonly digests: readonly number[];
  /** Whether the registry was trusted when the snapshot began. */
  readonly healthy: boolean;
  readonly startedMs: number;
  /** Index of the first record that is not sent yet. */
  next: number;
  bytes: number;
}

/**
 * Removals from before a snapshot, repeated after it. A peer that was away may still have copies of
 * these instances. The snapshot would only show that they are missing, which is no proof.
 */
interface Removals {
  readonly kind: 'removals';
  readonly removals: readonly LogEntry[];
  /** The revision of the snapshot. */
  readonly revision: number;
  next: number;
}

interface Bucket {
  readonly kind: 'bucket';
  readonly bucket: number;
  /** The bucket's live records at `revision`. */
  readonly records: readonly ExportRecord[];
  readonly revision: number;
  next: number;
}

/** A frame to send. `bytes` is the size of its records. */
export interface NextFrame {
  readonly content: ExporterContent;
  readonly bytes: number;
}

interface FeedOptions {
  readonly source: ExportSource;
  readonly clock: Clock;
  readonly limits: ReplicationLimits;
  readonly figures: StreamFigures;
  /** During a pause, only what was begun before it is completed. */
  readonly isPaused: () => boolean;
}

export class ExportFeed {
  readonly #options: FeedOptions;
  /** The importer's position once it has applied everything sent so far. */
  #position: Position | undefined;
  /** A snapshot, removals or a bucket whose frames are being sent. */
  #job: Snapshot | Removals | Bucket | undefined;
  readonly #buckets = new Set<number>();

  /** @param position of the importer, `undefined` if it has nothing yet */
  constructor(options: FeedOptions, position: Position | undefined) {
    this.#options = options;
    this.#position = position;
  }

  /** Whether the importer has been sent everything. */
  get isDone(): boolean {
    const { source } = this.#options;
    const { epoch, revision } = this.#position ?? {};
    const isThere = epoch === source.epoch && revision === source.revision;
    return this.#job === undefined && source.ready && isThere;
  }

  /** Requests whole buckets whose digests differ. */
  askForBuckets(buckets: readonly number[]): void {
    for (const bucket of buckets) this.#buckets.add(bucket);
  }
  /** Requests a snapshot, because the last one did not match its digests. */
  askForSnapshot(): void {
    this.#position = undefined;
    this.#job = undefined;
  }

  /** Returns the next frame, or `undefined` if there is nothing to send now. */
  next(): NextFrame | undefined {
    const { source, limits } = this.#options;
    switch (this.#job?.kind) {
      case 'snapshot':
        return this.#nextOfSnapshot(this.#job);
      case 'removals':
        return this.#nextOfRemovals(this.#job);
      case 'bucket':
        return this.#nextOfBucket(this.#job);
      case undefined:
        break;
    }
    if (!source.ready || this.#options.isPaused()) return undefined;
    const position = this.#position;
    const entries =
      position?.epoch === source.epoch && position.revision <= source.revision
        ? source.since(position, limits.frameRecords)
        : undefined;
    if (position === undefined || entries === undefined) return this.#beginSnapshot();
    const isBehind = entries.length > 0 || position.revision < source.revision;
    return isBehind ? this.#delta(entries) : this.#beginBucket();
  }

  #beginSnapshot(): NextFrame {
    const { source, clock, figures } = this.#options;
    const position = { epoch: source.epoch, revision: source.revision };
    // These are only references. Records that the log replaces meanwhile stay in memory until they
    // are sent.
    const records = [...source.records()];
    this.#job = {
      kind: 'snapshot',
      position,
      records,
      digests: source.digests(),
      healthy: source.health.state === 'healthy',
      startedMs: clock.monotonicMs(),
      next: 0,
      bytes: 0,
    };
    figures.snapshots++;
    this.#buckets.clear();
    const payloadBytes = records.reduce((sum, { payload }) => sum + payload.length, 0);
    return {
      content: { type: 'snapshot-begin', position, records: records.length, payloadBytes },
      bytes: 0,
    };
  }

  #nextOfSnapshot(job: Snapshot): NextFrame {
    const { source, clock, limits, figures } = this.#options;
    if (job.next < job.records.length) {
      const { records, bytes } = fillFrame(job.records, job.next, limits);
      job.next += records.length;
      job.bytes += bytes;
      return { content: { type: 'records', records, removals: [], revision: 0 }, bytes };
    }
    const { position, digests } = job;
    this.#position = position;
    this.#job = this.#removalsBefore(position.revision);
    figures.lastSnapshot = {
      atMs: clock.nowMs(),
      durationMs: clock.monotonicMs() - job.startedMs,
      records: job.records.length,
      bytes: job.bytes,
    };
    const reason = source.health.reason || 'the registry was not trusted';
    const isHealthy = job.healthy && source.health.state === 'healthy';
    // Without the kind of the registry, the importer cannot tell the status of some copies.
    const { registryNames } = source.health;
    const health = isHealthy
      ? source.health
      : ({ state: 'unknown', reason, registryNames } as const);
    return { content: { type: 'snapshot-end', position, digests, health }, bytes: 0 };
  }

  #removalsBefore(revision: number): Removals | undefined {
    const removals = (this.#options.source.removed?.() ?? [])
      .filter((removal) => removal.revision <= revision)
      .map((removal): LogEntry => ({ type: 'removal', ...removal }));
    return removals.length === 0 ? undefined : { kind: 'removals', removals, revision, next: 0 };
  }

  #nextOfRemovals(job: Removals): NextFrame {
    const { limits } = this.#options;
    const rest = job.removals.slice(job.next, job.next + limits.frameRecords);
    const { entries, bytes } = fillDelta(rest, limits);
    job.next += entries.length;
    if (job.next >= job.removals.length) this.#job = undefined;
    const removals = entries.filter((entry) => entry.type === 'removal');
    return { content: { type: 'records', records: [], removals, revision: job.revision }, bytes };
  }

  #delta(entries: readonly LogEntry[]): NextFrame {
    const { source, limits } = this.#options;
    const { entries: taken, bytes } = fillDelta(entries, limits);
    const isAll = taken.length === entries.length && entries.length < limits.frameRecords;
    const revision = isAll ? source.revision : (taken.at(-1)?.revision ?? source.revision);
    this.#position = { epoch: source.epoch, revision };
    const records = taken.filter((entry) => entry.type === 'upsert');
    const removals = taken.filter((entry) => entry.type === 'removal');
    return { content: { type: 'records', records, removals, revision }, bytes };
  }

  /** Starts the next requested bucket. Only called when all changes have been sent. */
  #beginBucket(): NextFrame | undefined {
    const { source } = this.#options;
    const [bucket] = this.#buckets;
    if (bucket === undefined) return undefined;
    this.#buckets.delete(bucket);
    const records = [...source.bucket(bucket)];
    const job: Bucket = { kind: 'bucket', bucket, records, revision: source.revision, next: 0 };
    this.#job = job;
    return this.#nextOfBucket(job);
  }

  #nextOfBucket(job: Bucket): NextFrame {
    const { records, bytes } = fillFrame(job.records, job.next, this.#options.limits);
    job.next += records.length;
    const last = job.next === job.records.length;
    if (last) this.#job = undefined;
    const { bucket, revision } = job;
    return { content: { type: 'bucket-content', bucket, records, last, revision }, bytes };
  }
}
