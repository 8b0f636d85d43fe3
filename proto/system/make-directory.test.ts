import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { makeDirectory } from './make-directory.ts';

it('makes a directory with its parents, only for its owner', () => {
  const root = mkdtempSync(join(tmpdir(), 'syncer-make-'));
  try {
    makeDirectory(join(root, 'a', 'b'));
    makeDirectory(join(root, 'a', 'b'));
    if (process.platform !== 'win32') expect(statSync(join(root, 'a')).mode & 0o777).toBe(0o700);
    writeFileSync(join(root, 'file'), '');
    expect(() => makeDirectory(join(root, 'file', 'b'))).toThrow('ENOTDIR');
  } finally {
    rmSync(root, { recursive: true });
  }
});

it('fails at once where no directory can be made', { tags: 'linux' }, () => {
  expect(() => makeDirectory('/proc/nothing/here')).toThrow('ENOENT');
});
