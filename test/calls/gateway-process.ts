// Finds the gateway of a daemon. One that has outlived its daemon ends by itself when the data directory is removed.

import { spawnSync } from 'node:child_process';
import type { TestDaemon } from '../support/daemon.ts';

export function gatewayPid({ pid }: TestDaemon): number | undefined {
  const words = ['-P', String(pid), '-f', 'syncer-gateway'];
  const { stdout, error } = spawnSync('pgrep', words, { encoding: 'utf8' });
  if (error !== undefined) throw error;
  return stdout === '' ? undefined : Number(stdout);
}

/** A container may never reap an orphan, so its id says nothing. */
export function isGatewayRunning(pid: number | undefined): boolean {
  const { stdout } = spawnSync('ps', ['-o', 'args=', '-p', String(pid)], { encoding: 'utf8' });
  return stdout.trim() === 'syncer-gateway';
}

/** As if the machine were lost. */
export async function killWithGateway(daemon: TestDaemon): Promise<void> {
  const pid = gatewayPid(daemon);
  await daemon.stop('SIGKILL');
  if (pid !== undefined) process.kill(pid, 'SIGKILL');
}
