// The store on SQLite. Writes are queued in memory, and a worker thread brings them to the file in
// transactions, so that nothing else waits for the disk.

import type { Logger } from '../../support/logger.ts';
import { dataPath } from '../data-dir/table.ts';
import { mappingOfRow, rowOfMapping, type MappingRow } from './mapping-row.ts';
import { BufferedStore, type StoreContext } from './buffered-store.ts';
import type { Operation } from './operations.ts';
import type {
  AuditEntry,
  AuditFilter,
  ExportedKey,
  HeldRemoval,
  Mapping,
  Store,
  Tombstone,
} from '../ports.ts';
import { WorkerClient } from './worker-client.ts';
import type { Batch, Request, WorkerSettings } from './worker-protocol.ts';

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

class SqliteStore extends BufferedStore implements Store {
  readonly origin: Store['origin'];
  readonly #settings: WorkerSettings;
  readonly #logger: Logger;
  #client: WorkerClient;

  constructor(settings: WorkerSettings, client: WorkerClient, context: StoreContext) {
    super(settings.file, context);
    this.#settings = settings;
    this.#client = client;
    this.#logger = context.logger;
    this.origin = client.origin;
  }

  async loadMappings(): Promise<readonly Mapping[]> {
    await this.flush();
    return (await this.#client.request({ type: 'read-mappings' })).map(mappingOfRow);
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

  async loadHeld(): Promise<readonly HeldRemoval[]> {
    await this.flush();
    return this.#client.request({ type: 'read-held' });
  }

  async loadState(): Promise<ReadonlyMap<string, string>> {
    await this.flush();
    return new Map(await this.#client.request({ type: 'read-state' }));
  }

  protected async commit(batch: readonly Operation[]): Promise<number> {
    if (this.#client.isDead) this.#client = await WorkerClient.open(this.#settings);
    const [written] = await this.#client.request(writeOf(batch));
    for (const reason of written?.rejected ?? [])
      this.#logger.error({ reason }, 'the state file can never accept this write');
    return written?.bytes ?? 0;
  }

  protected readStoredAudit(filter: AuditFilter): Promise<readonly AuditEntry[]> {
    return this.#client.request({ type: 'read-audit', filter });
  }

  protected closeFile(): Promise<void> {
    return this.#client.close();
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
