// The store on SQLite. Writes are queued in memory, and a worker thread brings them to the file in
// transactions, so that nothing else waits for the disk.

import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { backoff } from '../../support/backoff.ts';
import type { Backoff } from '../../support/backoff.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import { dataPath } from '../data-dir/table.ts';
import { mappingOfRow, rowOfMapping, type MappingRow } from './mapping-row.ts';
import { matchesFilter } from '../audit-filter.ts';
import type { Operation } from './operations.ts';
import type {
  AuditEntry,
  AuditFilter,
  AuditLog,
  ExportedKey,
  HeldRemoval,
  Mapping,
  Store,
  Tombstone,
} from '../ports.ts';
import { WorkerClient } from './worker-client.ts';
import type { Batch, Request, WorkerSettings } from './worker-protocol.ts';
import { WriteQueue } from './write-queue.ts';

/** How long writes are gathered. */
const gatherMs = 100;

/** Writes per transaction. */
const batchSize = 1000;

export interface SqliteStoreSettings {
  /** The data directory, which contains `state.db`. */
  readonly directory: string;
  /**
   * How many audit entries are kept about written copies, and how many about everything else. The default is 100,000
   * of each, which take about 30 MB.
   */
  readonly maxAuditEntries?: number;
  /** Largest size of the file in pages of 4 KiB, by default unlimited. */
  readonly maxPages?: number;
}

export interface StoreContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * Opens the store. A damaged file is set aside, and `origin.kind` is `rebuilt`. Rejects with `store.newer-version` or
 * `store.unwritable`.
 */
export async function openSqliteStore(
  settings: SqliteStoreSettings,
  context: StoreContext,
): Promise<Store> {
  const workerSettings = {
    file: dataPath(settings.directory, 'state.db'),
    maxAuditEntries: settings.maxAuditEntries ?? 100_000,
    maxPages: settings.maxPages,
  };
  const client = await WorkerClient.open(workerSettings);
  if (client.origin.kind === 'rebuilt') {
    const { hasOverrides: hasOrders, ...origin } = client.origin;
    context.logger.warn({ file: workerSettings.file, ...origin, hasOrders }, 'state was damaged');
  }
  return new SqliteStore(workerSettings, client, context);
}

class SqliteStore implements Store {
  readonly origin: Store['origin'];
  readonly audit: AuditLog;
  readonly #settings: WorkerSettings;
  readonly #context: StoreContext;
  readonly #queue = new WriteQueue();
  readonly #retry: Backoff;
  #client: WorkerClient;
  #timer: Timer | undefined;
  #writing: Promise<void> | undefined;
  #writeError: string | undefined;
  #closing: Promise<void> | undefined;

  constructor(settings: WorkerSettings, client: WorkerClient, context: StoreContext) {
    this.#settings = settings;
    this.#client = client;
    this.#context = context;
    this.#retry = backoff({ initialMs: 100, maxMs: 5000, factor: 2 }, context.random);
    this.origin = client.origin;
    this.audit = {
      append: (entry) => this.#add({ type: 'append-audit', entry }),
      read: (filter) => this.#readAudit(filter),
    };
  }

  get writeError(): string | undefined {
    return this.#writeError;
  }

