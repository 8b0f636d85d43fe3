// Bundles for tests of packages, in a folder of their own: no other build takes them away meanwhile.

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'vite';

const run = promisify(execFile);
export const root = fileURLToPath(new URL('../..', import.meta.url));

/** Builds daemon and page, and with `shell` the desktop shell too, into `folder`. */
export async function buildBundles(
  folder: string,
  parts: { readonly shell: boolean },
): Promise<void> {
  const shell = ['build/main.ts', 'build/manual/run.ts'];
  const scripts = ['build/daemon.ts', ...(parts.shell ? shell : [])];
  for (const script of scripts) await run(process.execPath, [script, folder], { cwd: root });
  await build({
    configFile: `${root}build/renderer.vite.config.ts`,
    build: { outDir: `${folder}/renderer`, emptyOutDir: true },
    logLevel: 'error',
  });
}
