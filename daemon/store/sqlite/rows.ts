// Reads and writes the rows of the state file, and checks the sum that protects each of them.

import { actionsByReason } from '../../../proto/text/shown-action.ts';
import { hash52 } from '../../support/hash.ts';
import type { Cell, Database } from '../../support/sqlite/database.ts';
import { readReason, writeReason, type Reason } from '../../model/reason.ts';
import { mappingOfRow, rowOfMapping, type MappingRow } from './mapping-row.ts';
import type { Operation } from './operations.ts';
import type {
  AuditEntry,
  AuditFilter,
  ExportedKey,
  HeldRemoval,
  Mapping,
  Tombstone,
} from '../ports.ts';

/** Tables whose rows have a sum, with their other columns in order. */
const summed = {
  mapping:
    'cluster, origin_service_id, origin_instance_id, domain, project, service_id, instance_id, hash, lease_seconds',
  export_key: 'kind, key, revision, hash, proof, origin_time_ms',
  export_epoch: 'only, epoch, revision',
  held: 'id, cluster, origin_service_id, origin_instance_id, held_since_ms, reason, decision',
  state: 'key, value',
} as const;

type Table = keyof typeof summed;

/** Returns a description of the first damaged row, or `undefined` if all sums are right. */
export function verifyRows(database: Database): string | undefined {
  for (const table of Object.keys(summed) as Table[]) {
    for (const row of database.rows<Cell[]>(table, `${summed[table]}, sum`)) {
      const sum = row.pop();
      if (sum !== sumOf(row)) return `a row of ${table} is damaged`;
    }
  }
  return undefined;
}

function sumOf(cells: readonly Cell[]): number {
  return hash52(JSON.stringify(cells));
}

export interface OperationWriter {
  /** Applies one operation within the caller's transaction. */
  apply(operation: Operation): void;
  /** Stores a mapping as the main thread sends it. */
  putMapping(row: MappingRow): void;
  /** Stores the highest revision of the batch, as the last step of its transaction. */
  finish(): void;
}

