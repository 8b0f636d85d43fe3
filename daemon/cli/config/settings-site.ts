// Where a command changes settings. It asks the running daemon, which alone knows its flags and variables. It writes the file
// itself if no daemon runs, or if that may not write.

import { existsSync } from 'node:fs';
import { codeOf, type Daemon, type Site } from '../../../proto/actions/action.ts';
import { thisAccount } from '../../../proto/control/caller.ts';
import { contractHandlers } from '../../../proto/control/contract-handlers.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type { ConfigState } from '../../../proto/gen/syncer/control/v1/control.ts';
import {
  editsOf,
  viewApplyResult,
  viewConfig,
  viewValidation,
} from '../../api/control/config-view.ts';
import { loadChecked } from '../../app/load-checked.ts';
import { createConfigAccess } from '../../config/live/access.ts';
import { ConfigFile } from '../../config/live/file.ts';
import type { ConfigAccess } from '../../config/live/types.ts';
import { isFileNamed } from '../../config/input.ts';
import { configFileOf } from '../../config/load.ts';
import { becomeDaemonUser } from '../../config/service-user.ts';
import { withoutSettings } from '../../move/second-settings.ts';
import { connectedSite } from '../actions/run-action.ts';
import type { OptionValues } from '../command.ts';
import { configInput, loadFrom, orOfService } from '../config-options.ts';
import { daemonOf } from '../running-config.ts';
import type { Session } from '../session.ts';

/** Returns the site whose settings the options mean. Of the variables in this shell, only those that name a file or a daemon count. */
export async function settingsSite(
  session: Session,
  options: OptionValues,
): Promise<{ site: Site; isRunning: boolean }> {
  const { environment } = session.io;
  const input = configInput(options, session.io);
  const isOfNode = Boolean(environment.SYNCER_NODE) && existsSync(configFileOf(input) ?? '');
  const isNamed = isFileNamed(input) || input.flags.node !== undefined || isOfNode;
  for (const at of placesOf(session, options, isNamed)) {
    const { state } =
      (await daemonOf(at, input, isNamed ? () => configFileOf(input) : undefined)) ?? {};
    if (state === undefined) continue;
    const site = await connectedSite(at);
    if (at.isElsewhere) return { site, isRunning: true };
    if (!isNamed) becomeDaemonUser();
    return { site: { ...site, daemon: withFileWriter(at, site.daemon, state) }, isRunning: true };
  }
  const { SYNCER_CONFIG, SYNCER_DATA_DIR, SYNCER_NODE } = environment;
  const naming = { ...withoutSettings(environment), SYNCER_CONFIG, SYNCER_DATA_DIR, SYNCER_NODE };
  const access = accessTo(session, orOfService(options, { environment: naming }));
  return { site: { name: '', daemon: fileAsDaemon(session, access) }, isRunning: false };
}

/** The daemon that reads a named file may have a data directory in which no command would look for it. */
function* placesOf(session: Session, options: OptionValues, isNamed: boolean): Iterable<Session> {
  yield session;
  if (!isNamed) return;
  const { value } =
    loadFrom(options, session.io).entries.find(({ key }) => key === 'dataDir') ?? {};
  if (typeof value === 'string')
    yield session.at(undefined, {
      environment: { ...session.io.environment, SYNCER_DATA_DIR: value },
    });
}

/** Reads and writes the file, and checks it with the flags and variables of this shell. */
export function accessTo(session: Session, options: OptionValues): ConfigAccess {
  return createConfigAccess({
    load: loadChecked,
    input: configInput(options, session.io),
    loaded: loadFrom(options, session.io),
    onApplied: () => undefined,
    author: thisAccount(session.io.environment).person,
  });
}

/** Answers the requests about settings. All others fail as with any daemon that does not run. */
function fileAsDaemon({ link, version }: Session, access: ConfigAccess): Daemon {
  const isDown = () => Promise.reject(new SyncerError('control.not-running', { address: '' }));
  return {
    ...contractHandlers({ ...link, client: isDown }, version),
    config: () => Promise.resolve(viewConfig(access.view())),
    validateConfig: ({ changes, backTo }) =>
      Promise.resolve(
        viewValidation(access.validate(editsOf(changes), { withValues: true, backTo })),
      ),
    applyConfig: async ({ expectedVersion, changes }) =>
      viewApplyResult(await access.apply(expectedVersion, editsOf(changes))),
    rollBackConfig: async ({ expectedVersion }) =>
      viewApplyResult(await access.rollBack(expectedVersion)),
  };
}

/** A daemon reports that it may not write only after it has accepted the change. Then this command writes, and asks again. */
function withFileWriter(session: Session, daemon: Daemon, state: ConfigState): Daemon {
  const writeFor = async (
    error: unknown,
    texts: (file: ConfigFile, text: string) => readonly [next: string, previous: string],
  ): Promise<string> => {
    if (codeOf(error) !== 'settings.unwritable') throw error;
    const environment = withoutSettings(session.io.environment);
    const file = new ConfigFile(configInput({ config: state.file }, { environment }));
    const text = file.read();
    if (text === undefined) throw error;
    file.write(...texts(file, text));
    return (await daemon.config({})).version;
  };
  return {
    ...daemon,
    applyConfig: (request) =>
      daemon.applyConfig(request).catch(async (error: unknown) => {
        const edits = editsOf(request.changes);
        // Going back restores the rules of the site, not those that this file had.
        const inForce = editsOf(
          state.entries.filter(
            ({ key, source }) => source === 'site' && edits.some((one) => one.key === key),
          ),
        );
        const expectedVersion = await writeFor(error, (file, text) => [
          file.sealed(file.edited(text, edits)),
          file.edited(text, inForce),
        ]);
        return daemon.applyConfig({ ...request, expectedVersion });
      }),
    rollBackConfig: (request) =>
      daemon.rollBackConfig(request).catch(async (error: unknown) => {
        const expectedVersion = await writeFor(error, (file, text) => [
          file.previous() ?? text,
          text,
        ]);
        return daemon.applyConfig({ expectedVersion, changes: [] });
      }),
  };
}
