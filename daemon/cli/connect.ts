// Connects a command to its daemon, over the socket or over the page, and from there to a managed site.

import { thisAccount } from '../../proto/control/caller.ts';
import { connectControl, connectOver, type ControlClient } from '../../proto/control/client.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { Environment } from '../../proto/service/paths.ts';
import { withoutQuotes } from '../../proto/text/typed-text.ts';
import { dismissalOf, locateDaemon, type DaemonOptions } from './locate.ts';
import { noteSocket } from '../config/service-user.ts';

/** `url` is that of the page, or empty for a daemon on this machine. A token limits what the command may do, even on this machine. */
export async function connect(
  url: string,
  options: DaemonOptions,
  environment: Environment,
  version: string,
): Promise<ControlClient> {
  const { target } = options;
  if (target === undefined) return connectDirectly(url, options, environment, version);
  const withoutDaemon = (error: unknown): never => {
    // Without a daemon, some commands would go on with the files of this machine.
    const isDown = error instanceof SyncerError && error.code === 'control.not-running';
    throw isDown ? new SyncerError('manage.no-daemon', { site: target.site }, error) : error;
  };
  const manager = await connectDirectly(url, options, environment, version).catch(withoutDaemon);
  manager.close();
  return manager.at(target).reconnect().catch(withoutDaemon);
}

async function connectDirectly(
  url: string,
  options: DaemonOptions,
  environment: Environment,
  version: string,
): Promise<ControlClient> {
  // An env file may have left its quotes.
  const token = withoutQuotes(environment.SYNCER_TOKEN ?? '');
  const caller = token === '' ? thisAccount(environment) : { token };
  if (url === '') {
    try {
      const address = await locateDaemon(options, environment, version);
      noteSocket(address.path);
      return await connectControl(address, { version, caller });
    } catch (error) {
      if (!(error instanceof SyncerError) || error.code !== 'control.not-running') throw error;
      // The code stays, because some commands go on without a daemon.
      const cause = await dismissalOf(options, environment);
      throw cause === undefined ? error : new SyncerError(error.code, error.parameters, cause);
    }
  }
  if (token === '') throw new SyncerError('access.no-token', { address: url });
  // Loaded here, so that the other commands start without it.
  const { httpTransport } = await import('./http-transport.ts');
  return connectOver(async () => httpTransport(url), { version, caller });
}
