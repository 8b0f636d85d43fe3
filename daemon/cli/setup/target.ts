// The syncer that is set up: the system service, or else a daemon of this user.

import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { isDenial } from '../../../proto/control/probe.ts';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type { Environment } from '../../../proto/service/paths.ts';
import type { SystemService } from '../../../proto/service/service.ts';
import { makeDirectory } from '../../../proto/system/make-directory.ts';
import { withoutSettings } from '../../move/second-settings.ts';
import { findHolders, isHeld } from '../../config/data-dir-lock.ts';
import { loadConfig, namedFileOf } from '../../config/load.ts';
import { startInBackground } from '../background-daemon.ts';
import type { OptionValues } from '../command.ts';
import { configInput } from '../config-options.ts';
import type { Session } from '../session.ts';
import { hasLeftRoot } from '../../config/service-user.ts';

export interface Target {
  readonly dataDir: string;
  /** Without one, the settings are in the data directory. */
  readonly config: string | undefined;
  readonly service: SystemService | undefined;
}

/** Throws `setup.needs-root` or `control.several`. */
export function findTarget(
  options: OptionValues,
  environment: Environment,
  service: SystemService | undefined,
): Target {
  const input = configInput(options, { environment });
  const { entries } = loadConfig(input);
  const isGiven = (name: string): boolean =>
    entries.some(
      ({ key, source }) => key === name && ['flag', 'environment'].includes(source.kind),
    );
  const dataDir = resolve(String(entries.find(({ key }) => key === 'dataDir')?.value));
  const file = namedFileOf(input);
  const config = file === undefined ? undefined : resolve(file);
  const isService = isGiven('dataDir')
    ? dataDir === service?.dataDirectory
    : config === undefined || config === service?.configFile;
  if (service !== undefined && isService) {
    requireAccess(service);
    return { dataDir: service.dataDirectory, config: service.configFile, service };
  }
  // These keys choose the default directory. Without them, the daemon that runs is meant, as by every other command.
  const isChosen = config !== undefined || ['dataDir', 'node', 'gossip.bind'].some(isGiven);
  const running = isChosen ? [] : findHolders(input.machine.stateRoot).map((one) => one.directory);
  const [first = dataDir] = running;
  if (running.length <= 1) return { dataDir: first, config, service: undefined };
  const directories = running.join(', ');
  throw new SyncerError('control.several', { count: running.length, directories, first });
}

function requireAccess({ configFile, dataDirectory }: SystemService): void {
  try {
    const owner = statSync(dirname(configFile)).uid;
    if ([undefined, 0, owner].includes(process.getuid?.())) {
      // Windows has no user ids.
      readdirSync(dataDirectory);
      return;
    }
  } catch (error) {
    if (!isDenial(error)) return;
  }
  throw new SyncerError('setup.needs-root');
}

/** Throws `setup.other-owner` if root would start a daemon there, whose files the owner could not read. */
export function requireOwnDirectory({ dataDir, service }: Target): void {
  const isRoot = process.getuid?.() === 0 || hasLeftRoot();
  if (service !== undefined || !isRoot || !existsSync(dataDir)) return;
  if (statSync(dataDir).uid !== 0 && !isHeld(dataDir))
    throw new SyncerError('setup.other-owner', { directory: dataDir });
}

/** Throws `data-dir.unusable`. */
export function makeDataDir(directory: string): void {
  try {
    makeDirectory(directory);
  } catch (cause) {
    throw new SyncerError('data-dir.unusable', { directory, reason: errorMessage(cause) }, cause);
  }
}

/** `proxy` has the variables that a service reads from its file. */
export async function start(session: Session, target: Target, proxy: Environment): Promise<void> {
  const { service, dataDir, config } = target;
  if (service !== undefined) return service.start();
  const flags = config === undefined ? [] : ['--config', config];
  const environment = {
    ...withoutSettings(session.io.environment),
    ...proxy,
    SYNCER_LANG: session.locale,
  };
  const { client, child, detail } = await startInBackground(session, dataDir, flags, environment);
  client?.close();
  const hasEnded = (child.exitCode ?? child.signalCode) !== null;
  // An interrupted run may have left a daemon that is still starting.
  if (hasEnded && !isHeld(dataDir)) throw new SyncerError('setup.no-start', { detail });
}
