// The real buffer of writes over a disk in memory. A crash loses what still waits.

import { matchesFilter } from '../../daemon/store/audit-filter.ts';
import type {
  AuditEntry,
  AuditFilter,
  ExportedKey,
  HeldRemoval,
  Mapping,
  Store,
  Tombstone,
} from '../../daemon/store/ports.ts';
import { BufferedStore } from '../../daemon/store/sqlite/buffered-store.ts';
import type { Operation } from '../../daemon/store/sqlite/operations.ts';
import type { Clock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';

/** The contents of the disk, which outlive the process. */
export class MemoryDisk {
  mappings = new Map<string, Mapping>();
  exported:
    | { epoch: string; keys: Map<string, ExportedKey>; tombstones: Map<string, Tombstone> }
    | undefined;
  held = new Map<string, HeldRemoval>();
  state = new Map<string, string>();
  audit: AuditEntry[] = [];
  /** What a transaction counts towards the limit of writes. With megabytes, they wait as in a site that changes all the time. */
  bytesPerCommit = 0;

  /** The file is deleted, or set aside as broken. */
  wipe(): void {
    this.mappings.clear();
    this.exported = undefined;
    this.held.clear();
    this.state.clear();
    this.audit = [];
  }

  apply(operation: Operation): unknown {
    const { keys, tombstones } = this.exported ?? {};
    switch (operation.type) {
      case 'put-mapping':
        return this.mappings.set(mappingId(operation.mapping), operation.mapping);
      case 'delete-mapping':
        return this.mappings.delete(mappingId(operation.mapping));
      case 'start-epoch':
        return (this.exported = { epoch: operation.epoch, keys: new Map(), tombstones: new Map() });
      case 'put-exported':
        tombstones?.delete(operation.entry.key);
        return keys?.set(operation.entry.key, operation.entry);
      case 'put-tombstone':
        keys?.delete(operation.entry.key);
        return tombstones?.set(operation.entry.key, operation.entry);
      case 'trim-tombstones':
        this.#trim(operation.upToRevision);
        return undefined;
      case 'put-held':
        return this.held.set(operation.held.id, operation.held);
      case 'delete-held':
        return this.held.delete(operation.id);
      case 'put-state':
        return this.state.set(operation.key, operation.value);
      case 'delete-state':
        return this.state.delete(operation.key);
      case 'trim-audit':
        // No story on this disk lasts for weeks.
        return undefined;
      case 'append-audit':
        if (this.audit.length >= 5000) this.audit.splice(0, 1000);
        return this.audit.push(operation.entry);
    }
  }

  #trim(upToRevision: number): void {
    const tombstones = this.exported?.tombstones;
    for (const [key, { revision }] of tombstones ?? []) {
      if (revision <= upToRevision) tombstones?.delete(key);
    }
  }
}

/** The store of one process over a disk. */
export class MemoryStore extends BufferedStore implements Store {
  readonly origin = { kind: 'opened', detail: 'in memory' } as const;
  readonly #disk: MemoryDisk;
  #isClosed = false;

  constructor(disk: MemoryDisk, clock: Clock) {
    super('memory', { clock, random: seededRandom(1), logger: silentLogger });
    this.#disk = disk;
  }

  /** Like kill -9 or a power cut: pending writes are lost, and nothing more reaches the disk. */
  crash(): void {
    this.#isClosed = true;
  }

  async loadMappings(): Promise<readonly Mapping[]> {
    await this.flush();
    return [...this.#disk.mappings.values()];
  }

  async loadExport(): ReturnType<Store['loadExport']> {
    await this.flush();
    const { exported } = this.#disk;
    if (exported === undefined) return undefined;
    const keys = [...exported.keys.values()];
    const tombstones = [...exported.tombstones.values()];
    const revision = Math.max(0, ...[...keys, ...tombstones].map((entry) => entry.revision));
    return { epoch: exported.epoch, revision, keys, tombstones };
  }

  async loadHeld(): Promise<readonly HeldRemoval[]> {
    await this.flush();
    return [...this.#disk.held.values()];
  }

  async loadState(): Promise<ReadonlyMap<string, string>> {
    await this.flush();
    return new Map(this.#disk.state);
  }

  protected async commit(batch: readonly Operation[]): Promise<number> {
    if (!this.#isClosed) for (const operation of batch) this.#disk.apply(operation);
    return this.#disk.bytesPerCommit;
  }

  protected async readStoredAudit(filter: AuditFilter): Promise<readonly AuditEntry[]> {
    return this.#disk.audit.filter((entry) => matchesFilter(entry, filter)).reverse();
  }

  protected async closeFile(): Promise<void> {
    this.#isClosed = true;
  }
}

function mappingId(
  mapping: Pick<Mapping, 'cluster' | 'originServiceId' | 'originInstanceId'>,
): string {
  return [mapping.cluster, mapping.originServiceId, mapping.originInstanceId].join('\n');
}
