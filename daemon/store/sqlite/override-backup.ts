// A second copy of the overrides, beside the state file. Everything else in that file can be rebuilt from the registry
// and the other sites, but nobody else knows what a person has paused or closed.

import path from 'node:path';
import type { Database } from '../../support/sqlite/open.ts';
import { readDataFile } from '../data-dir/files.ts';
import { StoredFile } from '../data-dir/stored-file.ts';
import type { Operation } from './operations.ts';
import { isOverride, needsBackup } from '../overrides.ts';
import { readState } from './rows.ts';

export class OverrideBackup {
  /** The overrides of the last run, as writes; `undefined` if there is no readable copy. */
  readonly found: readonly Operation[] | undefined;
  readonly #file: StoredFile;

  constructor(stateFile: string) {
    const dataDir = path.dirname(stateFile);
    this.#file = new StoredFile(dataDir, 'orders.json');
    this.found = readDataFile(dataDir, 'orders.json', parseOverrides);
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

function parseOverrides(text: string): readonly Operation[] {
  const overrides = JSON.parse(text) as Record<string, unknown>;
  return Object.entries(overrides).map(([key, value]) => {
    if (!isOverride(key) || typeof value !== 'string') throw new Error(`${key} is not an override`);
    return { type: 'put-state', key, value };
  });
}
