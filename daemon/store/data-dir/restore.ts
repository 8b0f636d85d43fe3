// Notices that the data directory comes from a backup, and ends the access that may have been used up or ended since.

import { readFileSync } from 'node:fs';
import { copiedAtMs, fileIdOf } from './file-id.ts';
import { removeDataFile } from './files.ts';
import { readJson, writeJson, type ContentOf } from './json.ts';
import { schemas } from './schemas.ts';
import { StoredFile } from './stored-file.ts';
import { dataFileNames, dataFiles, dataPath, type DataFileName } from './table.ts';

/** How long a restore is reported. Restarts do not end that, because the first start on a new machine often fails. */
export const restoreShownMs = 86_400_000;

interface AccessFile {
  readonly name: DataFileName;
  /** With the fields that this version does not know. */
  readonly content: object;
  /** `unknown`: written by a version before 0.3.0. */
  readonly origin: 'original' | 'copy' | 'unknown';
}

/**
 * Returns the time of a recent restore, if any. Call it before anything else reads or writes a file that grants access.
 * Throws `data-dir.unusable` or `store.unwritable`.
 */
export function handleRestore(dataDir: string, nowMs: number): number | undefined {
  const files = dataFileNames
    .filter((name) => dataFiles[name].grantsAccess)
    .flatMap((name) => inspect(dataDir, name, nowMs) ?? []);
  const isRestored = files.some(({ origin }) => origin === 'copy');
  // This comes first, because a copy that is written again becomes an original.
  if (isRestored) writeJson(dataDir, 'restored.json', { atMs: nowMs });
  for (const { name, content, origin } of files) {
    if (!isRestored && origin === 'original') continue;
    const kept = isRestored ? afterRestore(name, content, nowMs) : content;
    new StoredFile(dataDir, name).write(JSON.stringify(kept));
  }

  const atMs = readJson(dataDir, 'restored.json')?.atMs;
  if (atMs === undefined || nowMs - atMs < restoreShownMs) return atMs;
  removeDataFile(dataDir, 'restored.json');
  return undefined;
}

function inspect(dataDir: string, name: DataFileName, nowMs: number): AccessFile | undefined {
  const file = dataPath(dataDir, name);
  const content = readObject(file);
  if (content === undefined) return undefined;
  if ('fileId' in content) {
    return { name, content, origin: content.fileId === fileIdOf(file) ? 'original' : 'copy' };
  }
  // An older copy has been in use since, so this start is an upgrade.
  const isRecentCopy = nowMs - (copiedAtMs(file) ?? -Infinity) < restoreShownMs;
  return { name, content, origin: isRecentCopy ? 'copy' : 'unknown' };
}

function readObject(file: string): object | undefined {
  try {
    const content: unknown = JSON.parse(readFileSync(file, 'utf8'));
    return content instanceof Object && !Array.isArray(content) ? content : undefined;
  } catch {
    // It is missing, or its owner reports the damage.
    return undefined;
  }
}

/** Tokens stay valid, because scripts and monitoring depend on them. */
function afterRestore(name: DataFileName, content: object, nowMs: number): object {
  if (name === 'page-sessions.json') return {};
  const pool = name === 'pool.json' ? schemas[name].safeParse(content).data : undefined;
  if (pool === undefined) return content;
  return { ...content, invitations: pool.invitations.map((one) => voided(one, nowMs)) };
}

type Invitation = ContentOf<'pool.json'>['invitations'][number];

/** It is stored as expired, which released versions understand, too. */
function voided(invitation: Invitation, nowMs: number): Invitation {
  if (invitation.usedBy !== undefined && (invitation.uses ?? 1) === 1) return invitation;
  return { ...invitation, endsMs: Math.min(invitation.endsMs, nowMs), isOver: true };
}
