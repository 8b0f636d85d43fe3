// Builds the driver kit for publishing: JavaScript bundled from the daemon's own sources, and their
// declarations. Afterwards `npm pack ./daemon/driver-kit` gives the package.

import { execFileSync } from 'node:child_process';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const root = fileURLToPath(new URL('..', import.meta.url));
const outdir = `${root}daemon/driver-kit/dist`;

await rm(outdir, { recursive: true, force: true });
await build({
  absWorkingDir: root,
  entryPoints: { index: 'daemon/driver-kit/index.ts', testing: 'daemon/driver-kit/testing.ts' },
  outdir,
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: 'node22',
  splitting: true,
  // undici is a CommonJS package, which loads Node's modules with `require`.
  banner: {
    js: "import { createRequire as kitRequire } from 'node:module';const require = kitRequire(import.meta.url);",
  },
  logLevel: 'warning',
});
execFileSync(
  process.execPath,
  [
    `${root}node_modules/typescript/bin/tsc`,
    ...['--project', `${root}build/driver-kit.tsconfig.json`],
    ...['--outDir', outdir],
  ],
  { stdio: 'inherit' },
);
// Declarations import `.ts` files, but the package only contains their declarations.
for (const file of await readdir(outdir, { recursive: true })) {
  if (!file.endsWith('.d.ts')) continue;
  const text = await readFile(join(outdir, file), 'utf8');
  await writeFile(join(outdir, file), text.replaceAll(/(from '[^']+)\.ts'/g, "$1.js'"));
}
