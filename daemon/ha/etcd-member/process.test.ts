// Node stands in for etcd, so that these tests run on every system.

import { spawn } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { spawnEtcd } from './process.ts';

const forever = ['-e', 'console.log(String(process.pid)); setInterval(() => {}, 1000)'];
const waitOptions = { timeout: 50_000 };
let folder = '';
let files = { log: '', pid: '' };

beforeEach(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'syncer etcd 同步-'));
  files = { log: path.join(folder, 'etcd.log'), pid: path.join(folder, 'etcd.pid') };
});

afterEach(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }));

/** Waits until the program has logged the process id that its pid file has. */
function runningPid(): Promise<number> {
  return vi.waitFor(async () => {
    const pid = Number(await readFile(files.pid, 'utf8'));
    expect(await readFile(files.log, 'utf8')).toBe(`${pid}\n`);
    return pid;
  }, waitOptions);
}

function expectGone(pid: number): void {
  expect(() => process.kill(pid, 0)).toThrow('ESRCH');
}

it('has ended when stop returns', async () => {
  const etcd = spawnEtcd(process.execPath, forever, files);
  onTestFinished(() => etcd.stop());
  const pid = await runningPid();
  await etcd.stop();
  expectGone(pid);
});

it("is outside the daemon's process group, which Ctrl-C signals", { tags: 'linux' }, async () => {
  const etcd = spawnEtcd(process.execPath, forever, files);
  onTestFinished(() => etcd.stop());
  // The fifth field of `stat`, after the name in parentheses.
  const groupOf = async (pid: number): Promise<string | undefined> =>
    /\) \S \d+ (\d+)/.exec(await readFile(`/proc/${pid}/stat`, 'utf8'))?.[1];
  expect(await groupOf(await runningPid())).not.toBe(await groupOf(process.pid));
});

it('reports the exit code, with the last words in the log', async () => {
  const script = 'console.error("last words"); process.exitCode = 3';
  expect(await spawnEtcd(process.execPath, ['-e', script], files).ended).toBe('it ended with 3');
  expect(await readFile(files.log, 'utf8')).toContain('last words');
});

it('ends if there is no such program', async () => {
  expect(await spawnEtcd(path.join(folder, 'absent'), [], files).ended).toMatch(/ENOENT|127/);
});

it('does not survive a daemon that is killed', async () => {
  const module = new URL('process.ts', import.meta.url).href;
  const script = `import(${JSON.stringify(module)}).then(({ spawnEtcd }) =>
    spawnEtcd(...${JSON.stringify([process.execPath, forever, files])}))`;
  const daemon = spawn(process.execPath, ['-e', script], { stdio: 'ignore' });
  onTestFinished(() => void daemon.kill('SIGKILL'));
  const pid = await runningPid();
  daemon.kill('SIGKILL');
  await vi.waitFor(() => expectGone(pid), waitOptions);
});
