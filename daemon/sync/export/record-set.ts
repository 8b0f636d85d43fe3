// The live records of an export, with their digests and counts.

import { bucketOf, DigestTable } from '../../model/digest.ts';
import type { ExportRecord, RecordKind } from '../../model/records.ts';

/** A live record of an earlier process that the registry has not shown yet. Its content is unknown. */
export interface UnconfirmedRecord {
  /** It was offered to all sites. */
  readonly isForAll: boolean;
  readonly kind: RecordKind;
  readonly revision: number;
  readonly hash: number;
  readonly originTimeMs: number;
}

export class RecordSet {
  readonly #records = new Map<string, ExportRecord>();
  readonly #digests = new DigestTable();
  #services = 0;
  #payloadBytes = 0;

  get size(): number {
    return this.#records.size;
  }
  get payloadBytes(): number {
    return this.#payloadBytes;
  }
  get serviceCount(): number {
    return this.#services;
  }
  get(key: string): ExportRecord | undefined {
    return this.#records.get(key);
  }
  values(): Iterable<ExportRecord> {
    return this.#records.values();
  }
  digests(): readonly number[] {
    return this.#digests.values();
  }
  *bucket(index: number): Iterable<ExportRecord> {
    for (const record of this.#records.values()) if (bucketOf(record.key) === index) yield record;
  }

  put(record: ExportRecord): void {
    const before = this.#records.get(record.key);
    if (before !== undefined) this.#count(before, -1);
    this.#records.set(record.key, record);
    this.#count(record, 1);
  }

  /** Returns the deleted record, if there was one. */
  delete(key: string): ExportRecord | undefined {
    const record = this.#records.get(key);
    if (record !== undefined) this.#count(record, -1);
    this.#records.delete(key);
    return record;
  }

  clear(): void {
    for (const key of this.#records.keys()) this.delete(key);
  }

  #count({ kind, key, hash, payload }: ExportRecord, by: 1 | -1): void {
    this.#digests.toggle(key, hash);
    this.#payloadBytes += by * payload.length;
    if (kind === 'service') this.#services += by;
  }
}
