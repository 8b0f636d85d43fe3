// Bundles the desktop shell into dist/main: the main process and the preload script as CommonJS
// (Electron must find both loaded before it is ready, and a sandboxed preload script can be nothing
// else), and beside them the icons.

import { build } from 'esbuild';
import { cp, glob, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
/** `dist`, or the folder that the command line names (below this one, where packages are found). */
const outdir = path.resolve(root, process.argv[2] ?? 'dist', 'main');

// The manual takes much longer, so manual/run.ts only replaces it after a change.
for await (const name of glob('!(manual)', { cwd: outdir }))
  await rm(path.join(outdir, name), { recursive: true });
await build({
  absWorkingDir: root,
  outdir,
  bundle: true,
  platform: 'node',
  target: 'node24',
  sourcemap: true,
  sourcesContent: false,
  external: ['electron'],
  logLevel: 'warning',
  entryPoints: { index: 'main/index.ts', preload: 'main/preload.ts' },
  format: 'cjs',
  outExtension: { '.js': '.cjs' },
});
await mkdir(`${outdir}/tray`, { recursive: true });
await cp(`${root}build/icons/generated/tray`, `${outdir}/tray`, { recursive: true });
await cp(`${root}build/icons/generated/icon-256.png`, `${outdir}/icon.png`);

/** Electron reads the application's name and version from the nearest package.json. */
const { version, license } = JSON.parse(await readFile(`${root}package.json`, 'utf8')) as {
  readonly version: string;
  readonly license: string;
};
const facts = {
  name: 'servicecenter-syncer',
  productName: 'ServiceCenter Syncer',
  version,
  license,
  main: 'index.cjs',
  private: true,
};
await writeFile(`${outdir}/package.json`, `${JSON.stringify(facts, undefined, 2)}\n`);
