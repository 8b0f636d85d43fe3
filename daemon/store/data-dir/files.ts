// Reads and writes the small files of the data directory, as table.ts says.

import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { renameWithRetry, replaceFile } from '../../../proto/system/replace-file.ts';
import { fileIdOf } from './file-id.ts';
import { dataFiles, dataPath, type DataFileName } from './table.ts';

export function hasDataFile(dataDir: string, name: DataFileName): boolean {
  return existsSync(dataPath(dataDir, name));
}

/**
 * Returns `undefined` if the file is missing. If `parse` throws, the file is damaged, and its `ifDamaged` decides
 * between `undefined` and an error.
 */
export function readDataFile<Content>(
  dataDir: string,
  name: DataFileName,
  parse: (text: string) => Content,
  onSetAside?: (aside: string) => void,
): Content | undefined {
  if (!hasDataFile(dataDir, name)) return undefined;
  const file = dataPath(dataDir, name);
  let text: string | undefined;
  try {
    text = readFileSync(file, 'utf8');
    return parse(text);
  } catch (thrown) {
    const { ifDamaged, error } = dataFiles[name];
    const reason = errorMessage(thrown);
    if (ifDamaged === 'fail') {
      if (error !== undefined) throw new SyncerError(error, { file, reason }, thrown);
      const about = { directory: dataDir, reason: `${name}: ${reason}` };
      throw new SyncerError('data-dir.unusable', about, thrown);
    }
    if (ifDamaged === 'set-aside') {
      // A file with wrong permissions may be intact.
      if (text === undefined) throw new SyncerError('store.unreadable', { file, reason }, thrown);
      const aside = `${file}.broken-${Math.round(statSync(file).ctimeMs)}`;
      renameWithRetry(file, aside);
      onSetAside?.(aside);
    }
    return undefined;
  }
}

/** Replaces the file atomically. Throws the system's error. */
export function writeDataFile(dataDir: string, name: DataFileName, text: string): void {
  const withFileId = (created: string): string => {
    const content = { ...(JSON.parse(text) as object), fileId: fileIdOf(created) };
    return `${JSON.stringify(content, undefined, 1)}\n`;
  };
  replaceFile(dataPath(dataDir, name), dataFiles[name].grantsAccess ? withFileId : text);
}

export function removeDataFile(dataDir: string, name: DataFileName): void {
  rmSync(dataPath(dataDir, name), { force: true });
}

/** Whether no site has run in a data directory. */
export function isUnused(dataDir: string): boolean {
  const traces = ['rules-in-force.json', 'level.json', 'site.json', 'state.db'] as const;
  return !traces.some((name) => hasDataFile(dataDir, name));
}
