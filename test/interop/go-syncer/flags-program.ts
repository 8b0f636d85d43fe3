// Runs one command line with either program, in a directory that both share.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { cleanEnvironment } from '../../support/clean-environment.ts';
import type { GoVersion } from '../../support/go-syncer.ts';
import { pathFrom } from '../../support/missing.ts';
import { runSyncer } from '../../support/run-syncer.ts';
import { syncerProgram } from '../../support/syncer-program.ts';

export type Program = ReturnType<typeof run>;

export function run(which: GoVersion | 'ours', args: readonly string[], directory: string) {
  const dataDir = join(directory, 'ours');
  const go = pathFrom(which === '1.3' ? 'GO_SYNCER_13_BIN' : 'GO_SYNCER_BIN') ?? '';
  const [file, words] =
    which === 'ours' ? [process.execPath, [syncerProgram, ...args]] : [go, args];
  const env = { ...cleanEnvironment(), SYNCER_DATA_DIR: dataDir };
  const child = spawn(file, words, { cwd: directory, env });
  const closed = once(child, 'close').then(([code]) => code as number | null);
  const program = {
    output: '',
    closed,
    /** Runs a command for our daemon, and returns what it prints. */
    async ask(...command: string[]) {
      const { out, error } = await runSyncer(dataDir, command);
      return out + error;
    },
    async stop(signal: NodeJS.Signals = 'SIGTERM') {
      child.kill(signal);
      const patience = setTimeout(() => child.kill('SIGKILL'), 10_000);
      await closed;
      clearTimeout(patience);
    },
    [Symbol.asyncDispose]: () => program.stop(),
  };
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => (program.output += chunk.toString()));
  }
  return program;
}
