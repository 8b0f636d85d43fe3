import {
  chmodSync,
  lchownSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  utimesSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openCacheFolder } from './compile-cache.ts';

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-cache-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

it('keeps the caches of the last three builds', () => {
  const root = newFolder();
  for (const build of [1, 2, 3, 4, 5]) utimesSync(openCacheFolder(root, `${build}`)!, build, build);
  expect(readdirSync(root).sort()).toEqual(['3', '4', '5']);
});

it('uses no folder that others may write to, and none without a home', { tags: 'posix' }, () => {
  const shared = newFolder();
  chmodSync(shared, 0o777);
  expect(openCacheFolder(join(shared, 'cache'), '1')).toBeUndefined();
  expect(readdirSync(shared)).toEqual([]);
  expect(openCacheFolder('.cache', '1')).toBeUndefined();
});

it('follows no link of another user, whose home sudo may have kept', { tags: 'root' }, () => {
  const [own, link] = [newFolder(), join(newFolder(), 'cache')];
  symlinkSync(own, link);
  lchownSync(link, 12_345, 12_345);
  expect(openCacheFolder(link, '1')).toBeUndefined();
  expect(readdirSync(own)).toEqual([]);
});
