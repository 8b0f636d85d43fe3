import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { copyProductionTree } from '../../build/package/production-tree.ts';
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