  async loadMappings(): Promise<readonly Mapping[]> {
    await this.flush();
    return (await this.#client.request({ type: 'read-mappings' })).map(mappingOfRow);
  }

  putMapping(mapping: Mapping): void {
    this.#add({ type: 'put-mapping', mapping });
  }

  deleteMapping(mapping: Parameters<Store['deleteMapping']>[0]): void {
    const { cluster, originServiceId, originInstanceId } = mapping;
    this.#add({
      type: 'delete-mapping',
      mapping: { cluster, originServiceId, originInstanceId },
    });
  }

  async loadExport(): ReturnType<Store['loadExport']> {
    await this.flush();
    const [head] = await this.#client.request({ type: 'read-export-head' });
    if (head === undefined) return undefined;
    const keys: ExportedKey[] = [];
    const tombstones: Tombstone[] = [];
    for (const row of await this.#client.request({ type: 'read-export-keys' })) {
      if ('proof' in row) tombstones.push(row);
      else keys.push(row);
    }
    return { ...head, keys, tombstones };
  }

  startEpoch(epoch: string): void {
    this.#add({ type: 'start-epoch', epoch });
  }

  putExported(entry: ExportedKey): void {
    // Copy only these fields, because the caller's object may have a payload.
    const { kind, key, revision, hash, originTimeMs } = entry;
    this.#add({ type: 'put-exported', entry: { kind, key, revision, hash, originTimeMs } });
  }

  putTombstone(entry: Tombstone): void {
    const { kind, key, revision, proof, originTimeMs } = entry;
    this.#add({ type: 'put-tombstone', entry: { kind, key, revision, proof, originTimeMs } });
  }

  trimTombstones(upToRevision: number): void {
    this.#add({ type: 'trim-tombstones', upToRevision });
  }

  async loadHeld(): Promise<readonly HeldRemoval[]> {
    await this.flush();
    return this.#client.request({ type: 'read-held' });
  }

  putHeld(held: HeldRemoval): void {
    this.#add({ type: 'put-held', held });
  }

  deleteHeld(id: string): void {
    this.#add({ type: 'delete-held', id });
  }

  async loadState(): Promise<ReadonlyMap<string, string>> {
    await this.flush();
    return new Map(await this.#client.request({ type: 'read-state' }));
  }

  putState(key: string, value: string): void {
    this.#add({ type: 'put-state', key, value });
  }

  deleteState(key: string): void {
    this.#add({ type: 'delete-state', key });
  }

  /** Waits until everything written so far is in the file. Rejects with `store.unwritable`. */
  async flush(): Promise<void> {
    while (this.#queue.size > 0) {
      await this.#write();
      if (this.#writeError !== undefined) {
        throw new SyncerError('store.unwritable', {
          file: this.#settings.file,
          reason: this.#writeError,
        });
      }
    }
  }

  /** Writes everything pending, and closes the file. If the disk refuses, the rest is lost, which is logged. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    this.#timer?.cancel();
    try {
      await this.flush();
    } catch (thrown) {
      const reason = (thrown as Error).message;
      const lost = this.#queue.size;
      this.#context.logger.error(
        { reason, lost },
        'state could not be saved before the daemon stopped',
      );
    }
    await this.#client.close();
  }

  #add(operation: Operation): void {
    if (this.#closing !== undefined) {
      this.#context.logger.error(
        { type: operation.type },
        'state changed after the store was closed',
      );
      return;
    }
    this.#queue.add(operation);
    if (this.#writing !== undefined || this.#writeError !== undefined) return;
    if (this.#queue.size >= batchSize) {
      this.#timer?.cancel();
      this.#timer = undefined;
      void this.#write();
    } else this.#timer ??= this.#context.clock.after(gatherMs, () => void this.#write());
  }

  /** Writes one batch, or waits for the one that is being written. Never rejects. */
  #write(): Promise<void> {
    this.#writing ??= this.#writeBatch().finally(() => {
      this.#writing = undefined;
      this.#schedule();
    });
    return this.#writing;
  }

  async #writeBatch(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    const batch = this.#queue.take(batchSize);
    if (batch.length === 0) return;
    const { logger } = this.#context;
    try {
      if (this.#client.isDead) this.#client = await WorkerClient.open(this.#settings);
      const rejected = await this.#client.request(writeOf(batch));
      for (const reason of rejected)
        logger.error({ reason }, 'the state file can never accept this write');
      this.#queue.written();
      this.#retry.reset();
      if (this.#writeError === undefined) return;
      this.#writeError = undefined;
      const { size: waiting, auditDropped } = this.#queue;
      logger.info({ waiting, auditDropped }, 'state is being saved again');
    } catch (thrown) {
      this.#queue.refused();
      const reason = errorMessage(thrown);
      if (this.#writeError !== reason) logger.warn({ reason }, 'state cannot be saved');
      this.#writeError = reason;
    }
  }

  /**
   * Schedules the next batch: at once if it is full, later if more may come, and with a back-off if the disk refused.
   */
  #schedule(): void {
    if (this.#queue.size === 0 || this.#closing !== undefined) return;
    const gathered = this.#queue.size >= batchSize ? 0 : gatherMs;
    const delayMs = this.#writeError !== undefined ? this.#retry.nextMs() : gathered;
    this.#timer ??= this.#context.clock.after(delayMs, () => void this.#write());
  }

  async #readAudit(filter: AuditFilter): Promise<readonly AuditEntry[]> {
    await this.flush().catch(() => undefined);
    const waiting = [...this.#queue.auditWaiting()].filter((entry) => matchesFilter(entry, filter));
    const written = await this.#client.request({ type: 'read-audit', filter });
    return [...waiting.reverse(), ...written].slice(0, Math.max(0, filter.limit));
  }
}

function writeOf(batch: readonly Operation[]): Extract<Request, { readonly type: 'write' }> {
  const puts: MappingRow[] = [];
  const operations: Operation[] = [];
  for (const operation of batch) {
    if (operation.type === 'put-mapping') puts.push(rowOfMapping(operation.mapping));
    else operations.push(operation);
  }
  const message: Batch = { puts, operations };
  return { type: 'write', batch: JSON.stringify(message) };
}
