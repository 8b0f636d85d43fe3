// A shell that lets nobody into its main process, as the packaged one: started like any program, and
// its page reached over Chromium's own protocol.

import { spawn } from 'node:child_process';
import { chown, readdir, readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import { chromium, type Browser, type Page } from 'playwright';
import { poll } from '../support/poll.ts';
import type { Screen } from './screen.ts';
import {
  drive,
  environmentOf,
  flagsOf,
  furnish,
  timeoutMs,
  type DrivenShell,
  type ShellOptions,
} from './shell.ts';

export interface SpawnOptions extends ShellOptions {
  /** The program, and words before the flags. */
  readonly command: readonly [string, ...string[]];
  /** Whom it runs as, by number; absent: as this process, without the sandbox for root. */
  readonly user?: number;
}

export async function spawnShell(screen: Screen, options: SpawnOptions): Promise<DrivenShell> {
  const [program, ...words] = options.command;
  const folder = await furnish(options);
  // Written by Chromium once the port is open; one of an earlier start would mislead.
  const portFile = path.join(folder, 'DevToolsActivePort');
  await rm(portFile, { force: true });
  if (options.user !== undefined) {
    const names = ['', ...(await readdir(folder))];
    for (const name of names) await chown(path.join(folder, name), options.user, options.user);
  }
  const isRoot = options.user === undefined && process.getuid?.() === 0;
  const child = spawn(
    program,
    [
      ...words,
      ...flagsOf(folder, options),
      '--remote-debugging-port=0',
      ...(isRoot ? ['--no-sandbox'] : []),
    ],
    {
      env: environmentOf(screen, folder, options),
      stdio: ['ignore', 'pipe', 'pipe'],
      ...(options.user === undefined ? {} : { uid: options.user, gid: options.user }),
    },
  );
  let browser: Promise<Browser> | undefined;
  const connect = async (): Promise<Browser> => {
    const port = await poll(
      // The file is empty at first.
      async () => /^(\d+)\r?\n/.exec(await readFile(portFile, 'utf8'))?.[1],
      timeoutMs,
    );
    return chromium.connectOverCDP(`http://127.0.0.1:${port}`, { timeout: timeoutMs });
  };
  const firstWindow = async (): Promise<Page> => {
    browser ??= connect();
    const contexts = (await browser).contexts();
    return poll(
      () =>
        contexts
          .flatMap((context) => context.pages())
          .find((page) => page.url().startsWith('app://syncer/')),
      timeoutMs,
    );
  };
  const shell = drive(child, folder, firstWindow);
  return {
    ...shell,
    async close(how) {
      await (await browser)?.close();
      await shell.close(how);
    },
  };
}
