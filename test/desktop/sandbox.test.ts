// The shell as people run it: not as root, with the sandbox of the system around its page.

import { execFileSync } from 'node:child_process';
import { chmod, mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, inject, it } from 'vitest';
import { startDaemon } from '../support/daemon.ts';
import { isAlive, waitForProcess, type DrivenShell, type ShellOptions } from './shell.ts';
import { spawnShell } from './spawned-shell.ts';
import { describeShell, setStage, usedSettings, type Stage } from './stage.ts';

/** `nobody` */
const user = 65_534;
const isRoot = process.getuid?.() === 0;
const notRoot = 'only root may start it as somebody else';

describeShell('the shell of an ordinary user', () => {
  let stage: Stage;
  /** Copies that this user may read; a checkout of root's may lie where nobody else comes. */
  let place = '';

  beforeAll(async () => {
    stage = await setStage();
    place = await mkdtemp(path.join(tmpdir(), 'syncer-user-'));
    await chmod(place, 0o755);
    const runtime = inject('runtime');
    if ('missing' in runtime) return;
    const built = inject('built');
    // Links where it can be, because a runtime has 300 MB.
    const copy = (from: string, to: string) =>
      execFileSync('cp', ['-rl', from, path.join(place, to)], { stdio: 'ignore' });
    copy(path.dirname(runtime.executable), 'electron');
    for (const part of ['main', 'renderer']) copy(path.join(built, part), part);
  });

  afterAll(async () => {
    await rm(place, { recursive: true, force: true });
    await stage.close();
  });

  const start = async (name: string, options: ShellOptions = {}): Promise<DrivenShell> => {
    const folder = path.join(place, name);
    await mkdir(folder);
    return spawnShell(stage.screen, {
      command: [path.join(place, 'electron', 'electron'), path.join(place, 'main', 'index.cjs')],
      folder,
      user,
      ...options,
    });
  };

  it('runs its page in a process with few rights', async (context) => {
    context.skip(!isRoot, notRoot);
    const shell = await start('first');
    try {
      const page = await shell.window();
      await page.getByRole('button', { name: 'Set up my own' }).click();
      await page.getByRole('heading', { level: 1, name: 'Where is your registry?' }).waitFor();
      const renderer = await statusOf('--type=renderer', shell.folder);
      expect(renderer).toMatch(new RegExp(`^Uid:\\t${user}\\t`, 'm'));
      // System calls are filtered, and it sees no process but those of its own.
      expect(renderer).toMatch(/^Seccomp:\t2$/m);
      expect(renderer).toMatch(/^NSpid:\t\d+\t\d+/m);
    } finally {
      await shell.close();
    }
  });

  it('leaves the daemon of another user alone, starts none beside it, and says why', async (context) => {
    context.skip(!isRoot, notRoot);
    const daemon = await startDaemon({ cluster: 'lab-1', registries: [stage.registry.url] });
    const shell = await start('second', {
      settings: usedSettings,
      environment: { SYNCER_SOCKET: path.join(daemon.dataDir, 'control', 'control.sock') },
    });
    try {
      const page = await shell.window();
      await waitForProcess(shell, ({ state }) => state === 'failed');
      await page.getByText('a syncer is already running, but refuses this user').waitFor();
      expect(isAlive(daemon.pid)).toBe(true);
    } finally {
      await shell.close();
      await daemon.stop();
    }
  });
});

/** What the system says of the process of a profile that has this word on its command line. */
async function statusOf(word: string, profile: string): Promise<string> {
  for (const id of await readdir('/proc')) {
    const words = await readFile(`/proc/${id}/cmdline`, 'utf8').catch(() => '');
    if (words.includes(word) && words.includes(profile)) {
      return readFile(`/proc/${id}/status`, 'utf8');
    }
  }
  throw new Error(`no process has ${word} and ${profile} on its command line`);
}
