import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { linkLoader } from './loader.ts';

/** Returns a folder with a file, and a link to `target`. */
async function rootWith(file: string, link: string, target: string): Promise<string> {
  const root = await mkdtemp(path.join(tmpdir(), 'syncer-loader-'));
  onTestFinished(() => rm(root, { recursive: true }));
  for (const folder of ['usr/lib', path.dirname(file), path.dirname(link)]) {
    await mkdir(path.join(root, folder), { recursive: true });
  }
  await writeFile(path.join(root, file), '');
  await symlink(target, path.join(root, link));
  return root;
}

describe('the loader of the image', { tags: 'posix' }, () => {
  const x64 = 'lib64/ld-linux-x86-64.so.2';

  it.each([
    ['x64', x64],
    ['arm64', 'lib/ld-linux-aarch64.so.1'],
  ] as const)('gets its links with the layout of Debian 13 on %s', async (processor, loader) => {
    const root = await rootWith('usr/lib/gnu/ld.so', `usr/${loader}`, '../lib/gnu/ld.so');
    await linkLoader(root, processor);
    expect(existsSync(path.join(root, loader))).toBe(true);
  });

  it('is found with the layout of Debian 12', async () => {
    const root = await rootWith('lib/gnu/ld.so', x64, '/lib/gnu/ld.so');
    await expect(linkLoader(root, 'x64')).resolves.toBeUndefined();
  });

  it('ends the build if only the build machine has it', async () => {
    const root = await rootWith('lib/other', x64, process.execPath);
    await expect(linkLoader(root, 'x64')).rejects.toThrow(`has no /${x64}`);
  });
});
