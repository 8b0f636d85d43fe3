// Where to look for running daemons of this user, and where our own one keeps its files.

import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import {
  controlAddress,
  namedControlAddress,
  type ControlAddress,
} from '../../proto/control/address.ts';
import { errorCode } from '../../proto/error-message.ts';

export interface DaemonPaths {
  /** Of a daemon that we start. */
  readonly dataDirectory: string;
  /** Its configuration file; the settings page writes it through the daemon. */
  readonly configFile: string;
  readonly address: ControlAddress;
  /** SYNCER_SOCKET has chosen the daemon. */
  readonly isNamed: boolean;
  /** Where one may run already, in the order in which we look. */
  candidates(): readonly ControlAddress[];
}

/**
 * Returns the places below `stateRoot` (proto/control/state-root.ts). SYNCER_SOCKET names the one
 * daemon to attach to (a service's, say), and then no other is looked for.
 */
export function daemonPaths(
  stateRoot: string,
  profile: string,
  environment: Readonly<Record<string, string | undefined>>,
): DaemonPaths {
  const dataDirectory = path.join(stateRoot, 'desktop');
  const named = environment.SYNCER_SOCKET ?? '';
  const own = named === '' ? controlAddress(dataDirectory) : namedControlAddress(named);
  return {
    dataDirectory,
    configFile: path.join(profile, 'syncer.yaml'),
    address: own,
    isNamed: named !== '',
    candidates: () => (named === '' ? [own, ...others(stateRoot, dataDirectory)] : [own]),
  };
}

/** Makes the configuration file where there is none, so that the settings page has one to change. */
export function ensureConfigFile(file: string): void {
  try {
    writeFileSync(
      file,
      '# Configuration of the daemon; `syncer config show` explains the keys.\n',
      {
        flag: 'wx',
        mode: 0o600,
      },
    );
  } catch (error) {
    if (errorCode(error) !== 'EEXIST') throw error;
  }
}

/** Data directories of daemons that were started by hand. */
function others(stateRoot: string, own: string): readonly ControlAddress[] {
  let names: readonly string[];
  try {
    names = readdirSync(stateRoot);
  } catch {
    // No daemon of this user has ever run.
    return [];
  }
  return names
    .map((name) => path.join(stateRoot, name))
    .filter((directory) => directory !== own && existsSync(path.join(directory, 'holder.json')))
    .map((directory) => controlAddress(directory));
}
