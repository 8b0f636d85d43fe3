// Checks that the packaged application opens its window, and starts a daemon that joins a closed pool. Uses Chromium's protocol,
// because the fuses disable Node's debugger.

import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { chromium } from 'playwright';
import { errorMessage } from '../../../proto/error-message.ts';
import type { Answer, HostBridge } from '../../../proto/ipc/bridge.ts';
import { withoutSettings, type Environment } from '../environment.ts';
import { startClosedPool } from './closed-pool.ts';
import { timeoutMs, until } from './waiting.ts';

/** Left by the preload script on the page's `window`. */
declare const syncerHost: HostBridge;

/** Returns why no window can be shown on this machine, or `undefined` where one can. */
export function whyNoWindow(environment: Environment): string | undefined {
  const folders = (environment.PATH ?? '').split(path.delimiter);
  const missing = commandFor('', environment)
    .filter((word) => ['dbus-run-session', 'xvfb-run'].includes(word))
    .find((word) => !folders.some((folder) => existsSync(path.join(folder, word))));
  return missing === undefined ? undefined : `there is no screen, and no ${missing}`;
}

/** Starts it with a profile of its own, looks, and ends it. Throws what is wrong. */
export async function checkWindow(
  executable: string,
  version: string,
  environment: Environment,
): Promise<void> {
  await using pool = await startClosedPool();
  const profile = await mkdtemp(path.join(tmpdir(), 'syncer-packaged-'));
  // At a first run no daemon is started before the wizard has been answered.
  const settings = 'version: 1\nwizardDone: true\nkeepDaemonOnQuit: false\n';
  await writeFile(path.join(profile, 'settings.yaml'), settings);
  const [command, ...args] = commandFor(executable, environment);
  const child = spawn(
    command ?? executable,
    [...args, `--profile-dir=${profile}`, '--remote-debugging-port=0', ...systemFlags()],
    {
      // A group of its own, so that a screen that was started for it can be ended with it.
      detached: process.platform !== 'win32',
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {
        ...withoutSettings(environment),
        ...pool.variables,
        HOME: profile,
        LOCALAPPDATA: profile,
        XDG_STATE_HOME: path.join(profile, 'state'),
        XDG_CONFIG_HOME: path.join(profile, 'config'),
        LANG: 'en_US.UTF-8',
      },
    },
  );
  const output: string[] = [];
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => output.push(text));
  }
  // Not `exit`: the child may only be the wrapper that starts a screen, which ends before the application does.
  const closed = new Promise((resolve) => child.once('close', resolve));
  child.once('error', (error) => output.push(error.message));
  try {
    await lookAt(child, profile, version);
    await pool.waitUntilInSync();
  } catch (error) {
    const last = output.join('').split('\n').slice(-20).join('\n');
    throw new Error(`${errorMessage(error)}\n${last}`, {
      cause: error,
    });
  } finally {
    killTree(child, 'SIGTERM');
    const patience = setTimeout(() => killTree(child, 'SIGKILL'), timeoutMs);
    await closed;
    clearTimeout(patience);
    await rm(profile, { recursive: true, force: true, maxRetries: 10, retryDelay: 500 });
  }
}

async function lookAt(child: ChildProcess, profile: string, version: string): Promise<void> {
  const port = await until('it opens no window', async () => {
    if (child.exitCode !== null) throw new Error(`it ended with ${child.exitCode}`);
    // Chromium creates the file before it writes to it.
    const text = await readFile(path.join(profile, 'DevToolsActivePort'), 'utf8').catch(() => '');
    return /^(\d+)\r?\n/.exec(text)?.[1];
  });
  const browser = await chromium.connectOverCDP(`http://127.0.0.1:${port}`, {
    timeout: timeoutMs,
  });
  try {
    const page = await until('it opens no window', async () =>
      browser
        .contexts()
        .flatMap((context) => context.pages())
        .find((one) => one.url().startsWith('app://syncer/')),
    );
    await page.locator('h1, h2').filter({ visible: true }).first().waitFor({ timeout: timeoutMs });
    await until('the daemon does not answer', async () => {
      const answer: Answer = await page.evaluate(async () =>
        syncerHost.call('daemon', 'version', {}),
      );
      if (!('value' in answer)) return undefined;
      const told = JSON.stringify(answer.value);
      if (!told.includes(`"${version}"`)) throw new Error(`the daemon is not ${version}: ${told}`);
      return true;
    });
  } finally {
    await browser.close();
  }
}

/** Returns the command, with a virtual screen if the system has none. */
function commandFor(executable: string, environment: Environment): readonly string[] {
  if (process.platform !== 'linux' || (environment.DISPLAY ?? '') !== '') return [executable];
  const screen = ['xvfb-run', '-a', '-s', '-screen 0 1280x800x24'];
  return ['dbus-run-session', '--', ...screen, executable];
}

function systemFlags(): readonly string[] {
  // macOS finds no keychain below another HOME, and would ask for one in a dialog.
  if (process.platform === 'darwin') return ['--use-mock-keychain'];
  if (process.platform !== 'linux') return [];
  // Chromium has no sandbox for root. Where user namespaces are restricted, as on Ubuntu 24.04, only an installed package has one.
  const hasSandbox = process.getuid?.() !== 0 && spawnSync('unshare', ['-Ur', 'true']).status === 0;
  return hasSandbox ? [] : ['--no-sandbox'];
}

/** Ends the application with everything that it started, and the screen that was started for it. */
function killTree({ pid }: ChildProcess, signal: NodeJS.Signals): void {
  if (pid === undefined) return;
  if (process.platform === 'win32') {
    spawnSync('taskkill', ['/pid', String(pid), '/t', '/f']);
    return;
  }
  try {
    process.kill(-pid, signal);
  } catch {
    // It has ended by itself.
  }
}
