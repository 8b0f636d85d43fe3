// Counts and checks a snapshot while it arrives.

import { isDeepStrictEqual } from 'node:util';
import { differingBuckets, DigestTable } from '../../model/digest.ts';
import type { ExportSize, Position } from '../../model/records.ts';
import type { Clock } from '../../support/clock.ts';
import { FrameError } from './frame-error.ts';
import type { RecordsContent } from './frames.ts';
import { recordBytes } from './record-encoding.ts';
import type { SnapshotFigures } from './stream-figures.ts';

export class IncomingSnapshot {
  readonly #position: Position;
  readonly size: ExportSize;
  readonly #clock: Clock;
  readonly #startedMs: number;
  readonly #digests = new DigestTable();
  #received = 0;
  #bytes = 0;

  constructor(position: Position, size: ExportSize, clock: Clock) {
    this.#position = position;
    this.size = size;
    this.#clock = clock;
    this.#startedMs = clock.monotonicMs();
  }

  /** Throws if the frame cannot be a part of this snapshot. */
  add({ records, removals }: RecordsContent): void {
    if (removals.length > 0) throw new FrameError('removals within a snapshot');
    this.#received += records.length;
    if (this.#received > this.size.records) {
      throw new FrameError(`more records than the ${this.size.records} that were announced`);
    }
    for (const record of records) {
      this.#digests.toggle(record.key, record.hash);
      this.#bytes += recordBytes(record);
    }
  }

  /** Compares what has arrived with the exporter's last frame. Returns what is wrong, if anything. */
  validationError(position: Position, digests: readonly number[]): string | undefined {
    if (!isDeepStrictEqual(this.#position, position)) {
      throw new FrameError('a snapshot that ends at another position than it began');
    }
    if (this.#received < this.size.records)
      return `${this.#received} of ${this.size.records} records came`;
    const wrong = differingBuckets(this.#digests.values(), digests).length;
    return wrong === 0 ? undefined : `${wrong} of ${digests.length} digests differ`;
  }

  figures(): SnapshotFigures {
    return {
      atMs: this.#clock.nowMs(),
      durationMs: this.#clock.monotonicMs() - this.#startedMs,
      records: this.#received,
      bytes: this.#bytes,
    };
  }
}
