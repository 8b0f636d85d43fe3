// Finds the changed settings with which this machine could not start: app/load-checked.ts has read the files that they name,
// and this tries the addresses and the data directory.

import { accessSync, constants, existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { hasDataFile } from '../../store/data-dir/files.ts';
import { tryListening } from '../../support/listen.ts';
import type { Config } from '../schema.ts';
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

/** Tries the addresses of `config`, except those that this process has `open`. */
export async function listenProblems(
  config: Config,
  open: ReturnType<typeof listenersOf>,
): Promise<readonly SyncerError[]> {
  const errors: unknown[] = [];
  for (const { key, host, port } of listenersOf(config)) {
    const ours = open.filter((one) => one.port === port);
    if (ours.some((one) => one.host === host)) continue;
    const at = { host, port: ours.length > 0 ? 0 : port };
    await tryListening(at, key, key === 'gossip.bind').catch((error: unknown) =>
      errors.push(error),
    );
  }
  return errors.filter((error) => error instanceof SyncerError);
}

/** Calls through the pool skip a port that is in use, so they never stop a start. */
export function listenersOf({ gossip, rpc, metrics, ui, mode, cluster }: Config) {
  const hasEtcd = mode === 'cluster' && cluster.etcd.length === 0;
  return Object.entries({
    'gossip.bind': gossip.bind,
    'rpc.bind': rpc.bind,
    'metrics.bind': metrics.bind,
    'ui.bind': ui.bind,
    'cluster.port': hasEtcd ? { host: gossip.bind.host, port: cluster.port } : undefined,
  }).flatMap(([key, bind]) => (bind === undefined ? [] : { key, ...bind }));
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
