// Keeps the daemon running for the Windows Task Scheduler, which cannot tell a crash from a requested stop. The rules
// are those of the systemd unit (build/package/linux/syncer.service).

import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { exitCodes } from '../../proto/errors.ts';
import { supervise } from '../support/supervise.ts';

export interface RunnerSettings {
  /** The arguments of Node that run the daemon. */
  readonly args: readonly string[];
  /** Receives the standard error of the last run that failed, because a task's output is lost. */
  readonly logFile: string;
  readonly restartDelayMs: number;
  readonly interrupt: AbortSignal;
}

/** A requested stop, and failures that another start would repeat. */
const finalCodes: ReadonlySet<number> = new Set([
  exitCodes.ok,
  exitCodes.usage,
  exitCodes.permission,
  exitCodes.config,
]);

/** Restarts the daemon until it exits with a final code or `interrupt` aborts, and returns its last exit code. */
export function superviseDaemon(settings: RunnerSettings): Promise<number> {
  const { args, logFile, restartDelayMs, interrupt } = settings;
  return supervise({
    interrupt,
    spawn: () => spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'pipe'] }),
    stop(child) {
      // On Windows the daemon receives the console's Ctrl-C itself, and `kill` would not let it leave the pool.
      if (process.platform !== 'win32') child.kill();
    },
    async ended(code, stderr) {
      if (code !== exitCodes.ok) {
        const report = `${new Date().toISOString()} the daemon exited with code ${code}\n${stderr}`;
        // A full disk must not prevent the restart.
        await writeFile(logFile, report).catch(() => undefined);
      }
      return finalCodes.has(code) ? undefined : restartDelayMs;
    },
  });
}
