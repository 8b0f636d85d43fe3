// The version that a machine can go back to, and the one that it has gone back from.

import { existsSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import type { FormerVersion } from '../../proto/gen/syncer/control/v1/upgrade.ts';
import { isNewer } from '../../proto/program/manifest.ts';
import { replaceFile } from '../../proto/system/replace-file.ts';
import { storeFormat } from '../store/sqlite/migrations.ts';
import { commandOf, type ProgramFolder } from './program-folder.ts';
import { readSwitch, type SwitchRecord } from './records.ts';

/** Earlier ones would take the abandoned version again from a manager alone. */
const oldest = '0.6.0';
/** In `programs`, so that it outlasts another package. */
export const abandonedFile = 'abandoned';

/** Returns the version that ran before `running`, if that was an older one. */
export function predecessorOf(folder: ProgramFolder, running: string): SwitchRecord['earlier'] {
  const record = readSwitch(folder);
  // The last switch may have been undone.
  const former =
    record?.from === running
      ? record.earlier
      : record && { version: record.from, storeFormat: record.storeFormat };
  return former && isNewer(running, former.version) ? former : undefined;
}

export function formerVersion(folder: ProgramFolder, running: string): FormerVersion | undefined {
  const former = predecessorOf(folder, running);
  if (former === undefined) return undefined;
  const { version } = former;
  const isThere = isPackage(folder, version) || commandOf(folder.at(version)).every(existsSync);
  const obstacles = {
    old: isNewer(oldest, version),
    store: former.storeFormat !== storeFormat,
    gone: !isThere,
  };
  const [obstacle = ''] = Object.entries(obstacles).find(([, isSo]) => isSo) ?? [];
  return { version, obstacle };
}

/** The starter only tries what is in the program folder, so the package gets a link there. */
export function linkPackage(folder: ProgramFolder, version: string, installed: string): void {
  if (!isPackage(folder, version)) return;
  rmSync(folder.at(version), { force: true });
  symlinkSync(installed, folder.at(version));
}

/** Returns the highest version that this machine has gone back from. Up to that one, an upgrade needs an order. */
export function abandonedVersion(folder: ProgramFolder): string | undefined {
  const file = path.join(path.dirname(folder.path), abandonedFile);
  return existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined;
}

export function abandon(folder: ProgramFolder, version: string): void {
  const before = abandonedVersion(folder);
  if (before === undefined || isNewer(version, before))
    replaceFile(path.join(path.dirname(folder.path), abandonedFile), `${version}\n`);
}

function isPackage(folder: ProgramFolder, version: string): boolean {
  return path.basename(folder.path) === version;
}
