import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { copyProductionTree, sqliteAddon } from '../../build/package/production-tree.ts';
import { systemLibraries } from '../../build/package/system-libraries.ts';
import { root } from './bundles.ts';

let folder = '';

beforeEach(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'syncer tree 同步-'));
});

afterEach(() => rm(folder, { recursive: true, force: true }));

it('has the SQLite binary of its target, and neither other binaries nor sources', async () => {
  await copyProductionTree(root, folder, { platform: 'darwin', processor: 'arm64' });
  const files = (await readdir(folder, { recursive: true })).map((file) =>
    file.replaceAll(path.sep, '/'),
  );
  expect(files.filter((file) => file.endsWith('.node'))).toEqual([
    'better-sqlite3/prebuilds/darwin-arm64.node',
  ]);
  expect(files.filter((file) => /node-addon-api|\.(?:c|h|cpp|hpp|gypi?)$/.test(file))).toEqual([]);
  expect(files).toContain('better-sqlite3/LICENSE');
});

it('works outside the checkout', async () => {
  await copyProductionTree(root, path.join(folder, 'node_modules'));
  const script = `require('etcd3');
    new (require('better-sqlite3'))(':memory:').prepare('select 6 * 7').pluck().get()`;
  const answer = execFileSync(process.execPath, ['-p', script], {
    cwd: folder,
    encoding: 'utf8',
    env: { ...process.env, FORCE_COLOR: '0' },
  });
  expect(answer.trim()).toBe('42');
});

it.each(['x64', 'arm64'] as const)(
  'needs the libraries on Linux %s that the Debian packages depend on',
  async (processor) => {
    const addon = path.join(root, 'node_modules', sqliteAddon({ platform: 'linux', processor }));
    const symbols = await readFile(addon, 'latin1');
    const newest = (pattern: RegExp): number =>
      Math.max(...[...symbols.matchAll(pattern)].map(([, minor]) => Number(minor)));
    expect(`2.${newest(/GLIBC_2\.(\d+)/g)}`).toBe(systemLibraries.libc6);
    // GCC 11 introduced GLIBCXX_3.4.29.
    expect([newest(/GLIBCXX_3\.4\.(\d+)/g), systemLibraries['libstdc++6']]).toEqual([29, '11']);
  },
);
