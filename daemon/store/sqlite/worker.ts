// The worker thread that owns the state file. SQLite calls are synchronous, and a checkpoint waits for the disk. On
// the main thread, both would block everything else.

import { parentPort, workerData } from 'node:worker_threads';
import { errorMessage } from '../../../proto/error-message.ts';
import { pragma, sqliteCode, type Database } from '../../support/sqlite.ts';
import { NewerVersionError } from './migrations.ts';
import { openDatabase } from './open-database.ts';
import type { Operation } from './operations.ts';
import { OverrideBackup } from './override-backup.ts';
import { isOverride } from '../overrides.ts';
import type { Store } from '../ports.ts';
import { auditBound, operationWriter, readAudit, readExportHead } from './rows.ts';
import { readExportKeys, readHeld, readMappingRows, readState } from './rows.ts';
import type { OperationWriter } from './rows.ts';
import { rowsPerPart } from './worker-protocol.ts';
import type { Batch, Failure, Reply, Request, WorkerSettings } from './worker-protocol.ts';

/** Errors of the disk, which may end by themselves. All others are bugs of ours, and final. */
const passing = /^SQLITE_(FULL|READONLY|IOERR|BUSY|LOCKED|CANTOPEN|NOMEM|PERM|CORRUPT|NOTADB|AUTH)/;

const port = parentPort;
if (port === null) throw new Error('worker.ts is a worker; SqliteStore starts it');
const settings = workerData as WorkerSettings;
const say = (reply: Reply): void => port.postMessage(reply);

try {
  const opened = openDatabase({ ...settings, nowMs: Date.now() });
  const { database } = opened;
  const hands = {
    writer: operationWriter(database),
    bound: auditBound(database, settings.maxAuditEntries),
    orders: new OverrideBackup(settings.file),
  };
  const origin = recoverOrders(database, hands, opened.origin);
  port.on('message', (request: Request) => {
    try {
      if (request.type === 'close') database.close();
      else sendParts(answer(database, hands, request));
      say({ type: 'done' });
      // After the answer, because a closed port delivers nothing.
      if (request.type === 'close') port.close();
    } catch (thrown) {
      say({ type: 'failed', failure: asFailure(thrown) });
    }
  });
  say({ type: 'opened', origin });
} catch (thrown) {
  say({ type: 'not-opened', failure: asFailure(thrown) });
}

interface Hands {
  readonly writer: OperationWriter;
  readonly bound: ReturnType<typeof auditBound>;
  readonly orders: OverrideBackup;
}

/** Gives a new file the orders of the one that it replaces, and returns its origin. */
function recoverOrders(database: Database, hands: Hands, origin: Store['origin']): Store['origin'] {
  const { found } = hands.orders;
  const isReplaced = origin.kind !== 'opened' && found !== undefined;
  if (isReplaced) write(database, hands, { puts: [], operations: found });
  hands.orders.update(database);
  if (!isReplaced) return origin;
  const detail = origin.kind === 'fresh' ? 'the file was missing' : origin.detail;
  return { kind: 'rebuilt', detail, hasOverrides: true };
}

function answer(
  database: Database,
  hands: Hands,
  request: Exclude<Request, { readonly type: 'close' }>,
): Iterable<unknown> {
  switch (request.type) {
    case 'write':
      return write(database, hands, JSON.parse(request.batch) as Batch);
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
  { writer, bound, orders }: Hands,
  { puts, operations }: Batch,
): readonly string[] {
  const hasOrder = operations.some(isOrderChange);
  // A person is told that a decision is stored, so it has to survive a power failure.
  const isDecided = hasOrder || operations.some(isHeldDecision);
  pragma(database, `synchronous = ${isDecided ? 'FULL' : 'NORMAL'}`);
  const rejected: string[] = [];
  const all = database.transaction((take: (type: string, step: () => void) => void) => {
    for (const row of puts) take('put-mapping', () => writer.putMapping(row));
    for (const operation of operations) take(operation.type, () => writer.apply(operation));
    writer.finish();
    const appended = operations.filter(({ type }) => type === 'append-audit').length;
    if (appended > 0) bound(appended);
  });
  try {
    all((_type, step) => step());
  } catch (thrown) {
    if (isPassing(thrown)) throw thrown;
    // One operation cannot be written, for example because a value is not a number. Write the others.
    all((type, step) => {
      try {
        database.transaction(step)();
      } catch (inner) {
        if (isPassing(inner)) throw inner;
        rejected.push(`${type}: ${asFailure(inner).message}`);
      }
    });
  }
  if (hasOrder) orders.update(database);
  else orders.retry();
  return rejected;
}

function isOrderChange(operation: Operation): boolean {
  return (
    (operation.type === 'put-state' || operation.type === 'delete-state') &&
    isOverride(operation.key)
  );
}

function isHeldDecision(operation: Operation): boolean {
  return operation.type === 'put-held' && operation.held.decision !== 'waiting';
}

function sendParts(rows: Iterable<unknown>): void {
  let part: unknown[] = [];
  for (const row of rows) {
    part.push(row);
    if (part.length < rowsPerPart) continue;
    say({ type: 'part', rows: part });
    part = [];
  }
  if (part.length > 0) say({ type: 'part', rows: part });
}

function isPassing(thrown: unknown): boolean {
  return passing.test(asFailure(thrown).code);
}

function asFailure(thrown: unknown): Failure {
  if (thrown instanceof NewerVersionError) {
    return { code: thrown.code, message: thrown.message, parameters: thrown.parameters };
  }
  const code = sqliteCode(thrown) ?? 'unknown';
  const message = errorMessage(thrown);
  return { code, message, parameters: {} };
}
