// Runs other programs in the same way on every system.

import { execFile, type ExecFileOptions } from 'node:child_process';
import { promisify } from 'node:util';

export const npm = process.platform === 'win32' ? 'npm.cmd' : 'npm';

/** Runs a program and returns its output. Rejects with its error output if it fails. */
export async function runProgram(
  file: string,
  args: readonly string[],
  options: ExecFileOptions = {},
): Promise<string> {
  const settings = { maxBuffer: 64 * 1024 * 1024, ...options, encoding: 'utf8' } as const;
  // Only cmd.exe can run a batch file, and Node does not quote for it.
  const { stdout } = file.endsWith('.cmd')
    ? await promisify(execFile)(batchLine(file, args), { ...settings, shell: true })
    : await promisify(execFile)(file, args, settings);
  return stdout;
}

/** Returns a command line for cmd.exe. */
export function batchLine(file: string, args: readonly string[]): string {
  return [file, ...args]
    .map((word) => (/^[\w@./:\\-]+$/.test(word) ? word : `"${word}"`))
    .join(' ');
}
