// Finds the changed settings with which this machine could not start: app/load-checked.ts has read the files that they name,
// and this tries the addresses and the data directory.

import { accessSync, constants, existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { hasDataFile } from '../../store/data-dir/files.ts';
import type { Config } from '../schema.ts';
import { listenersOf, listenProblems } from './listeners.ts';
import type { ConfigAccessOptions } from './options.ts';
import type { ConfigEdit } from './types.ts';

/** Whether an edit of this key, or of this section, needs the check. */
export function affectsStart({ key }: ConfigEdit): boolean {
  return /^(?:(?:gossip|rpc|metrics|ui)(?:\.bind)?|cluster(?:\.port)?|mode|dataDir)$/.test(key);
}

/** Only what differs from `loaded` is tried, because a daemon with that configuration has its ports open. */
export async function startProblems(
  { loaded: { config: before }, trials }: Pick<ConfigAccessOptions, 'loaded' | 'trials'>,
  after: Config | undefined,
): Promise<readonly SyncerError[]> {
  const isDaemon = trials !== undefined;
  // A file with which no daemon has run here may be for another machine.
  if (!before || !after || !(isDaemon || hasDataFile(before.dataDir, 'site.json'))) return [];
  const problems = [
    after.dataDir === before.dataDir ? [] : (unwritable(after.dataDir) ?? []),
    await listenProblems(after, listenersOf(before)),
  ].flat();
  // The service may open ports that a command may not.
  return problems.filter(({ code }) => isDaemon || code !== 'listen.permission');
}

function unwritable(directory: string): SyncerError | undefined {
  let existing = directory;
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing);
  try {
    accessSync(existing, constants.W_OK);
    return undefined;
  } catch (cause) {
    return new SyncerError('data-dir.unusable', { directory, reason: errorMessage(cause) });
  }
}
