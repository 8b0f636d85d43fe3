// Runs test files in a process of Vitest.

import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

export const root = path.join(import.meta.dirname, '..', '..');

interface RunOptions {
  /** Variables that the caller has set win. */
  readonly size?: Readonly<Record<string, string>>;
  /** The file to which results.ts appends. */
  readonly log?: string;
  readonly limitMs?: number;
}

export function runFiles(
  files: readonly string[],
  { size, log, limitMs }: RunOptions,
): 'passed' | 'failed' | 'out of time' {
  // A command line of Windows is too short for the list.
  const list = path.join(root, 'dist', `test-files-${process.pid}.txt`);
  mkdirSync(path.dirname(list), { recursive: true });
  writeFileSync(list, files.join('\n'));
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--config', 'build/vitest.config.ts'];
  const env = { ...size, ...process.env, TEST_FILES: list, TEST_RESULTS: log };
  const { status, error } = spawnSync(process.execPath, vitest, {
    cwd: root,
    env,
    stdio: 'inherit',
    timeout: limitMs,
    killSignal: 'SIGINT',
  });
  rmSync(list, { force: true });
  if (error !== undefined && 'code' in error && error.code === 'ETIMEDOUT') return 'out of time';
  return status === 0 ? 'passed' : 'failed';
}
