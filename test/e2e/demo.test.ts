// Ctrl-C in `syncer demo`. test/interop/windows has the same for Windows.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { cleanEnvironment } from '../support/clean-environment.ts';
import { poll } from '../support/poll.ts';
import { syncerProgram } from '../support/syncer-program.ts';

it(
  'ends and removes its folders, although npm forwards a second signal for one Ctrl-C',
  { tags: 'posix' },
  async ({ onTestFinished }) => {
    const temporary = await mkdtemp(path.join(tmpdir(), 'demo-'));
    const demo = spawn(process.execPath, [syncerProgram, 'demo'], {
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
    await poll(() => printed.out.includes('orders') || undefined, 120_000);
    const demoFolders = async (): Promise<string[]> =>
      (await readdir(temporary)).filter((name) => name.startsWith('syncer-demo-'));
    expect(await demoFolders()).toHaveLength(2);

    demo.kill('SIGINT');
    // Signals that are pending at the same time would merge into one.
    await wait(10);
    demo.kill('SIGINT');

    expect(await closed).toEqual([0, null]);
    expect(printed.error).toBe('');
    expect(await demoFolders()).toEqual([]);
  },
);
