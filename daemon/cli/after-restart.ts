// Waits for the daemon to come back after a restart.

import { waitForDaemon } from '../../proto/actions/wait.ts';
import type { ControlClient } from '../../proto/control/client.ts';
import type { Session } from './session.ts';

/** Returns a connection to the restarted daemon, or `undefined` if it does not come back in time. */
export function afterRestart(
  { io }: Session,
  before: ControlClient,
): Promise<ControlClient | undefined> {
  return waitForDaemon(io, async () => {
    const client = await before.reconnect();
    if (client.daemon.startedMs !== before.daemon.startedMs) return client;
    client.close();
    return undefined;
  });
}
