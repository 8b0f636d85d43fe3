// The content that one stream brings: snapshots, changes and repaired buckets. It tracks the applied position, and passes
// only verified content to the sink.

import { isDeepStrictEqual } from 'node:util';
import { checksumOf, differingBuckets } from '../../model/digest.ts';
import type { ExportHealth, ExportSize, ImportSink, Position } from '../../model/records.ts';
import type { Clock } from '../../support/clock.ts';
import { BucketRepair } from './bucket-repair.ts';
import { FrameError } from './frame-error.ts';
import type { BucketContent, HeartbeatContent, ImporterFrame } from './frames.ts';
import type { RecordsContent, StreamEnd } from './frames.ts';
import { IncomingSnapshot } from './incoming-snapshot.ts';
import type { ReplicationLimits } from './limits.ts';
import type { StreamFigures } from './stream-figures.ts';

interface IncomingExportOptions {
  readonly sink: ImportSink;
  readonly clock: Clock;
  readonly limits: ReplicationLimits;
  readonly figures: StreamFigures;
  /** Called when a whole snapshot was applied, with its number of records. */
  onSnapshot?(records: number): void;
  /** Called when the sink has no memory for the export. */
  onRefused?(): void;
}

/** What the transfer needs of its session. */
interface TransferStream {
  send(frame: ImporterFrame): void;
  end(end: StreamEnd): void;
  /** Called before valid changes are applied. */
  onDelta(): void;
}

export class IncomingExport {
  readonly #options: IncomingExportOptions;
  readonly #stream: TransferStream;
  /** The position that was applied. `undefined` if a snapshot must come first. */
  #position: Position | undefined;
  #snapshot: IncomingSnapshot | undefined;
  #badSnapshots = 0;
  /** Whether a new snapshot was requested. Changes that are still on the way are ignored. */
  #isAwaitingSnapshot = false;
  /**
   * When the sink refused the export, monotonic. The stream stays open, because the peer is not silent. Without
   * acknowledgements, it soon sends only heartbeats.
   */
  #refusedMs: number | undefined;
  readonly #repairs: BucketRepair;

  constructor(options: IncomingExportOptions, stream: TransferStream) {
    this.#options = options;
    this.#stream = stream;
    this.#repairs = new BucketRepair(options);
  }

  /** When the sink refused the export, monotonic. `undefined` if it has not. */
  get refusedMs(): number | undefined {
    return this.#refusedMs;
  }

  /**
   * Continues from the position of the sink, as our Hello has asked. The exporter sends a snapshot if its log has
   * another epoch or does not reach back that far.
   */
  resume(): void {
    this.#position = this.#options.sink.position;
  }

  beginSnapshot(position: Position, size: ExportSize): void {
    const { sink, clock, figures } = this.#options;
    if (this.#snapshot !== undefined) throw new FrameError('a snapshot within a snapshot');
    this.#isAwaitingSnapshot = false;
    if (!this.#admit(size)) return;
    this.#repairs.clear();
    this.#position = undefined;
    this.#snapshot = new IncomingSnapshot(position, size, clock);
    figures.snapshots++;
    sink.snapshotBegin(position);
  }

  /** Takes a part of the snapshot in progress, or else changes. */
  takeRecords(frame: RecordsContent): void {
    if (this.#snapshot === undefined) this.#applyDelta(frame);
    else this.#applyToSnapshot(this.#snapshot, frame);
  }

  endSnapshot(position: Position, digests: readonly number[], health: ExportHealth): void {
    const { sink, clock, limits, figures } = this.#options;
    const snapshot = this.#snapshot;
    if (snapshot === undefined) throw new FrameError('the end of no snapshot');
    const reason = snapshot.validationError(position, digests);
    this.#snapshot = undefined;
    if (reason === undefined) {
      this.#badSnapshots = 0;
      this.#position = position;
      figures.lastSnapshot = snapshot.figures();
      figures.provenEqualMs = clock.nowMs();
      sink.snapshotEnd(position, health);
      this.#options.onSnapshot?.(figures.lastSnapshot.records);
      return;
    }
    if (++this.#badSnapshots >= limits.badSnapshots) {
      const text = `${this.#badSnapshots} snapshots in a row were wrong: ${reason}`;
      this.#stream.end({ code: 'bad-snapshot', reason: text });
      return;
    }
    this.#isAwaitingSnapshot = true;
    this.#stream.send({ type: 'snapshot-request', reason });
  }

  /** Takes a part of a requested bucket. `health` is from the last heartbeat. */
  takeBucket(content: BucketContent, health: ExportHealth | undefined): void {
    this.#repairs.take(content, this.#position, health);
  }

  /** Compares our content with the proof in a heartbeat, and requests the buckets that differ. */
  compare(beat: HeartbeatContent): { provenEqual: boolean; wantsDigests: boolean } {
    const { sink } = this.#options;
    let provenEqual = false;
    let wantsDigests = false;
    // Digests can only be compared at exactly the same position.
    const isThere = isDeepStrictEqual(this.#position, beat.position);
    if (isThere && beat.digests !== undefined) {
      const drifted = differingBuckets(sink.digests(), beat.digests);
      provenEqual = drifted.length === 0;
      if (!provenEqual && this.#repairs.begin(drifted)) {
        this.#stream.send({ type: 'bucket-request', buckets: drifted });
      }
    } else if (isThere && beat.checksum !== undefined) {
      provenEqual = checksumOf(sink.digests()) === beat.checksum;
      wantsDigests = !provenEqual;
    }
    return { provenEqual, wantsDigests };
  }

  /** Frees what has arrived only in part. */
  close(): void {
    this.#snapshot = undefined;
    this.#repairs.clear();
  }

  #applyToSnapshot(snapshot: IncomingSnapshot, frame: RecordsContent): void {
    const { sink, clock, figures } = this.#options;
    snapshot.add(frame);
    figures.recordsIn += frame.records.length;
    sink.upsert(frame.records, clock.nowMs());
    // Bytes that were not announced only show as they arrive.
    if (snapshot.size.payloadBytes === 0) this.#admit(snapshot.size);
  }

  #applyDelta(frame: RecordsContent): void {
    const { sink, clock, figures } = this.#options;
    if (this.#isAwaitingSnapshot) return;
    const position = this.#position;
    if (position === undefined) throw new FrameError('changes without a snapshot before them');
    const { records, removals, revision } = frame;
    if (revision < position.revision) {
      throw new FrameError(`revision ${revision} after ${position.revision}`);
    }
    const beyond = [...records, ...removals].find((entry) => entry.revision > revision);
    if (beyond !== undefined) {
      throw new FrameError(`'${beyond.key}' of ${beyond.revision} in a frame up to ${revision}`);
    }
    figures.recordsIn += records.length + removals.length;
    this.#stream.onDelta();
    const nowMs = clock.nowMs();
    if (records.length > 0) sink.upsert(records, nowMs);
    if (removals.length > 0) sink.remove(removals, nowMs);
    this.#position = { epoch: position.epoch, revision };
    sink.advance(this.#position);
    if (records.length > 0) this.#admit();
  }

  #admit(size?: ExportSize): boolean {
    const { sink, clock } = this.#options;
    if (sink.admit?.(size) !== false) return true;
    this.#refusedMs = clock.monotonicMs();
    this.#position = undefined;
    this.#options.onRefused?.();
    return false;
  }
}
