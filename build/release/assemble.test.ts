import { hash } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseUpdateInfo } from 'electron-updater/out/providers/Provider.js';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { assemble, releaseFiles } from './assemble.ts';

let folder = '';
const read = (name: string): Promise<string> => readFile(path.join(folder, name), 'utf8');

beforeEach(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'syncer release-'));
  for (const name of releaseFiles('1.2.3')) await writeFile(path.join(folder, name), name);
});

afterEach(() => rm(folder, { recursive: true }));

it('lists every file in SHA256SUMS, also when it runs again', async () => {
  await assemble(folder, '1.2.3');
  await assemble(folder, '1.2.3');
  const names = (await readdir(folder)).filter((name) => name !== 'SHA256SUMS').sort();
  expect(names.filter((name) => name.endsWith('.yml'))).toHaveLength(4);
  const lines = names.map(async (name) => `${hash('sha256', await read(name))}  ${name}\n`);
  expect(await read('SHA256SUMS')).toBe((await Promise.all(lines)).join(''));
});

it('writes one latest-mac.yml for both processors, which electron-updater can read', async () => {
  await assemble(folder, '1.2.3');
  const info = parseUpdateInfo(await read('latest-mac.yml'), '', new URL('https://feed.example'));
  expect(info).toEqual({
    version: '1.2.3',
    releaseDate: expect.any(String) as string,
    files: ['x64.zip', 'arm64.zip', 'x64.dmg', 'arm64.dmg']
      .map((ending) => `servicecenter-syncer-1.2.3-mac-${ending}`)
      .map((url) => ({ url, sha512: hash('sha512', url, 'base64'), size: url.length })),
  });
});

it('refuses a release that lacks a package', async () => {
  await rm(path.join(folder, 'servicecenter-syncer-1.2.3-win-x64.exe'));
  await expect(assemble(folder, '1.2.3')).rejects.toThrow(/lacks \S+-win-x64\.exe$/);
});

it('refuses a release with a file that does not belong to it', async () => {
  await writeFile(path.join(folder, 'certificate.p12'), '');
  await expect(assemble(folder, '1.2.3')).rejects.toThrow('no part of a release: certificate.p12');
});
