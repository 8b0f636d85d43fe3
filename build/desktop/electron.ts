// Finds or downloads Electron, and tries whether it can open a window on this machine.

import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { Translate } from '../../proto/text/translate.ts';

export interface Obstacle {
  readonly kind: 'no-display' | 'not-downloaded' | 'no-download' | 'wrong-folder' | 'no-start';
  readonly detail?: string;
}

const { env, platform } = process;
const ownRelease = env.ELECTRON_OVERRIDE_DIST_PATH ?? '';
const downloaded = fileURLToPath(new URL('dist', import.meta.resolve('electron')));
const executables: Partial<Record<NodeJS.Platform, string>> = {
  darwin: 'Electron.app/Contents/MacOS/Electron',
  win32: 'electron.exe',
};

/** The package is not asked for this path, because it would start a download. */
export const electron = path.resolve(
  ownRelease === '' ? downloaded : ownRelease,
  executables[platform] ?? 'electron',
);

/** Returns what prevents a start with these flags. Without a display, nothing is downloaded. */
export async function prepareElectron(flags: readonly string[], t: Translate): Promise<Obstacle[]> {
  const isThere = existsSync(electron);
  if (!isThere && ownRelease !== '') return [{ kind: 'wrong-folder', detail: ownRelease }];
  if (platform === 'linux' && ![env.DISPLAY, env.WAYLAND_DISPLAY].some(Boolean)) {
    return isThere
      ? [{ kind: 'no-display' }]
      : [{ kind: 'no-display' }, { kind: 'not-downloaded' }];
  }
  const obstacle = (ownRelease === '' ? await download(t) : undefined) ?? tryStart(flags);
  return obstacle === undefined ? [] : [obstacle];
}

/** Needs no network if Electron is installed, or in the user's cache. */
async function download(t: Translate): Promise<Obstacle | undefined> {
  const script = path.join(import.meta.dirname, 'download.ts');
  const args = ['--use-system-ca', script, t('desktop.checkout.downloading')];
  const installer = spawn(process.execPath, args, {
    stdio: ['ignore', 'inherit', 'pipe'],
    env: {
      HTTPS_PROXY: env.npm_config_https_proxy ?? env.npm_config_proxy,
      NO_PROXY: env.npm_config_noproxy,
      ...env,
    },
  });
  for await (const line of createInterface(installer.stderr)) {
    const detail = /^\w*Error[^:]*: (.*)/.exec(line)?.[1];
    if (detail === undefined) continue;
    // An unanswered DNS query would delay its exit.
    installer.kill();
    return { kind: 'no-download', detail };
  }
  return existsSync(electron) ? undefined : { kind: 'not-downloaded' };
}

/** Only a start shows a display that is gone, a missing library, or a sandbox that the system forbids. */
function tryStart(flags: readonly string[]): Obstacle | undefined {
  const folder = mkdtempSync(path.join(tmpdir(), 'syncer-electron-'));
  const script = path.join(folder, 'exit.cjs');
  writeFileSync(
    script,
    "const { app } = require('electron'); app.whenReady().then(() => app.exit());",
  );
  const args = [script, ...flags, `--user-data-dir=${folder}`];
  const ended = spawnSync(electron, args, {
    encoding: 'utf8',
    timeout: 60_000,
    killSignal: 'SIGKILL',
  });
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  if (ended.status === 0) return undefined;
  const output = ended.error?.message ?? ended.stderr;
  if (output.includes('platform failed to initialize')) return { kind: 'no-display' };
  const line = /FATAL.*?\] (.*)/.exec(output) ?? /(.+)\s*$/.exec(output);
  return { kind: 'no-start', detail: line?.[1] ?? String(ended.signal ?? ended.status) };
}
