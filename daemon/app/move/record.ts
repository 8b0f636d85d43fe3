// What the data directory remembers of moves, so that a step that a crash has interrupted goes on at the next start.

import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { writeJson } from '../../support/write-json.ts';

const fileName = 'move.json';

const site = z.object({ name: z.string(), kind: z.string() });

const runningMove = z.object({
  from: site,
  to: site,
  /** Whether this daemon runs the daemon of the new site. */
  hasSecond: z.boolean(),
  /** `saving` and `switching` are the two halves of switch-site.ts. */
  phase: z.enum(['starting', 'running', 'cancelling', 'finishing', 'saving', 'switching']),
  /** Set from `saving` on. */
  backup: z.string().optional(),
});

const recordSchema = z.object({
  current: runningMove.optional(),
  finished: z
    .object({ from: site, to: site, finishedMs: z.number(), backup: z.string() })
    .optional(),
  /** Hashes of the flags and variables that describe a retired site (retired-flags.ts). */
  ignored: z.array(z.string()).default([]),
});

export type RunningMove = z.output<typeof runningMove>;
export type MoveRecord = z.output<typeof recordSchema>;

/** Throws `data-dir.unusable` if the file is damaged: without it, we do not know which site the directory holds. */
export function readMoveRecord(dataDir: string): MoveRecord {
  const file = path.join(dataDir, fileName);
  if (!existsSync(file)) return { ignored: [] };
  try {
    return recordSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch (thrown) {
    const reason = `${fileName}: ${errorMessage(thrown)}`;
    throw new SyncerError('data-dir.unusable', { directory: dataDir, reason }, thrown);
  }
}

/** Changes these fields, and returns the whole record. Throws `data-dir.unusable`. */
export function updateMoveRecord(dataDir: string, change: Partial<MoveRecord>): MoveRecord {
  const record = { ...readMoveRecord(dataDir), ...change };
  writeJson(dataDir, fileName, record);
  return record;
}

/** The data directory of the second daemon. Inside the first one, because a system service may write nowhere else. */
export function secondDirectory(dataDir: string): string {
  return path.resolve(dataDir, 'new-site');
}

export function secondSettingsFile(dataDir: string): string {
  return path.join(secondDirectory(dataDir), 'settings.yaml');
}

/** Whether this is the data directory of a second daemon, whose move only the first one can end. */
export function isSecondDirectory(dataDir: string): boolean {
  const first = path.dirname(path.resolve(dataDir));
  return secondDirectory(first) === path.resolve(dataDir) && existsSync(path.join(first, fileName));
}
