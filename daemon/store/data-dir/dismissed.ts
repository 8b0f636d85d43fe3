// The record that this machine has left its site for good. The daemon does not start while it exists.

import { rmSync } from 'node:fs';
import { SyncerError } from '../../../proto/errors.ts';
import { removeDataFile } from './files.ts';
import { readJson, writeJson, type ContentOf } from './json.ts';
import { dataPath } from './table.ts';

type Dismissed = ContentOf<'dismissed.json'>;

/** Throws `data-dir.unusable`. */
export function markDismissed(dataDir: string, record: Dismissed): void {
  writeJson(dataDir, 'dismissed.json', record);
}

export function readDismissed(dataDir: string): Dismissed | undefined {
  return readJson(dataDir, 'dismissed.json');
}

/** Throws `pool.dismissed`. */
export function refuseIfDismissed(dataDir: string): void {
  const error = dismissedError(dataDir);
  if (error !== undefined) throw error;
}

export function dismissedError(dataDir: string): SyncerError | undefined {
  const record = readDismissed(dataDir);
  if (record === undefined) return undefined;
  const { why, by, atMs } = record;
  return new SyncerError('pool.dismissed', {
    why,
    by,
    directory: dataDir,
    at: new Date(atMs).toISOString(),
  });
}

/** Lets the machine start again, without its former membership. */
export function clearDismissed(dataDir: string): void {
  for (const name of ['pool.json', 'pool.key', 'gossip.snapshot', 'etcd'] as const)
    rmSync(dataPath(dataDir, name), { recursive: true, force: true });
  removeDataFile(dataDir, 'dismissed.json');
}
