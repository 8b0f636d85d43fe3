// Waits for the daemon to come back after a restart.

import { setTimeout } from 'node:timers/promises';
import type { ControlClient } from '../../proto/control/client.ts';
import type { Session } from './session.ts';

const timeoutMs = 60_000;
const retryIntervalMs = 200;

/** Returns a connection to the restarted daemon, or `undefined` if it does not come back in time. */
export async function afterRestart(
  session: Session,
  before: ControlClient,
): Promise<ControlClient | undefined> {
  const { io } = session;
  const untilMs = io.clock.monotonicMs() + timeoutMs;
  while (io.clock.monotonicMs() < untilMs && !io.interrupt.aborted) {
    await setTimeout(retryIntervalMs, undefined, { signal: io.interrupt }).catch(() => undefined);
    try {
      const client = await before.reconnect();
      if (client.daemon.startedMs !== before.daemon.startedMs) return client;
      client.close();
    } catch {
      // Not yet.
    }
  }
  return undefined;
}
