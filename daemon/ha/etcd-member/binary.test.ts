import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { findEtcd, missingEtcd } from './binary.ts';

afterEach(() => vi.unstubAllEnvs());

// Without a PATH, the system would still find this program in its default folders.
it.each([undefined, ''])(
  'the check and the start both miss a program if PATH is %j',
  async (value) => {
    vi.stubEnv('PATH', value);
    const missing = missingEtcd('true');
    expect(missing?.code).toBe('etcd.missing');
    await expect(findEtcd('true')).rejects.toThrow(missing?.message);
  },
);

it('the check and the start both find a program on the PATH', async () => {
  const { dir, name } = path.parse(process.execPath);
  vi.stubEnv('PATH', [path.join(dir, 'none'), dir].join(path.delimiter));
  expect(missingEtcd(name)).toBeUndefined();
  // Its answer shows that it was started.
  await expect(findEtcd(name)).rejects.toThrow(process.version);
});

it('reads the version of an etcd behind a shell script', { tags: 'posix' }, async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'etcd-binary-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'etcd');
  writeFileSync(file, '#!/bin/sh\necho "etcd Version: 3.5.21"\n', { mode: 0o755 });
  vi.stubEnv('PATH', folder);
  expect(await findEtcd('etcd')).toEqual({ file, version: '3.5.21' });
});
