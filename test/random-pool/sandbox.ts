// Runs a history in network, mount and process namespaces of its own. So many can run at once with the same addresses,
// nothing leaves the machine, and the kernel cleans up however the run ends.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { internetUnavailable } from '../support/internet.ts';
import { missingCommand } from '../support/missing.ts';
import { releasedProgram } from '../support/released-program.ts';
import { squidUnavailable } from '../support/squid.ts';
import type { History, Limits, Result } from './history.ts';

const root = path.join(import.meta.dirname, '..', '..');
/** Has a folder for each run, with its history, transcript and logs. */
export const outputFolder = path.join(root, 'dist', 'pool-test');

/** The shell stays as process 1, which has to reap orphans. */
const init = 'mount -t tmpfs run /run; mount -t tmpfs shm /dev/shm; ip link set lo up; "$@"; exit';

/** Returns why histories cannot run here, or `undefined`. */
export function sandboxUnavailable(): string | undefined {
  return (
    internetUnavailable() ??
    squidUnavailable() ??
    missingCommand('etcd', 'install the package etcd-server') ??
    missingCommand('faketime', 'install the package faketime')
  );
}

export async function runHistory(
  history: History,
  name: string,
  limits: Limits = {},
): Promise<Result> {
  // Building it may need the network.
  if (history.sites.some(({ isReleased }) => isReleased)) releasedProgram();
  const folder = path.join(outputFolder, name);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, 'history.json'), JSON.stringify(history));
  const namespaces = ['--net', '--mount', '--pid', '--mount-proc', '--kill-child'];
  const worker = [
    process.execPath,
    path.join(import.meta.dirname, 'worker.ts'),
    folder,
    JSON.stringify(limits),
  ];
  const inherited = Object.entries(process.env).filter(([key]) => !/_proxy$/i.test(key));
  const child = spawn('unshare', [...namespaces, 'sh', '-ec', init, 'sh', ...worker], {
    env: {
      NODE_COMPILE_CACHE: path.join(root, 'node_modules/.cache/compiled'),
      ...Object.fromEntries(inherited),
      TMPDIR: '/run',
    },
    // Cores are written there.
    cwd: folder,
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  const [errors, [code]] = await Promise.all([text(child.stderr), once(child, 'exit')]);
  if (code !== 0) throw new Error(`the run ${name} ended with ${code}:\n${errors}`);
  writeFileSync(path.join(folder, 'errors.txt'), errors);
  return JSON.parse(readFileSync(path.join(folder, 'result.json'), 'utf8')) as Result;
}
