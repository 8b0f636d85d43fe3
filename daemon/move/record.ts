// What the data directory remembers of moves, so that a step that a crash has interrupted goes on at the next start.

import path from 'node:path';
import { hasDataFile } from '../store/data-dir/files.ts';
import { readJson, writeJson, type ContentOf } from '../store/data-dir/json.ts';
import { dataPath } from '../store/data-dir/table.ts';

export type MoveRecord = ContentOf<'move.json'>;
export type RunningMove = NonNullable<MoveRecord['current']>;

/** Throws `data-dir.unusable` if the file is damaged. */
export function readMoveRecord(dataDir: string): MoveRecord {
  return readJson(dataDir, 'move.json') ?? { ignored: [] };
}

/** Changes these fields, and returns the whole record. Throws `data-dir.unusable`. */
export function updateMoveRecord(dataDir: string, change: Partial<MoveRecord>): MoveRecord {
  const record = { ...readMoveRecord(dataDir), ...change };
  writeJson(dataDir, 'move.json', record);
  return record;
}

/** The data directory of the second daemon. Inside the first one, because a system service may write nowhere else. */
export function secondDirectory(dataDir: string): string {
  return path.resolve(dataPath(dataDir, 'new-site'));
}

export function secondSettingsFile(dataDir: string): string {
  return dataPath(secondDirectory(dataDir), 'settings.yaml');
}

/** Whether this is the data directory of a second daemon, whose move only the first one can end. */
export function isSecondDirectory(dataDir: string): boolean {
  const first = path.dirname(path.resolve(dataDir));
  return secondDirectory(first) === path.resolve(dataDir) && hasDataFile(first, 'move.json');
}
