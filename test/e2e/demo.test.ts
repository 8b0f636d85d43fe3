// `syncer demo` without a built page, and Ctrl-C in it. test/interop/windows has Ctrl-C for Windows.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdtemp, readdir, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { cleanEnvironment } from '../support/clean-environment.ts';
import { poll } from '../support/poll.ts';
import { syncerProgram } from '../support/syncer-program.ts';

/** Copies the program to where it finds no page, as in a fresh checkout. Returns its entry. */
async function copyWithoutPage(folder: string): Promise<string> {
  const copy = path.join(folder, 'checkout', 'dist', 'daemon');
  await cp(path.dirname(syncerProgram), copy, {
    recursive: true,
    filter: (file) => !file.endsWith('.map'),
  });
  await symlink(
    fileURLToPath(new URL('../../node_modules', import.meta.url)),
    path.join(folder, 'node_modules'),
  );
  return path.join(copy, path.basename(syncerProgram));
}

it(
  'runs without a built page, and ends and removes its folders, although npm forwards a second signal for one Ctrl-C',
  { tags: 'posix' },
  async ({ task, onTestFinished }) => {
    const temporary = await mkdtemp(path.join(tmpdir(), 'demo-'));
    const demo = spawn(process.execPath, [await copyWithoutPage(temporary), 'demo'], {
      env: { ...cleanEnvironment(), TMPDIR: temporary },
    });
    const closed = once(demo, 'close');
    onTestFinished(async () => {
      demo.kill('SIGKILL');
      await rm(temporary, { recursive: true });
    });
    const printed = { out: '', error: '' };
    demo.stdout.on('data', (text: Buffer) => (printed.out += String(text)));
    demo.stderr.on('data', (text: Buffer) => (printed.error += String(text)));
    // Five syncers start in one process, which has a small share of a busy machine. Only the test's limit applies.
    const hasEnded = (): boolean => demo.exitCode !== null;
    await poll(() => printed.out.includes('orders') || hasEnded() || undefined, task.timeout);
    expect(printed.error).toBe('');
    const demoFolders = async (): Promise<string[]> =>
      (await readdir(temporary)).filter((name) => name.startsWith('syncer-demo-'));
    expect(await demoFolders()).toHaveLength(1);

    demo.kill('SIGINT');
    // Signals that are pending at the same time would merge into one.
    await wait(10);
    demo.kill('SIGINT');

    expect(await closed).toEqual([0, null]);
    expect(printed.error).toBe('');
    expect(await demoFolders()).toEqual([]);
  },
);
