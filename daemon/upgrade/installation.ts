// How this daemon was installed, and which keys its machine has pinned.

import {
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readFileSync,
  statSync,
  type Stats,
} from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import { isPublicKey } from '../../proto/program/keys.ts';
import type { Environment } from '../../proto/service/paths.ts';
import { enabledLink } from '../../proto/service/systemd.ts';
import { replaceFile } from '../../proto/system/replace-file.ts';
import { dataPath } from '../store/data-dir/table.ts';
import {
  packageVariable,
  ProgramFolder,
  programsVariable,
  runningProgram,
} from './program-folder.ts';

/** Set for a daemon that a command has left in the background. */
export const backgroundVariable = 'SYNCER_IN_BACKGROUND';

/** Outside of all that the service's user can write, and of all that a backup has. */
export function keysFile({ UPGRADE_KEYS }: Environment): string {
  return UPGRADE_KEYS ?? '/etc/syncer-upgrade-keys';
}

/** Returns `undefined` unless the starter runs this daemon. The second daemon of a move inherits its variables. */
export function programFolderOf(
  dataDir: string,
  environment: Environment,
): ProgramFolder | undefined {
  const { [programsVariable]: programs, [packageVariable]: installed } = environment;
  if (installed === undefined || programs !== dataPath(dataDir, 'programs')) return undefined;
  return new ProgramFolder(programs, installed);
}

/** Says how a daemon without a starter is upgraded. */
export function unsupported(environment: Environment): SyncerError {
  const kinds = {
    desktop: existsSync(path.join(runningProgram(), 'app.asar')),
    windows: process.platform === 'win32',
    npm: runningProgram().split(path.sep).includes('node_modules'),
    container:
      environment.KUBERNETES_SERVICE_HOST !== undefined ||
      ['/.dockerenv', '/run/.containerenv'].some((file) => existsSync(file)),
  };
  const [installation = 'other'] = Object.entries(kinds).find(([, isSo]) => isSo) ?? [];
  return new SyncerError('upgrade.unsupported', { installation });
}

/** Returns `undefined` where something else starts the daemon, such as a container's runtime. */
export function startsAtBoot(environment: Environment): boolean | undefined {
  if (environment[backgroundVariable] !== undefined) return false;
  return environment[programsVariable] === undefined ? undefined : existsSync(enabledLink);
}

/** A file that anybody but root can write pins nothing. */
export function pinnedKeys(file: string): readonly string[] {
  if (!existsSync(file)) return [];
  let handle: number | undefined;
  try {
    handle = openSync(file, 'r');
    return isOfRootAlone(fstatSync(handle)) ? keysIn(readFileSync(handle, 'utf8')) : [];
  } catch {
    return [];
  } finally {
    if (handle !== undefined) closeSync(handle);
  }
}

/** Needs root. Returns whether it has changed the file. */
export function pinKeys(file: string, keys: readonly string[]): boolean {
  if (keys.length === 0) return false;
  const facts = statSync(file, { throwIfNoEntry: false });
  // Its lines must neither begin to count, nor get lost.
  if (facts !== undefined && !isOfRootAlone(facts))
    throw new SyncerError('upgrade.keys-untrusted', { file });
  const pinned = pinnedKeys(file);
  const added = [...new Set(keys)].filter((key) => !pinned.includes(key));
  const isReadableByService = ((facts?.mode ?? 0) & 0o004) !== 0;
  if (added.length === 0 && isReadableByService) return false;
  try {
    const head = '# Whoever has one of these keys, and manages this syncer, can upgrade it.';
    const before = facts === undefined ? head : readFileSync(file, 'utf8').trimEnd();
    replaceFile(file, `${[before, ...added].join('\n')}\n`, {
      mode: 0o644,
      chown: { uid: 0, gid: 0 },
    });
    return true;
  } catch (cause) {
    throw new SyncerError('settings.unwritable', { file, reason: errorMessage(cause) }, cause);
  }
}

function isOfRootAlone({ uid, mode }: Stats): boolean {
  return uid === 0 && (mode & 0o022) === 0;
}

/** One in each line. A comment may follow it. */
function keysIn(text: string): readonly string[] {
  return text
    .split('\n')
    .map((line) => line.trim().split(/\s/)[0] ?? '')
    .filter(isPublicKey);
}
