// Notices that the data directory comes from a backup, and ends or suspends the access that may have ended since.

import { readFileSync } from 'node:fs';
import { copiedAtMs, fileIdOf } from './file-id.ts';
import { hasDataFile, removeDataFile } from './files.ts';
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
  /** The last two have no `fileId`, because an earlier version has written them. */
  readonly origin: 'original' | 'copy' | 'recent-copy' | 'unknown';
}

/**
 * Returns the time of a recent restore, if any. Call it before anything else reads or writes a file that grants access.
 * Throws `data-dir.unusable` or `store.unwritable`.
 */
export function handleRestore(dataDir: string, nowMs: number): number | undefined {
  const files = dataFileNames
    .filter((name) => dataFiles[name].grantsAccess)
    .flatMap((name) => inspect(dataDir, name, nowMs) ?? []);
  const origins = new Set(files.map(({ origin }) => origin));
  // An original shows that the earlier version has run since the copy was made.
  const isRestored =
    origins.has('copy') || (origins.has('recent-copy') && !origins.has('original'));
  // This comes first, because a copy that is written again becomes an original.
  if (isRestored) writeJson(dataDir, 'restored.json', { atMs: nowMs, isUnconfirmed: true });
  for (const { name, content, origin } of files) {
    if (!isRestored && origin === 'original') continue;
    const kept = isRestored ? afterRestore(name, content, nowMs) : content;
    new StoredFile(dataDir, name).write(JSON.stringify(kept));
  }

  const { atMs, isUnconfirmed = false } = readJson(dataDir, 'restored.json') ?? {};
  if (atMs === undefined || isUnconfirmed || nowMs - atMs < restoreShownMs) return atMs;
  removeDataFile(dataDir, 'restored.json');
  return undefined;
}

export function isRestoreUnconfirmed(dataDir: string): boolean {
  const record = readJson(dataDir, 'restored.json');
  return record ? record.isUnconfirmed === true : hasDataFile(dataDir, 'restored.json');
}

/** `file` is restored.json. */
export function confirmRestore(dataDir: string, file: StoredFile): void {
  file.save(JSON.stringify({ atMs: readJson(dataDir, 'restored.json')?.atMs ?? 0 }));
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
  return { name, content, origin: isRecentCopy ? 'recent-copy' : 'unknown' };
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

function afterRestore(name: DataFileName, content: object, nowMs: number): object {
  if (name === 'page-sessions.json') return {};
  const access = name === 'tokens.json' ? schemas[name].safeParse(content).data : undefined;
  if (access !== undefined) {
    const { tokens, managers } = access;
    return { ...content, tokens: tokens.map(suspended), managers: managers?.map(suspended) };
  }
  const pool = name === 'pool.json' ? schemas[name].safeParse(content).data : undefined;
  if (pool === undefined) return content;
  return { ...content, invitations: pool.invitations.map((one) => voided(one, nowMs)) };
}

/** Not ended, because scripts and monitoring depend on their secrets. */
const suspended = (token: object): object => ({ ...token, isSuspended: true });

type Invitation = ContentOf<'pool.json'>['invitations'][number];

/** It is stored as expired, which released versions understand, too. */
function voided(invitation: Invitation, nowMs: number): Invitation {
  if (invitation.usedBy !== undefined && (invitation.uses ?? 1) === 1) return invitation;
  return { ...invitation, endsMs: Math.min(invitation.endsMs, nowMs), isOver: true };
}
