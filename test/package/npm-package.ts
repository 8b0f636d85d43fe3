// Packs the npm package from bundles that are built already.

import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { npm, runProgram } from '../../build/package/programs.ts';
import { root } from './bundles.ts';

const beside = [
  ...['package.json', 'daemon/launch.mjs', 'daemon/bundled-node.mjs'],
  ...['README.md', 'README.zh-CN.md', 'LICENSE', 'CHANGELOG.md'],
];

/** Returns the archive in `output`, and the names of its files. */
export async function packNpmPackage(bundles: string, output: string) {
  await using source = await mkdtempDisposable(path.join(tmpdir(), 'syncer-npm-'));
  const copy = (from: string, to: string) =>
    cp(from, path.join(source.path, to), { recursive: true });
  for (const part of ['daemon', 'renderer']) await copy(path.join(bundles, part), `dist/${part}`);
  for (const file of beside) await copy(path.join(root, file), file);
  // `prepack` would build the bundles again.
  const words = ['pack', '--json', '--ignore-scripts', '--pack-destination', output];
  const [{ filename, files }] = JSON.parse(await runProgram(npm, words, { cwd: source.path })) as [
    { readonly filename: string; readonly files: readonly { readonly path: string }[] },
  ];
  return { archive: path.join(output, filename), names: files.map((file) => file.path) };
}
