// Finds the daemon for a command: the one at the given socket or data directory, or the one on this machine.

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  controlAddress,
  namedControlAddress,
  type ControlAddress,
} from '../../proto/control/address.ts';
import { connectControl } from '../../proto/control/client.ts';
import { probeControl } from '../../proto/control/probe.ts';
import { stateRoot } from '../../proto/control/state-root.ts';
import type { Target } from '../../proto/control/transport.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { ClusterState } from '../../proto/gen/syncer/control/v1/control.ts';
import { servicePaths, type Environment } from '../../proto/service/paths.ts';
import { pathMeant } from '../../proto/text/typed-text.ts';
import { findHolders, isHeld } from '../config/data-dir-lock.ts';
import { homeDirectory } from '../../proto/system/home-directory.ts';
import { withRightsFor } from '../config/service-user.ts';
import { dataPath } from '../store/data-dir/table.ts';

export interface DaemonOptions {
  readonly socket: string | undefined;
  readonly dataDir: string | undefined;
  /** The address of the page of a daemon on another machine. */
  readonly url?: string | undefined;
  /** A site that this daemon manages. */
  readonly target?: Target | undefined;
  /** The command changes one daemon, so no replica can stand in for its site. */
  readonly oneDaemon?: boolean;
}

/** A frozen replica must not hold up the answer of the others for long. */
const replicaTimeoutMs = 3_000;

/**
 * Returns the address to connect to: `--socket`, `--data-dir`, SYNCER_SOCKET or SYNCER_DATA_DIR, in this order. If none
 * is set, returns this user's daemon, the leader among several replicas of one site, or the system service. Rejects
 * with `control.not-running` or `control.several`.
 */
export async function locateDaemon(
  options: DaemonOptions,
  environment: Environment,
  version: string,
  service = servicePaths(process.platform, environment)?.dataDirectory,
): Promise<ControlAddress> {
  const { socket, dataDir } = namedPlace(options, environment);
  if (socket !== undefined) return namedControlAddress(socket);
  if (dataDir !== undefined) return controlAddress(dataDir);

  const root = stateRoot(process.platform, homeDirectory(), environment);
  const found = findHolders(root).map(({ directory }) => directory);
  // On Windows, a user's own daemon has always come before the service, even in an elevated terminal.
  if (
    service !== undefined &&
    process.platform !== 'win32' &&
    withRightsFor(service, () => isHeld(service))
  )
    found.push(service);
  const [first] = found;
  if (first === undefined) {
    const address = service === undefined ? undefined : controlAddress(service);
    if (address !== undefined && (await probeControl(address)).outcome !== 'absent') return address;
    throw new SyncerError('control.not-running', { address: root });
  }
  if (found.length === 1) return controlAddress(first);
  const replica = options.oneDaemon === true ? undefined : await replicaForSite(found, version);
  if (replica !== undefined) return controlAddress(replica);
  const directories = found.join(', ');
  throw new SyncerError('control.several', { count: found.length, directories, first });
}

function namedPlace(
  options: DaemonOptions,
  environment: Environment,
): { socket?: string; dataDir?: string } {
  // Read like the daemon reads them, so that both mean the same directory.
  const path = (typed = ''): string => pathMeant(typed, { HOME: homeDirectory(), ...environment });
  if (options.socket !== undefined) return { socket: path(options.socket) };
  if (options.dataDir !== undefined) return { dataDir: path(options.dataDir) };
  const [socket, dataDir] = [path(environment.SYNCER_SOCKET), path(environment.SYNCER_DATA_DIR)];
  if (socket !== '') return { socket };
  return dataDir === '' ? {} : { dataDir };
}

/** Returns `pool.dismissed` if that is why no daemon runs: in the named data directory, or else in all that can be read. */
export async function dismissalOf(
  options: DaemonOptions,
  environment: Environment,
): Promise<SyncerError | undefined> {
  const { socket, dataDir } = namedPlace(options, environment);
  if (socket !== undefined) return undefined;
  // Loaded here, because a daemon usually runs.
  const { dismissedError } = await import('../store/data-dir/dismissed.ts');
  const root = stateRoot(process.platform, homeDirectory(), environment);
  const service = servicePaths(process.platform, environment)?.dataDirectory ?? [];
  try {
    const own = existsSync(root) ? readdirSync(root).map((name) => join(root, name)) : [];
    const errors = (dataDir === undefined ? own.concat(service) : [dataDir]).flatMap((one) =>
      withRightsFor(one, () => (existsSync(dataPath(one, 'lock')) ? [dismissedError(one)] : [])),
    );
    return errors.includes(undefined) ? undefined : errors[0];
  } catch {
    // The files are another user's, or damaged. That no daemon runs is still true.
    return undefined;
  }
}

/** Returns the directory of the leader, or else of a replica that answers; `undefined` unless all are one site's. */
async function replicaForSite(
  directories: readonly string[],
  version: string,
): Promise<string | undefined> {
  // Loaded here, because most machines have one daemon.
  const { knownName } = await import('../config/site-name.ts');
  const siteOf = (directory: string): string | undefined => {
    const known = knownName(directory);
    return known?.kind === 'named' ? known.name : undefined;
  };
  const daemons = await Promise.all(
    directories.map(async (directory) => ({
      directory,
      state: await fetchClusterState(directory, version),
    })),
  );
  const sites = new Set(daemons.map(({ directory, state }) => state?.cluster ?? siteOf(directory)));
  // Two single syncers are two sites even under one name. One is left while a site changes to cluster mode.
  const singles = daemons.filter(({ state }) => state?.mode === 'single');
  if (sites.size > 1 || singles.length > 1) return undefined;
  const answering = daemons.filter(({ state }) => state !== undefined);
  return (answering.find(({ state }) => state?.role === 'leader') ?? answering[0])?.directory;
}

async function fetchClusterState(
  directory: string,
  version: string,
): Promise<ClusterState | undefined> {
  try {
    const client = await connectControl(controlAddress(directory), { version }, replicaTimeoutMs);
    return await client.call('getCluster', {}, replicaTimeoutMs).finally(() => client.close());
  } catch {
    // It is starting, stopping or frozen.
    return undefined;
  }
}
