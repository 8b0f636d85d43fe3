// Runs `syncer` commands for the daemon of a data directory.

import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import { systemClock } from '../../daemon/support/clock.ts';
import { cleanEnvironment } from './clean-environment.ts';
import type * as CommandLine from './command-line.ts';
import { syncerProgram, testProgram } from './syncer-program.ts';

export interface SyncerRun {
  readonly code: number;
  readonly out: string;
  readonly error: string;
}

/** Runs a command in a process, as people do. Never rejects. */
export function runSyncer(
  dataDir: string,
  words: readonly string[],
  variables: Readonly<Record<string, string>> = {},
  program = syncerProgram,
): Promise<SyncerRun> {
  const argv = [program, ...words, '--lang', 'en', '--data-dir', dataDir];
  return new Promise((resolve) => {
    execFile(
      process.execPath,
      argv,
      { env: { ...cleanEnvironment(), ...variables } },
      (failure, out, error) => {
        const code = typeof failure?.code === 'number' ? failure.code : failure === null ? 0 : -1;
        resolve({ code, out, error });
      },
    );
  });
}

/** Runs a command within this process, for tests that ask often: a process takes half a second of CPU time. */
export async function askSyncer(
  dataDir: string,
  words: readonly string[],
  variables: Readonly<Record<string, string>> = {},
): Promise<SyncerRun> {
  // The bundle, because loading the sources takes seconds in every worker.
  const { runCli } = createRequire(import.meta.url)(
    testProgram('command-line.ts'),
  ) as typeof CommandLine;
  const said = { out: '', error: '' };
  const code = await runCli([...words, '--lang', 'en', '--data-dir', dataDir], {
    out: (text) => (said.out += text),
    error: (text) => (said.error += text),
    environment: { ...cleanEnvironment(), ...variables },
    isTerminal: false,
    columns: 80,
    rows: 24,
    clock: systemClock,
    interrupt: new AbortController().signal,
  });
  return { code, ...said };
}
