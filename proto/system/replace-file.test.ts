import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Worker } from 'node:worker_threads';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { replaceFile, replaceFileAsync } from './replace-file.ts';

let directory: string;
let file: string;
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'replace-file-'));
  file = path.join(directory, 'state.json');
  writeFileSync(file, 'old');
});
afterEach(() => rmSync(directory, { recursive: true }));

it.each<(file: string, content: string) => unknown>([replaceFile, replaceFileAsync])(
  '%o replaces the content, and leaves no other file',
  async (replace) => {
    await replace(file, 'new');
    expect(readFileSync(file, 'utf8')).toBe('new');
    expect(readdirSync(directory)).toEqual(['state.json']);
  },
);

it('makes the file private, even if it was public', { tags: 'posix' }, () => {
  chmodSync(file, 0o644);
  replaceFile(file, 'new');
  expect(statSync(file).mode & 0o777).toBe(0o600);
});

it('replaces a file that somebody else has open for a moment', async () => {
  const reader = new Worker(
    `const { openSync, closeSync } = require('node:fs');
     const { parentPort, workerData } = require('node:worker_threads');
     const descriptor = openSync(workerData);
     parentPort.once('message', () => setTimeout(() => closeSync(descriptor), 20));
     parentPort.postMessage('open');`,
    { eval: true, workerData: file },
  );
  await once(reader, 'message');
  reader.postMessage('close soon');
  replaceFile(file, 'new');
  await once(reader, 'exit');
  expect(readFileSync(file, 'utf8')).toBe('new');
});

it('does not wait for a directory that is in the way', () => {
  const wait = vi.spyOn(Atomics, 'wait');
  onTestFinished(() => wait.mockRestore());
  rmSync(file);
  mkdirSync(file);
  expect(() => replaceFile(file, 'new')).toThrow(/EISDIR|EPERM/);
  expect(wait).not.toHaveBeenCalled();
});

it('throws the error of the system', () => {
  expect(() => replaceFile(path.join(directory, 'missing', 'state.json'), 'new')).toThrow('ENOENT');
});

it('keeps the old content if only a part of the new one fits', { tags: 'posix' }, () => {
  const module = new URL('replace-file.ts', import.meta.url).href;
  const program = `import { replaceFile, replaceFileAsync } from ${JSON.stringify(module)};
    process.on('SIGXFSZ', () => {});
    replaceFile(process.argv[1], 'x'.repeat(100_000));`;
  const node = [process.execPath, '--input-type=module', '-e', program, file];
  const { stderr } = spawnSync('sh', ['-c', 'ulimit -f 8 && exec "$@"', 'sh', ...node]);
  expect(String(stderr)).toContain('EFBIG');
  expect(readFileSync(file, 'utf8')).toBe('old');
  expect(readdirSync(directory)).toEqual(['state.json']);
});
