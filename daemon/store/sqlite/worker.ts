// The worker thread that owns the state file. SQLite calls are synchronous, and a checkpoint waits for the disk. On
// the main thread, both would block everything else.

import { statSync } from 'node:fs';
import { parentPort } from 'node:worker_threads';
import { errorMessage } from '../../../proto/error-message.ts';
import { sqliteCode, type Database } from '../../support/sqlite/open.ts';
import { receiveSettings } from '../../support/worker-launcher.ts';
import { NewerVersionError } from './migrations.ts';
import { openDatabase } from './open-database.ts';
import type { Operation } from './operations.ts';
import { OverrideBackup } from './override-backup.ts';
import { needsBackup, overrideKeys } from '../overrides.ts';
import type { Store } from '../ports.ts';
import { auditBound, operationWriter, readAudit, readExportHead } from './rows.ts';
import { readExportKeys, readHeld, readMappingRows, readState } from './rows.ts';
import type { OperationWriter } from './rows.ts';
import { rowsPerPart } from './worker-protocol.ts';
import type { Batch, Failure, Reply, Request, WorkerSettings } from './worker-protocol.ts';

/** Errors of the disk, which may end by themselves. All others are bugs of ours, and final. */
const transientCode =
  /^SQLITE_(FULL|READONLY|IOERR|BUSY|LOCKED|CANTOPEN|NOMEM|PERM|CORRUPT|NOTADB|AUTH)/;

/** What a transaction writes besides its pages: the end of the journal once more, and the journal's index. */
const commitBytes = 3 * 4096;

const port = parentPort;
if (port === null) throw new Error('worker.ts is a worker; SqliteStore starts it');
const settings = (await receiveSettings(port)) as WorkerSettings;
const send = (reply: Reply): void => port.postMessage(reply);

try {
  const opened = openDatabase({ ...settings, nowMs: Date.now() });
  const { database } = opened;
  const dependencies = {
    writer: operationWriter(database),
    bound: auditBound(database, settings.maxAuditEntries),
    backup: new OverrideBackup(settings.file),
  };
  const origin = recoverOverrides(database, dependencies, opened.origin);
  port.on('message', (request: Request) => {
    try {
      if (request.type === 'close') database.close();
      else sendParts(answer(database, dependencies, request));
      send({ type: 'done' });
      // After the answer, because a closed port delivers nothing.
      if (request.type === 'close') port.close();
    } catch (thrown) {
      send({ type: 'failed', failure: asFailure(thrown) });
    }
  });
  send({ type: 'opened', origin });
} catch (thrown) {
  send({ type: 'not-opened', failure: asFailure(thrown) });
}

interface Dependencies {
  readonly writer: OperationWriter;
  readonly bound: ReturnType<typeof auditBound>;
  readonly backup: OverrideBackup;
}

/** Gives a new file the overrides of the one that it replaces, notes if some may be missing, and returns its origin. */
function recoverOverrides(
  database: Database,
  dependencies: Dependencies,
  origin: Store['origin'],
): Store['origin'] {
  const { found } = dependencies.backup;
  const isReplaced = origin.kind !== 'opened' && found !== undefined;
  if (isReplaced) write(database, dependencies, { puts: [], operations: found });
  const key = overrideKeys.unconfirmed;
  const isInDoubt = dependencies.backup.mayLackOverrides(database, origin.kind);
  if (isInDoubt && !new Map(readState(database)).has(key)) {
    const operations = [{ type: 'put-state', key, value: 'damaged' } as const];
    write(database, dependencies, { puts: [], operations });
  }
  dependencies.backup.update(database);
  if (!isReplaced) return origin;
  const detail = origin.kind === 'fresh' ? 'the file was missing' : origin.detail;
  return { kind: 'rebuilt', detail, hasOverrides: true };
}

function answer(
  database: Database,
  dependencies: Dependencies,
  request: Exclude<Request, { readonly type: 'close' }>,
): Iterable<unknown> {
  switch (request.type) {
    case 'write': {
      const before = journalBytes();
      const rejected = write(database, dependencies, JSON.parse(request.batch) as Batch);
      const after = journalBytes();
      // The journal begins anew after a checkpoint.
      return [{ bytes: commitBytes + (after < before ? after : after - before), rejected }];
    }
    case 'read-mappings':
      return readMappingRows(database);
    case 'read-export-head': {
      const head = readExportHead(database);
      return head === undefined ? [] : [head];
    }
    case 'read-export-keys':
      return readExportKeys(database);
    case 'read-held':
      return readHeld(database);
    case 'read-state':
      return readState(database);
    case 'read-audit':
      return readAudit(database, request.filter);
  }
}

/** Writes a batch in one transaction. Returns the operations that SQLite will never accept, which are left out. */
function write(
  database: Database,
  { writer, bound, backup }: Dependencies,
  { puts, operations }: Batch,
): readonly string[] {
  const hasOverride = operations.some(isOverrideChange);
  const rejected: string[] = [];
  const all = (take: (type: string, step: () => void) => void): void =>
    database.transaction(() => {
      for (const row of puts) take('put-mapping', () => writer.putMapping(row));
      for (const operation of operations) take(operation.type, () => writer.apply(operation));
      writer.finish();
      const appended = operations.filter(({ type }) => type === 'append-audit').length;
      if (appended > 0) bound(appended);
    });
  try {
    all((_type, step) => step());
  } catch (thrown) {
    if (isTransient(thrown)) throw thrown;
    // One operation cannot be written, for example because a value is not a number. Write the others.
    all((type, step) => {
      try {
        database.transaction(step);
      } catch (inner) {
        if (isTransient(inner)) throw inner;
        rejected.push(`${type}: ${asFailure(inner).message}`);
      }
    });
  }
  if (hasOverride) backup.update(database);
  else backup.retry();
  return rejected;
}

function journalBytes(): number {
  return statSync(`${settings.file}-wal`, { throwIfNoEntry: false })?.size ?? 0;
}

function isOverrideChange(operation: Operation): boolean {
  return (
    (operation.type === 'put-state' || operation.type === 'delete-state') &&
    needsBackup(operation.key)
  );
}

function sendParts(rows: Iterable<unknown>): void {
  let part: unknown[] = [];
  for (const row of rows) {
    part.push(row);
    if (part.length < rowsPerPart) continue;
    send({ type: 'part', rows: part });
    part = [];
  }
  if (part.length > 0) send({ type: 'part', rows: part });
}

function isTransient(thrown: unknown): boolean {
  return transientCode.test(asFailure(thrown).code);
}

function asFailure(thrown: unknown): Failure {
  if (thrown instanceof NewerVersionError) {
    return { code: thrown.code, message: thrown.message, parameters: thrown.parameters };
  }
  const code = sqliteCode(thrown) ?? 'unknown';
  const message = errorMessage(thrown);
  return { code, message, parameters: {} };
}
