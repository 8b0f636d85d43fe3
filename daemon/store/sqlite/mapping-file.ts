// Reads the mapping and the held removals from a data directory, even while a daemon is writing to it.

import { existsSync } from 'node:fs';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { openSqlite, type Database } from '../../support/sqlite/open.ts';
import { dataPath } from '../data-dir/table.ts';
import type { HeldRemoval, Mapping } from '../ports.ts';
import { readHeld, readMappings } from './rows.ts';

/** Returns the present mapping, or `undefined` if there is no file. Throws `store.unreadable`. */
export function readMappingFile(directory: string): readonly Mapping[] | undefined {
  return readFrom(directory, readMappings);
}

/** Returns the present held removals, like `readMappingFile`. */
export function readHeldFile(directory: string): readonly HeldRemoval[] | undefined {
  return readFrom(directory, readHeld);
}

function readFrom<Row>(
  directory: string,
  read: (database: Database) => Iterable<Row>,
): readonly Row[] | undefined {
  const file = dataPath(directory, 'state.db');
  if (!existsSync(file)) return undefined;
  let database: Database | undefined;
  try {
    database = openSqlite(file, { readOnly: true, timeoutMs: 2_000 });
    return [...read(database)];
  } catch (thrown) {
    const reason = errorMessage(thrown);
    throw new SyncerError('store.unreadable', { file, reason }, thrown);
  } finally {
    database?.close();
  }
}
