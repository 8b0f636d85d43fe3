// A second copy of the overrides, beside the state file. Everything else in that file can be rebuilt from the registry
// and the other sites, but nobody else knows what a person has paused or closed.

import path from 'node:path';
import type { Database } from '../../support/sqlite/open.ts';
import { hasDataFile, readDataFile } from '../data-dir/files.ts';
import { StoredFile } from '../data-dir/stored-file.ts';
import type { Operation } from './operations.ts';
import { isOverride, needsBackup } from '../overrides.ts';
import type { Store } from '../ports.ts';
import { readState } from './rows.ts';

type PutState = Extract<Operation, { readonly type: 'put-state' }>;

export class OverrideBackup {
  /** The overrides of the last run, as writes; `undefined` if there is no readable copy. */
  readonly found: readonly PutState[] | undefined;
  readonly #dataDir: string;
  readonly #file: StoredFile;

  constructor(stateFile: string) {
    const dataDir = path.dirname(stateFile);
    this.#dataDir = dataDir;
    this.#file = new StoredFile(dataDir, 'orders.json');
    this.found = readDataFile(dataDir, 'orders.json', parseOverrides);
  }

  /** Whether the last run may have had overrides that the database lacks, after a new one has got those of this copy. */
  mayLackOverrides(database: Database, origin: Store['origin']['kind']): boolean {
    const { found } = this;
    if (found === undefined) {
      // A syncer writes place.json only after it has opened its store.
      return (
        origin === 'rebuilt' || (origin === 'fresh' && hasDataFile(this.#dataDir, 'place.json'))
      );
    }
    // One of the two files is older. Taking the override back could remove copies, if it is this one.
    const state = new Map(readState(database));
    return found.some(({ key, value }) => state.get(key) !== value);
  }

  /** Copies the overrides of the database. If the disk refuses, `retry` tries again. */
  update(database: Database): void {
    const overrides = [...readState(database)].filter(([key]) => needsBackup(key));
    this.#file.save(`${JSON.stringify(Object.fromEntries(overrides))}\n`);
  }

  retry(): void {
    this.#file.retry();
  }
}

function parseOverrides(text: string): readonly PutState[] {
  const overrides = JSON.parse(text) as Record<string, unknown>;
  return Object.entries(overrides).map(([key, value]) => {
    if (!isOverride(key) || typeof value !== 'string') throw new Error(`${key} is not an override`);
    return { type: 'put-state', key, value };
  });
}
