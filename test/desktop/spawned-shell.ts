// A shell that lets nobody into its main process, as the packaged one: started like any program, and
// its page reached over Chromium's own protocol.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chown, readdir, readFile, rm } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import path from 'node:path';
import { chromium, type Browser, type Page } from 'playwright';
import { commandOn, type Host } from '../support/netns.ts';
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
  /** The network namespace in which it runs. */
  readonly host?: Host;
}

export async function spawnShell(screen: Screen, options: SpawnOptions): Promise<DrivenShell> {
  const [program, ...words] = commandOn(options.host, options.command);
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
    const near = options.host === undefined ? port : await forwardPort(options.host, port);
    return chromium.connectOverCDP(`http://127.0.0.1:${near}`, { timeout: timeoutMs });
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

/** Chromium only listens on the loopback of its own namespace. Returns a port here that leads there. */
export async function forwardPort(host: Host, port: string): Promise<number> {
  const script = `process.stdin.pipe(net.connect(${port}, '127.0.0.1')).on('close', () => process.exit()).pipe(process.stdout)`;
  const [file, ...words] = commandOn(host, [process.execPath, '-e', script]);
  const server = createServer({ pauseOnConnect: true, noDelay: true }, (socket) => {
    spawn(file, words, { stdio: [socket, socket, 'ignore'] }).once('exit', () => socket.destroy());
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return (server.address() as AddressInfo).port;
}
