// The built shell in a real Electron, from a profile of its own, with everything that it writes
// below one folder.

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { _electron, type ElectronApplication, type Page } from 'playwright';
import { inject } from 'vitest';
import { stateRoot } from '../../proto/control/state-root.ts';
import type { Answer, GroupName, HostBridge } from '../../proto/ipc/bridge.ts';
import type { VersionResponse } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import { poll } from '../support/poll.ts';
import { zoneAtNoon } from '../support/time-zone.ts';
import type { Screen } from './screen.ts';

/** Longest that anything of the shell may take on a busy machine. */
export const timeoutMs = 90_000;

export interface ShellOptions {
  /** The daemon's configuration (YAML); absent: that of a first start. */
  readonly config?: string;
  /** Text of the shell's own settings; absent: a first start. */
  readonly settings?: string;
  /** Text of the administrator's policy; the packaged shell ignores it. */
  readonly policy?: string;
  /** The built shell, if it is not that of the test run. */
  readonly main?: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** A folder of an earlier shell. */
  readonly folder?: string;
  readonly flags?: readonly string[];
}

/** A shell as a person drives it. */
export interface DrivenShell {
  /** Holds the profile, the state, everything. */
  readonly folder: string;
  /** Data directory of the daemon that the shell starts. */
  readonly dataDirectory: string;
  readonly pid: number;
  /** What it printed. */
  readonly output: readonly string[];
  window(): Promise<Page>;
  /** Calls a method of the contract as the page does. */
  call(group: GroupName, name: string, request?: unknown): Promise<Answer>;
  /** What the shell says of its daemon's process. */
  process(): Promise<DaemonProcess>;
  /** The process id of the daemon that answers now. */
  daemonPid(): Promise<number>;
  /** Resolves when the shell's process has ended. */
  ended(): Promise<void>;
  /** Ends it as the end of a session does, and with `keep` leaves its folder. */
  close(options?: { readonly keep?: boolean }): Promise<void>;
}

/** One that lets the test into its main process, too. */
export interface Shell extends DrivenShell {
  readonly app: ElectronApplication;
}

/** Starts the shell on a screen. */
export async function startShell(screen: Screen, options: ShellOptions = {}): Promise<Shell> {
  const runtime = inject('runtime');
  if ('missing' in runtime) throw new Error(runtime.missing);
  const folder = await furnish(options);
  const app = await _electron.launch({
    executablePath: runtime.executable,
    // The folder, not its script: Electron takes name and version from the package.json in it.
    args: [options.main ?? path.join(inject('built'), 'main'), ...flagsOf(folder, options)],
    env: environmentOf(screen, folder, options),
    // The page's theme is what the shell says, not what a test tool emulates.
    colorScheme: null,
    timeout: timeoutMs,
  });
  // The window of the first start is closed when the main one opens.
  const firstWindow = () => poll(() => app.windows().find((page) => !page.isClosed()), timeoutMs);
  const shell = drive(app.process(), folder, firstWindow);
  return {
    ...shell,
    app,
    async close(how) {
      // A signal would kill it on Windows.
      if (process.platform === 'win32') await app.close();
      await shell.close(how);
    },
  };
}

/** Returns the folder of a shell, with what it finds there. */
export async function furnish({ folder, config, settings, policy }: ShellOptions): Promise<string> {
  const place = folder ?? (await mkdtemp(path.join(tmpdir(), 'syncer-shell-')));
  const write = async (name: string, text: string | undefined): Promise<void> => {
    if (text !== undefined) await writeFile(path.join(place, name), text, { mode: 0o600 });
  };
  await write('syncer.yaml', config);
  await write('settings.yaml', settings);
  await write('policy.yaml', policy);
  return place;
}

export function flagsOf(folder: string, { flags = [] }: ShellOptions): string[] {
  return [
    `--user-data-dir=${folder}`,
    `--profile-dir=${folder}`,
    `--policy-file=${path.join(folder, 'policy.yaml')}`,
    '--lang=en-US',
    ...flags,
  ];
}