/** Prepares the statements once, for all batches. */
export function operationWriter(database: Database): OperationWriter {
  const put = (table: Table): ((...cells: Cell[]) => void) => {
    const marks = Array.from({ length: summed[table].split(',').length + 1 }, () => '?');
    const statement = database.prepare(`INSERT OR REPLACE INTO ${table} VALUES (${marks.join()})`);
    return (...given) => {
      // SQLite stores UTF-8, in which half a surrogate pair would come back as a different character.
      const cells = given.map((cell) => (typeof cell === 'string' ? cell.toWellFormed() : cell));
      statement.run(...cells, sumOf(cells));
    };
  };
  const putMapping = put('mapping');
  const putKey = put('export_key');
  const putEpoch = put('export_epoch');
  const putHeld = put('held');
  const putState = put('state');
  const deleteMapping = database.prepare(
    'DELETE FROM mapping WHERE cluster = ? AND origin_service_id = ? AND origin_instance_id = ?',
  );
  const deleteKeys = database.prepare('DELETE FROM export_key');
  const trim = database.prepare(`DELETE FROM export_key WHERE proof <> '' AND revision <= ?`);
  const deleteHeld = database.prepare('DELETE FROM held WHERE id = ?');
  const deleteState = database.prepare('DELETE FROM state WHERE key = ?');
  const append = database.prepare(
    'INSERT INTO audit (time_ms, action, cluster, service, instance, reason) VALUES (?, ?, ?, ?, ?, ?)',
  );
  const trimAudit = database.prepare(
    `DELETE FROM audit WHERE time_ms < ? AND ${ageing}
     AND id <= (SELECT id FROM audit WHERE ${ageing} ORDER BY id DESC LIMIT 1 OFFSET 1000)`,
  );
  const readEpoch = database.prepare('SELECT epoch, revision FROM export_epoch');
  let highestOfBatch = 0;

  const apply = (operation: Operation): void => {
    switch (operation.type) {
      case 'put-mapping':
        putMapping(...rowOfMapping(operation.mapping));
        return;
      case 'delete-mapping': {
        const { cluster, originServiceId, originInstanceId } = operation.mapping;
        deleteMapping.run(cluster, originServiceId, originInstanceId);
        return;
      }
      case 'start-epoch':
        deleteKeys.run();
        putEpoch(1, operation.epoch, 0);
        highestOfBatch = 0;
        return;
      case 'put-exported': {
        const { kind, key, revision, hash, originTimeMs } = operation.entry;
        putKey(kind, key, revision, hash, '', originTimeMs);
        highestOfBatch = Math.max(highestOfBatch, revision);
        return;
      }
      case 'put-tombstone': {
        const { kind, key, revision, proof, originTimeMs } = operation.entry;
        putKey(kind, key, revision, 0, proof, originTimeMs);
        highestOfBatch = Math.max(highestOfBatch, revision);
        return;
      }
      case 'trim-tombstones':
        trim.run(operation.upToRevision);
        return;
      case 'put-held': {
        const { held } = operation;
        putHeld(
          ...[held.id, held.cluster, held.originServiceId, held.originInstanceId],
          ...[held.heldSinceMs, writeReason(held.reason), writeDecision(held)],
        );
        return;
      }
      case 'delete-held':
        deleteHeld.run(operation.id);
        return;
      case 'put-state':
        putState(operation.key, operation.value);
        return;
      case 'delete-state':
        deleteState.run(operation.key);
        return;
      case 'trim-audit':
        trimAudit.run(operation.beforeMs);
        return;
      case 'append-audit': {
        const { timeMs, action, cluster, service, instance, reason, ...details } = operation.entry;
        const attributed: AttributedReason = { ...reason, ...details };
        // The details are stored with the reason, so they need no column.
        const cell = writeReason(attributed);
        append.run(timeMs, action, cluster, service, instance, cell);
        return;
      }
    }
  };

  const finish = (): void => {
    if (highestOfBatch === 0) return;
    // The highest revision outlives its key, because no revision may be used twice.
    const head = readEpoch.get() as ExportHead | undefined;
    if (highestOfBatch > (head?.revision ?? 0)) putEpoch(1, head?.epoch ?? '', highestOfBatch);
    highestOfBatch = 0;
  };

  return { apply, putMapping: (row) => putMapping(...row), finish };
}

export function* readMappings(database: Database): Generator<Mapping> {
  for (const row of readMappingRows(database)) yield mappingOfRow(row);
}

export function readMappingRows(database: Database): IterableIterator<MappingRow> {
  return database.rows('mapping', summed.mapping);
}

export interface ExportHead {
  readonly epoch: string;
  readonly revision: number;
}

/** Returns `undefined` if no epoch was ever started. */
export function readExportHead(database: Database): ExportHead | undefined {
  const head = database.prepare('SELECT epoch, revision FROM export_epoch').get();
  return head as ExportHead | undefined;
}

export function* readExportKeys(database: Database): Generator<ExportedKey | Tombstone> {
  const rows = database.rows<
    [ExportedKey['kind'], string, number, number, '' | Tombstone['proof'], number]
  >('export_key', summed.export_key);
  for (const row of rows) {
    const [kind, key, revision, hash, proof, originTimeMs] = row;
    if (proof === '') yield { kind, key, revision, hash, originTimeMs };
    else yield { kind, key, revision, proof, originTimeMs };
  }
}

export function* readHeld(database: Database): Generator<HeldRemoval> {
  const rows = database.rows<[string, string, string, string, number, string, string]>(
    'held',
    summed.held,
  );
  for (const row of rows) {
    const [id, site, originServiceId, originInstanceId, heldSinceMs, line, decision] = row;
    const origin = { cluster: site, originServiceId, originInstanceId };
    yield { id, ...origin, heldSinceMs, reason: readReason(line), ...readDecision(decision) };
  }
}

/** Writes the decision, followed by a space and its end if it has one. */
function writeDecision({ decision, keepUntilMs }: HeldRemoval): string {
  return keepUntilMs === undefined ? decision : `${decision} ${keepUntilMs}`;
}

