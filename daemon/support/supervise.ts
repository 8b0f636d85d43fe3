// Keeps a child process running: the daemon of the Windows service, the second daemon of a move, and the gateway.

import type { ChildProcess } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { exitCodes } from '../../proto/errors.ts';

export interface Supervision {
  /** Starts the process, with its standard error as a pipe. */
  spawn(): ChildProcess;
  /** Asks the process to end. */
  stop(child: ChildProcess): void;
  /** Called after each run. Returns the wait before the next one, or `undefined` if there is to be none. */
  ended(
    code: number,
    stderr: string,
    signal?: NodeJS.Signals,
  ): number | undefined | Promise<number | undefined>;
  readonly interrupt: AbortSignal;
}

const keptCharacters = 64 * 1024;

/** Restarts the process until `ended` or `interrupt` says otherwise, and returns its last exit code. */
export async function supervise(supervision: Supervision): Promise<number> {
  const { interrupt } = supervision;
  for (;;) {
    const { code, stderr, signal } = await runOnce(supervision);
    const delayMs = await supervision.ended(code, stderr, signal);
    if (delayMs === undefined) return code;
    await setTimeout(delayMs, undefined, { signal: interrupt }).catch(() => undefined);
    if (interrupt.aborted) return code;
  }
}

function runOnce(
  supervision: Supervision,
): Promise<{ code: number; stderr: string; signal: NodeJS.Signals | undefined }> {
  const { interrupt } = supervision;
  return new Promise((resolve) => {
    const child = supervision.spawn();
    const stop = (): void => supervision.stop(child);
    interrupt.addEventListener('abort', stop);
    let stderr = '';
    const keep = (text: string): void => void (stderr = (stderr + text).slice(-keptCharacters));
    child.stderr?.setEncoding('utf8').on('data', keep);
    child.once('error', ({ message }) => keep(message));
    child.once('close', (code, signal) => {
      interrupt.removeEventListener('abort', stop);
      resolve({ code: code ?? exitCodes.failure, stderr, signal: signal ?? undefined });
    });
  });
}