export function environmentOf(
  screen: Screen,
  folder: string,
  { environment }: ShellOptions,
): Record<string, string> {
  return {
    ...withoutUndefined(process.env),
    ...screen.environment,
    SYNCER_NODE_BINARY: process.execPath,
    HOME: folder,
    XDG_STATE_HOME: path.join(folder, 'state'),
    LOCALAPPDATA: path.join(folder, 'state'),
    XDG_CACHE_HOME: path.join(folder, 'cache'),
    XDG_CONFIG_HOME: path.join(folder, 'config'),
    LANG: 'en_US.UTF-8',
    TZ: zoneAtNoon(),
    ...environment,
  };
}

/** Returns the means to drive a shell that runs; `firstWindow` waits until it has opened one. */
export function drive(
  child: ChildProcess,
  folder: string,
  firstWindow: () => Promise<Page>,
): DrivenShell {
  const state = path.join(folder, 'state');
  const output: string[] = [];
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding('utf8').on('data', (text: string) => output.push(text));
  }
  const isOver = (): boolean => child.exitCode !== null || child.signalCode !== null;
  const exited = isOver() ? Promise.resolve() : once(child, 'exit').then(() => undefined);
  const window = async (): Promise<Page> => {
    const page = await firstWindow();
    page.setDefaultTimeout(timeoutMs);
    await page.waitForLoadState('load');
    return page;
  };
  const call: Shell['call'] = async (group, name, request = {}) =>
    (await window()).evaluate((asked) => syncerHost.call(asked.group, asked.name, asked.request), {
      group,
      name,
      request,
    });
  const daemonProcess = async (): Promise<DaemonProcess> =>
    (await window()).evaluate(
      () =>
        new Promise<DaemonProcess>((resolve, reject) => {
          const close = syncerHost.open('desktop', 'watchProcess', {}, (event) => {
            if (event.kind === 'end') reject(new Error('the stream ended'));
            else resolve(event.item as DaemonProcess);
            setTimeout(() => close());
          });
        }),
    );
  return {
    folder,
    dataDirectory: path.join(
      stateRoot(process.platform, folder, { LOCALAPPDATA: state, XDG_STATE_HOME: state }),
      'desktop',
    ),
    pid: child.pid ?? 0,
    output,
    window,
    call,
    process: daemonProcess,
    daemonPid: () =>
      poll(async () => {
        const answer = await call('daemon', 'version');
        if ('value' in answer) return (answer.value as VersionResponse).pid;
        const known = JSON.stringify(await daemonProcess());
        throw new Error(`${answer.failure.message} ${known}`);
      }, timeoutMs),
    ended: () => exited,
    async close({ keep = false } = {}) {
      if (!isOver()) {
        child.kill('SIGTERM');
        const patience = setTimeout(() => child.kill('SIGKILL'), 60_000);
        await exited;
        clearTimeout(patience);
      }
      if (!keep) await rm(folder, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}

/** Left by the preload script on the page's `window`. */
declare const syncerHost: HostBridge;

/** Does what leaves the window of the first start, and returns the window that replaces it. */
export async function nextWindow(
  shell: Pick<DrivenShell, 'window'>,
  leave: () => Promise<void>,
): Promise<Page> {
  const first = await shell.window();
  const closed = first.waitForEvent('close');
  await leave().catch((error: unknown) => {
    // The window may be gone before it has confirmed the click.
    if (!first.isClosed()) throw error;
  });
  await closed;
  return shell.window();
}

/** Waits until what the shell says of its daemon's process is so. */
export function waitForProcess(
  shell: DrivenShell,
  isSo: (process: DaemonProcess) => boolean,
): Promise<DaemonProcess> {
  return poll(async () => {
    const known = await shell.process();
    if (isSo(known)) return known;
    throw new Error(`the daemon's process: ${JSON.stringify(known)}`);
  }, timeoutMs);
}

/** Whether a process of this id exists. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

/** Waits until a process is gone. */
export async function waitUntilGone(pid: number): Promise<void> {
  await poll(() => (isAlive(pid) ? undefined : true), timeoutMs);
}

function withoutUndefined(environment: NodeJS.ProcessEnv): Record<string, string> {
  const set = Object.entries(environment).filter((entry) => entry[1] !== undefined);
  return Object.fromEntries(set) as Record<string, string>;
}
