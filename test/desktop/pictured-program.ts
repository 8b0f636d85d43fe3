// The built program in Electron, on a screen of its own, for the README's pictures.

import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { _electron, type Page } from 'playwright';
import { findRuntime } from './runtime.ts';
import { startScreen } from './screen.ts';
import { startTrayWatcher, type TrayWatcher } from './tray-watcher.ts';

export const timeout = 120_000;

export interface PicturedProgram {
  readonly page: Page;
  readonly tray: TrayWatcher;
  /** Of its daemon. */
  readonly dataDir: string;
  /** Runs a command at the daemon with that data directory. */
  readonly syncer: (dataDir: string, ...args: readonly string[]) => Promise<string>;
  /** Lets a daemon join the pool of another, by default that of the program. */
  readonly admit: (dataDir: string, inviter?: string) => Promise<void>;
}

/** `config` is that of its daemon. `stack` ends it. */
export async function startPicturedProgram(
  built: string,
  config: string,
  stack: AsyncDisposableStack,
): Promise<PicturedProgram> {
  const runtime = findRuntime();
  if ('missing' in runtime) throw new Error(runtime.missing);
  const closing = <T extends { close(): unknown }>(part: T): T =>
    stack.adopt(part, async () => {
      await part.close();
    });
  const screen = closing(await startScreen());
  const tray = closing(await startTrayWatcher(screen.busAddress));
  const home = await mkdtemp(path.join(tmpdir(), 'syncer-picture-'));
  stack.defer(() => rm(home, { recursive: true, force: true }));
  await writeFile(path.join(home, 'settings.yaml'), 'wizardDone: true\ntheme: light\n');
  await writeFile(path.join(home, 'syncer.yaml'), config, { mode: 0o600 });
  const app = closing(
    await _electron.launch({
      executablePath: runtime.executable,
      args: [path.join(built, 'main'), `--profile-dir=${home}`, '--lang=en-US'],
      env: { ...screen.environment, HOME: home, SYNCER_NODE_BINARY: process.execPath },
      timeout,
    }),
  );
  const page = await app.firstWindow({ timeout });

  const syncer = async (dataDir: string, ...args: readonly string[]): Promise<string> => {
    const command = [path.join(built, 'daemon/index.js'), ...args, '--json', '--data-dir', dataDir];
    return (await promisify(execFile)(process.execPath, command)).stdout;
  };
  const own = path.join(home, '.local/state/syncer/desktop');
  const admit = async (dataDir: string, inviter = own): Promise<void> => {
    const { code } = JSON.parse(await syncer(inviter, 'invite')) as { code: string };
    await syncer(dataDir, 'join', code);
  };
  return { page, tray, dataDir: own, syncer, admit };
}
