import { build } from 'esbuild';
import path from 'node:path';
import { expect, it } from 'vitest';
import { patchFile } from './patch-file.ts';

async function bundle(filter: RegExp, pattern: string): Promise<string | undefined> {
  const { outputFiles } = await build({
    entryPoints: [path.join(import.meta.dirname, 'patch-file.ts')],
    plugins: [patchFile(filter, [[pattern, () => 'renamed']])],
    write: false,
    logLevel: 'silent',
  });
  return outputFiles[0]?.text;
}

it('patches a file', async () => {
  expect(await bundle(/patch-file\.ts$/, 'patchFile')).toContain('function renamed(');
});

it('fails the build if the pattern or the file is gone', async () => {
  await expect(bundle(/patch-file\.ts$/, 'absent')).rejects.toThrow('no longer contains absent');
  await expect(bundle(/absent\.ts$/, 'patchFile')).rejects.toThrow('No file matches');
});
