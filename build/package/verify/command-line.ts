// Checks that the packaged command line and daemon run.

import path from 'node:path';
import { withoutSettings } from '../environment.ts';
import { runProgram } from '../programs.ts';
import type { PackageTarget } from '../target.ts';

/** The demo takes about 12 s on an idle machine. */
const timeoutMs = 180_000;

export type Variables = Readonly<Record<string, string>>;

/** Runs `syncer` with these arguments, and returns its output. */
export type Syncer = (args: readonly string[], variables?: Variables) => Promise<string>;

/** Returns a `Syncer` that runs `file`, with `before` in front of the arguments. */
export function syncerAt(file: string, ...before: string[]): Syncer {
  return (args, variables) =>
    runProgram(file, [...before, ...args], {
      timeout: timeoutMs,
      killSignal: 'SIGKILL',
      env: { ...withoutSettings(process.env), ...variables },
    });
}

/** Returns the command in the resources of a package. */
export function packagedSyncer(resources: string, { platform }: PackageTarget): Syncer {
  return syncerAt(path.join(resources, 'bin', platform === 'win32' ? 'syncer.cmd' : 'syncer'));
}

/** `syncer --version`, and the daemon's help. Throws what is wrong. */
export async function checkVersion(syncer: Syncer, version: string): Promise<void> {
  const said = (await syncer(['--version'])).trim();
  if (said !== version) throw new Error(`its version is '${said}', not ${version}`);
  const help = await syncer(['daemon', '--help']);
  if (!help.includes('--sc-addr')) throw new Error('the help of the daemon names no --sc-addr');
}

/** `syncer demo --once`: two daemons with SQLite and gossip, two registries, 20 changes. */
export async function checkSync(syncer: Syncer): Promise<void> {
  const { crossed, steps } = JSON.parse(await syncer(['demo', '--once', '--json'])) as {
    readonly crossed: number;
    readonly steps: readonly unknown[];
  };
  if (steps.length === 0 || crossed !== steps.length) {
    throw new Error(`${crossed} of ${steps.length} changes crossed`);
  }
}
