// Runs test files in a process of Vitest.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import path from 'node:path';

export const root = path.join(import.meta.dirname, '..', '..');

interface RunOptions {
  /** Variables that the caller has set win. */
  readonly size?: Readonly<Record<string, string>>;
  /** The file to which results.ts appends. */
  readonly log?: string;
  readonly limitMs?: number;
}

export async function runFiles(
  files: readonly string[],
  { size, log, limitMs }: RunOptions,
): Promise<'passed' | 'failed' | 'out of time'> {
  // A command line of Windows is too short for the list.
  const list = path.join(root, 'dist', `test-files-${process.pid}.txt`);
  mkdirSync(path.dirname(list), { recursive: true });
  writeFileSync(list, files.join('\n'));
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--config', 'build/vitest.config.ts'];
  const env = { ...size, ...process.env, TEST_FILES: list, TEST_RESULTS: log };
  // Vitest leaves its workers and their daemons running if only it gets a signal. In a group, all get it, as with Ctrl-C.
  const detached = process.platform !== 'win32';
  const child = spawn(process.execPath, vitest, { cwd: root, env, stdio: 'inherit', detached });
  const signal = (name: NodeJS.Signals): void => {
    try {
      if (child.pid !== undefined) process.kill(detached ? -child.pid : child.pid, name);
    } catch {
      // Nothing of it is left.
    }
  };
  const onSignal = (name: NodeJS.Signals): void => {
    signal(name);
    process.exit(128 + constants.signals[name]);
  };
  const endings = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
  for (const name of endings) process.on(name, onSignal);
  const limit = limitMs === undefined ? undefined : AbortSignal.timeout(limitMs);
  limit?.addEventListener('abort', () => signal('SIGINT'));
  const [status] = (await once(child, 'exit')) as [number | null];
  signal('SIGKILL');
  for (const name of endings) process.off(name, onSignal);
  rmSync(list, { force: true });
  if (limit?.aborted === true) return 'out of time';
  return status === 0 ? 'passed' : 'failed';
}
