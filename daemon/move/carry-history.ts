// Brings the history of the old site into the state file of its successor, while neither runs. One transaction writes
// the history and a marker, so a repetition after a crash adds nothing twice.

import { existsSync } from 'node:fs';
import { errorMessage } from '../../proto/error-message.ts';
import { readReason } from '../model/reason.ts';
import { dataPath } from '../store/data-dir/table.ts';
import { operationWriter, readState, verifyRows } from '../store/sqlite/rows.ts';
import { openSqlite, syncFully, type Database } from '../support/sqlite/open.ts';
import { mergeHistory, sameEventMs, type MovedSites } from './merge-history.ts';

const markerKey = 'history-carried-from';
const columns = 'time_ms, action, cluster, service, instance, reason';
type AuditRow = [number, string, string, string, string, string];
const absences = new Set(['silent', 'left', 'heard', 'origin-away', 'origin-waits', 'origin-back']);

/** Never throws, because the site works without its history. If that fails, changes nothing and returns why. */
export function carryHistory(
  oldDirectory: string,
  dataDir: string,
  sites: Pick<MovedSites, 'from' | 'to'>,
): string | undefined {
  try {
    withStateFile(dataDir, false, (own) => {
      const state = new Map(readState(own));
      if (state.get(markerKey) === sites.from) return;
      // The record of the move is deleted next, and then nothing would repeat a lost transaction.
      syncFully(own);
      withStateFile(oldDirectory, true, (old) =>
        own.transaction(() => {
          const moved = { ...sites, startMs: ofAudit(own, 'min(time_ms)') ?? Infinity };
          const merged = mergeHistory(new Map(readState(old)), state, moved);
          replaceState(own, state, new Map(merged).set(markerKey, sites.from));
          mergeAudit(old, own, moved);
        }),
      );
    });
    return undefined;
  } catch (thrown) {
    return errorMessage(thrown);
  }
}

/** Leaves a missing or damaged file as it is, for the store to notice and report. */
function withStateFile(
  directory: string,
  readOnly: boolean,
  work: (database: Database) => void,
): void {
  const file = dataPath(directory, 'state.db');
  if (!existsSync(file)) throw new Error(`${file} does not exist`);
  const database = openSqlite(file, { readOnly, timeoutMs: 2_000 });
  try {
    const damage = verifyRows(database);
    if (damage !== undefined) throw new Error(`${file}: ${damage}`);
    work(database);
  } finally {
    database.close();
  }
}

function replaceState(
  database: Database,
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): void {
  const writer = operationWriter(database);
  for (const key of before.keys()) if (!after.has(key)) writer.apply({ type: 'delete-state', key });
  for (const [key, value] of after) {
    if (before.get(key) !== value) writer.apply({ type: 'put-state', key, value });
  }
}

/** Works in SQL, because each log can have 200,000 entries. */
function mergeAudit(old: Database, own: Database, { to, startMs }: MovedSites): void {
  const lastOwnId = ofAudit(own, 'max(id)') ?? 0;
  own.exec('CREATE INDEX audit_event ON audit (action, cluster, service, instance, time_ms)');
  const twin = own.prepare(
    `SELECT 1 FROM audit WHERE action = ? AND cluster = ? AND service = ? AND instance = ?
     AND time_ms BETWEEN ? AND ? AND id <= ?`,
  );
  const isCarried = ([timeMs, action, site, service, instance, cell]: AuditRow): boolean => {
    if (timeMs < startMs) return true;
    const reason = readReason(cell);
    if ('by' in reason) return true;
    // These copies have left only the old registry. Here they would read as removed from the new one.
    if (action === 'removed' && reason.key === 'reason.withdrawn') return false;
    if (site === to && absences.has(action)) return false;
    const near = [timeMs - sameEventMs, timeMs + sameEventMs];
    return twin.get(action, site, service, instance, ...near, lastOwnId) === undefined;
  };
  const append = own.prepare(`INSERT INTO audit (${columns}) VALUES (?, ?, ?, ?, ?, ?)`);
  for (const row of old.rows<AuditRow>('audit', columns)) if (isCarried(row)) append.run(...row);
  own.exec('DROP INDEX audit_event');
  // The log is read and trimmed in the order of its ids.
  const lastId = ofAudit(own, 'max(id)') ?? 0;
  own.exec(`INSERT INTO audit (${columns}) SELECT ${columns} FROM audit ORDER BY time_ms, id`);
  own.prepare('DELETE FROM audit WHERE id <= ?').run(lastId);
}

/** Returns `null` for an empty log. */
function ofAudit(database: Database, aggregate: string): number | null {
  const row = database.prepare(`SELECT ${aggregate} AS found FROM audit`).get();
  return (row as { readonly found: number | null }).found;
}
