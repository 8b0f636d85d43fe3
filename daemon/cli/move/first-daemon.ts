// For somebody who runs no syncer yet: sets up the daemon of the old registry, and starts it in the background.

import { existsSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import type { ControlClient } from '../../../proto/control/client.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { identifyRegistry, readRegistry } from '../../monitor/diagnostics/identify-registry.ts';
import { checkedSettings } from '../../move/second-settings.ts';
import { ConfigFile } from '../../config/live/file.ts';
import type { Config } from '../../config/schema.ts';
import { knownName, knownRegistry } from '../../config/site-name.ts';
import { startInBackground } from '../background-daemon.ts';
import type { OptionValues } from '../command.ts';
import { configInput } from '../config-options.ts';
import type { Session } from '../session.ts';
import type { StartArguments } from './arguments.ts';

export interface FirstDaemonPlan {
  readonly config: Config;
  readonly file: ConfigFile;
  readonly text: string;
}

export interface FirstDaemon {
  readonly client: ControlClient;
  /** Stops it, and removes what was created for it. */
  undo(): Promise<void>;
}

/** Checks the old registry, and changes nothing. Rejects with `move.…`, or a problem of the settings. */
export async function planFirstDaemon(
  { io }: Session,
  old: NonNullable<StartArguments['old']>,
  { dataDir }: OptionValues,
): Promise<FirstDaemonPlan> {
  const { kind, edits } = await identifyRegistry(old);
  const input = configInput({ dataDir }, io);
  const file = new ConfigFile(input);
  const before = file.read() ?? '';
  const directory = String(file.load(before).entries.find(({ key }) => key === 'dataDir')?.value);
  const known = knownRegistry(directory);
  const isUsed = knownName(directory) !== undefined;
  const { config, text } = checkedSettings(
    input,
    file.edited(before, [
      ...(isUsed
        ? []
        : [
            { key: 'clusterName', value: path.parse(kind).name },
            { key: 'goSyncer.dataDir', value: 'none' },
          ]),
      // Nobody reads its output.
      { key: 'log.file', value: true },
      ...edits,
    ]),
  );
  if (isUsed && known?.join() !== config.registry.addresses.join()) {
    throw new SyncerError('move.other-site', { directory });
  }
  await readRegistry(config, io.clock);
  return { config, file, text };
}

/** Rejects with `move.first-failed`, and then leaves nothing behind. */
export async function startFirstDaemon(
  session: Session,
  plan: FirstDaemonPlan,
): Promise<FirstDaemon> {
  const { config, file, text } = plan;
  const { dataDir } = config;
  const before = existsSync(file.path) ? file.read() : undefined;
  const kept = existsSync(dataDir) ? readdirSync(dataDir) : undefined;
  file.write(text, before ?? '');
  const { child, ended, client, detail } = await startInBackground(session, dataDir);
  const undo = async (): Promise<void> => {
    child.ref();
    // On Windows, a signal would not let it stop gracefully.
    if (client === undefined) child.kill();
    else
      await client
        .call('shutdown', { reason: 'the move has not started' })
        .catch(() => child.kill());
    await ended;
    if (before !== undefined) file.write(before, before);
    // A site that has run before keeps its state.
    if (kept?.includes('state.db') === true) return;
    const made = kept && readdirSync(dataDir).filter((name) => !kept.includes(name));
    for (const name of made ?? ['.'])
      // oxlint-disable-next-line syncer/declared-data-files -- the name is from a listing of the directory
      rmSync(path.join(dataDir, name), { recursive: true, force: true });
  };
  if (client !== undefined) return { client, undo };
  await undo();
  if (session.io.interrupt.aborted) throw new SyncerError('request.cancelled');
  throw new SyncerError('move.first-failed', { detail });
}