function readDecision(cell: string): Pick<HeldRemoval, 'decision' | 'keepUntilMs'> {
  const [decision, until] = cell.split(' ') as [HeldRemoval['decision'], string?];
  return until === undefined ? { decision } : { decision, keepUntilMs: Number(until) };
}

export function readState(database: Database): IterableIterator<readonly [string, string]> {
  return database.rows('state', summed.state);
}

/** Yields the newest entries first. */
export function* readAudit(database: Database, filter: AuditFilter): Generator<AuditEntry> {
  const { limit, beforeMs } = filter;
  const conditions: string[] = [];
  const cells: Cell[] = [];
  for (const column of ['cluster', 'instance', 'action'] as const) {
    const wanted = filter[column];
    if (wanted === undefined) continue;
    const isReplaced = column === 'action' && wanted === 'replaced';
    if (isReplaced) conditions.push(`instr(reason, '"replaced":true') > 0`);
    const [, stored] =
      Object.entries(actionsByReason).find(([word]) => column === 'action' && word === wanted) ??
      [];
    if (stored !== undefined) conditions.push(`instr(reason, '"key":"${stored.key}"') > 0`);
    conditions.push(`${column} = ?`);
    cells.push(isReplaced ? 'removed' : (stored?.action ?? wanted));
  }
  if (filter.service !== undefined) {
    // The reasons of the first version are sentences.
    conditions.push(`(service = ? OR CASE WHEN action = 'configured' AND json_valid(reason)
      THEN ? IN (SELECT value FROM json_each(reason, '$.services')) END)`);
    cells.push(filter.service, filter.service);
  }
  // In a text, these quotes would be escaped.
  if (filter.ofSite) conditions.push(`instr(reason, '"following":true') = 0`);
  if (beforeMs !== undefined) {
    conditions.push('time_ms < ?');
    cells.push(beforeMs);
  }
  const where = conditions.length === 0 ? '' : `WHERE ${conditions.join(' AND ')}`;
  const statement = database.prepare(
    `SELECT time_ms AS timeMs, action, cluster, service, instance, reason FROM audit
     ${where} ORDER BY id DESC LIMIT ?`,
  );
  const rows = statement.all(...cells, Math.max(0, limit));
  for (const row of rows as Iterable<Omit<AuditEntry, 'reason'> & { readonly reason: string }>) {
    const { key, arguments: values, ...details } = readReason(row.reason) as AttributedReason;
    yield { ...row, reason: { key, arguments: values }, ...details };
  }
}

type AttributedReason = Reason &
  Pick<AuditEntry, 'by' | 'change' | 'services' | 'following' | 'replaced'>;

/**
 * The actions that an import writes by the thousand. They are limited separately, so that they do
 * not push out others.
 */
const routine = `action IN ('created', 'imported', 'updated', 'service-created', 'service-updated')`;
/** What the syncer has done or seen by itself about one service. In a text, these quotes would be escaped. */
const ageing = `service <> '' AND instr(reason, '"by":') = 0`;

/**
 * Returns a function that deletes the oldest entries, so that about `keep` routine ones and `keep` others remain. It
 * runs within the caller's transaction, and takes the number of entries appended in it.
 */
export function auditBound(database: Database, keep: number): (appended: number) => void {
  const kinds = [routine, `NOT ${routine}`].map((kind) => ({
    count: database.prepare(`SELECT count(*) AS found FROM audit WHERE ${kind}`),
    trim: database.prepare(
      `DELETE FROM audit WHERE id IN (SELECT id FROM audit WHERE ${kind} ORDER BY id LIMIT ?)`,
    ),
  }));
  const surplus = Math.floor(keep / 20);
  /** How many entries may be added before we count them again. */
  let room = 0;
  return (appended) => {
    room -= appended;
    if (room > 0) return;
    room = Number.POSITIVE_INFINITY;
    for (const { count, trim } of kinds) {
      const { found } = count.get() as { readonly found: number };
      if (found > keep) trim.run(found - keep);
      room = Math.min(room, Math.max(0, keep - found) + surplus);
    }
  };
}
