// Keeps the daemon running for the Windows Task Scheduler, which cannot tell a crash from a requested stop. The rules
// are those of the systemd unit (build/package/linux/syncer.service).

import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { exitCodes } from '../../proto/errors.ts';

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
const keptCharacters = 64 * 1024;

/** Restarts the daemon until it exits with a final code or `interrupt` aborts, and returns its last exit code. */
export async function superviseDaemon(settings: RunnerSettings): Promise<number> {
  const { logFile, restartDelayMs, interrupt } = settings;
  for (;;) {
    const { code, stderr } = await runOnce(settings);
    if (code !== exitCodes.ok) {
      const report = `${new Date().toISOString()} the daemon exited with code ${code}\n${stderr}`;
      // A full disk must not prevent the restart.
      await writeFile(logFile, report).catch(() => undefined);
    }
    if (finalCodes.has(code)) return code;
    await setTimeout(restartDelayMs, undefined, { signal: interrupt }).catch(() => undefined);
    if (interrupt.aborted) return code;
  }
}

function runOnce({ args, interrupt }: RunnerSettings): Promise<{ code: number; stderr: string }> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'pipe'] });
    // On Windows the daemon receives the console's Ctrl-C itself, and `kill` would not let it leave the pool.
    const stop = (): void => {
      if (process.platform !== 'win32') child.kill();
    };
    interrupt.addEventListener('abort', stop);
    let stderr = '';
    const keep = (text: string): void => void (stderr = (stderr + text).slice(-keptCharacters));
    child.stderr.setEncoding('utf8').on('data', keep);
    child.once('error', ({ message }) => keep(message));
    child.once('close', (code) => {
      interrupt.removeEventListener('abort', stop);
      resolve({ code: code ?? exitCodes.failure, stderr });
    });
  });
}
