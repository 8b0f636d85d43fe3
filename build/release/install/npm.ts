import path from 'node:path';
import { npm, runProgram } from '../../package/programs.ts';
import { syncerAt } from '../../package/verify/command-line.ts';
import type { Finding } from '../../package/verify/findings.ts';
import { verifyCommand } from '../../package/verify/verify.ts';

/** Installs the npm package globally, with `work` as the prefix. */
export async function installTarball(
  file: string,
  version: string,
  work: string,
): Promise<readonly Finding[]> {
  await runProgram(npm, ['install', '--global', '--prefix', work, '--no-audit', file], {
    cwd: work,
  });
  const command = process.platform === 'win32' ? 'syncer.cmd' : 'bin/syncer';
  return verifyCommand(syncerAt(path.join(work, command)), version);
}
