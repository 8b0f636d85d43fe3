// Imports a text with the real program, and runs the commands that it prints.

import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { cleanEnvironment } from '../../support/clean-environment.ts';
import { startDaemon } from '../../support/daemon.ts';
import { freePort } from '../../support/free-port.ts';
import { syncerProgram } from '../../support/syncer-program.ts';

/** Resolves when the daemons have joined each other. They stop when the test ends. */
export async function runImported(
  content: string,
  variables: Readonly<Record<string, string>> = {},
): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'import-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const env = { ...cleanEnvironment(), ...variables };
  const syncer = async (words: readonly string[]): Promise<string> =>
    (await promisify(execFile)(process.execPath, [syncerProgram, ...words], { env })).stdout;

  await writeFile(join(folder, 'input'), content);
  const report = await syncer(['import', join(folder, 'input'), '--out', folder, '--json']);
  let code = '';
  for (const command of (JSON.parse(report) as { commands: readonly string[] }).commands) {
    const words = command.replace('CODE', code).split(' ').slice(1);
    if (words[0] === 'invite') code = /syncer join (\S+)/.exec(await syncer(words))?.[1] ?? '';
    else if (words[0] === 'daemon') {
      // The ports in the files may be taken on a machine that runs other tests.
      const binds = [
        '--bind-addr',
        `127.0.0.1:${await freePort()}`,
        '--rpc-addr',
        `127.0.0.1:${await freePort()}`,
      ];
      const daemon = await startDaemon({
        cluster: command,
        registries: [],
        dataDir: words.at(-1) ?? '',
        env: variables,
        wrap: () => [process.execPath, syncerProgram, ...words, ...binds, '--log-format', 'json'],
      });
      onTestFinished(async () => {
        await daemon.stop();
      });
    } else if (words[0] !== 'status') await syncer(words);
  }
}
