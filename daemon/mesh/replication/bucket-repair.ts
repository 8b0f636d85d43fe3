// Makes the buckets of an import equal to the exporter's again, after their digests have differed.

import { bucketOf } from '../../model/digest.ts';
import type { ExportHealth, ExportRecord, ImportSink } from '../../model/records.ts';
import type { Position, RemovalRecord } from '../../model/records.ts';
import type { Clock } from '../../support/clock.ts';
import { FrameError } from './frame-error.ts';
import type { BucketContent } from './frames.ts';
import type { ReplicationLimits } from './limits.ts';
import { recordBytes } from './record-encoding.ts';
import type { StreamFigures } from './stream-figures.ts';

interface BucketRepairOptions {
  readonly sink: ImportSink;
  readonly clock: Clock;
  readonly limits: ReplicationLimits;
  readonly figures: StreamFigures;
}

export class BucketRepair {
  readonly #options: BucketRepairOptions;
  /** What has arrived of each requested bucket. */
  readonly #requested = new Map<number, { readonly records: ExportRecord[]; bytes: number }>();

  constructor(options: BucketRepairOptions) {
    this.#options = options;
  }

  /** Returns whether to request these buckets: not while earlier ones are on their way. */
  begin(buckets: readonly number[]): boolean {
    if (this.#requested.size > 0) return false;
    for (const bucket of buckets) this.#requested.set(bucket, { records: [], bytes: 0 });
    return true;
  }

  clear(): void {
    this.#requested.clear();
  }

  /** Takes a part of a bucket. `position` is what we have applied, and `health` is from the last heartbeat. */
  take(
    content: BucketContent,
    position: Position | undefined,
    health: ExportHealth | undefined,
  ): void {
    const arrived = this.#requested.get(content.bucket);
    // It was requested before a snapshot that has arrived since, so it is no longer needed.
    if (arrived === undefined) return;
    for (const record of content.records) {
      if (bucketOf(record.key) !== content.bucket) {
        throw new FrameError(`'${record.key}' in bucket ${content.bucket}`);
      }
      arrived.bytes += recordBytes(record);
      arrived.records.push(record);
    }
    if (arrived.bytes > 4 * this.#options.limits.messageBytes) {
      throw new FrameError(`bucket ${content.bucket} of more than ${arrived.bytes} bytes`);
    }
    if (!content.last) return;
    this.#requested.delete(content.bucket);
    if (position?.revision !== content.revision) return;
    this.#repair({ ...content, records: arrived.records }, health?.state === 'healthy');
  }

  #repair({ bucket, revision, records }: BucketContent, isHealthy: boolean): void {
    const { sink, clock, figures } = this.#options;
    const held = sink.bucket(bucket);
    const nowMs = clock.nowMs();
    const originTimeMs = nowMs + (figures.clockOffsetMs ?? 0);
    const wrong = records.filter((record) => held.get(record.key) !== record.hash);
    const named = new Set(records.map((record) => record.key));
    const gone: RemovalRecord[] = [];
    // A missing record proves nothing while the origin does not trust its own view.
    for (const key of isHealthy ? held.keys() : []) {
      if (named.has(key)) continue;
      const kind = key.startsWith('s/') ? 'service' : 'instance';
      gone.push({ kind, key, revision, proof: 'absence', originTimeMs });
    }
    figures.repaired += wrong.length + gone.length;
    if (wrong.length > 0) sink.upsert(wrong, nowMs);
    if (gone.length > 0) sink.remove(gone, nowMs);
  }
}
