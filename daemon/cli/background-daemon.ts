// Starts a daemon that outlives the command, on a machine without a system service.

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl, type ControlClient } from '../../proto/control/client.ts';
import { daemonNodeFlags } from '../../proto/system/node-flags.ts';
import { dataPath } from '../store/data-dir/table.ts';
import type { Session } from './session.ts';
import { backgroundVariable } from '../upgrade/installation.ts';

const startTimeoutMs = 60_000;

export interface BackgroundDaemon {
  readonly child: ChildProcess;
  readonly ended: Promise<unknown>;
  /** Missing if the daemon has ended, or has not answered in time. */
  readonly client?: ControlClient;
  /** Why there is no client. */
  readonly detail: string;
}

/** The data directory must exist. */
export async function startInBackground(
  session: Session,
  dataDir: string,
  flags: readonly string[] = [],
  env = session.io.environment,
): Promise<BackgroundDaemon> {
  const errorFile = dataPath(dataDir, 'start-errors.log');
  const errors = openSync(errorFile, 'w', 0o600);
  const entry = process.argv[1] ?? '';
  const child = spawn(
    process.execPath,
    [...daemonNodeFlags(), entry, 'daemon', '--data-dir', dataDir, ...flags],
    {
      env: { ...env, [backgroundVariable]: '1' },
      stdio: ['ignore', 'ignore', errors],
      detached: true,
      windowsHide: true,
    },
  );
  closeSync(errors);
  child.unref();
  let hasEnded = false;
  const ended = once(child, 'close')
    .finally(() => (hasEnded = true))
    .catch(() => undefined);
  const { clock, interrupt } = session.io;
  const untilMs = clock.monotonicMs() + startTimeoutMs;
  const isWaiting = (): boolean => !hasEnded && !interrupt.aborted && clock.monotonicMs() < untilMs;
  while (isWaiting()) {
    await setTimeout(100);
    const client = await connectControl(controlAddress(dataDir), session).catch(() => undefined);
    if (client !== undefined) return { child, ended, client, detail: '' };
  }
  const detail = readFileSync(errorFile, 'utf8').trim().split('\n').slice(-2).join(' ');
  return { child, ended, detail: detail || 'ETIMEDOUT' };
}
