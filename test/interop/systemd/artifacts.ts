// What the virtual machine is made of: a Debian image and our packages. What never changes is kept in the user's cache.

import { hash } from 'node:crypto';
import { readdir, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { cachedFile } from '../../../build/package/cache.ts';
import { runProgram } from '../../../build/package/programs.ts';

const root = join(import.meta.dirname, '../../..');

/** Returns the folder that `make-image.sh` has filled. */
export async function debianImage(): Promise<string> {
  const script = join(import.meta.dirname, 'make-image.sh');
  const version = hash('sha256', await readFile(script), 'hex').slice(0, 12);
  return cachedFile(`debian-${version}`, async (work) => {
    const folder = join(work, 'image');
    await runProgram('sh', [script, folder]);
    return folder;
  });
}

/** Builds the headless package of a checkout into `output`, and returns its file. */
export async function buildPackage(output: string, checkout = root): Promise<string> {
  const options = ['--form', 'deb-headless', '--bundles', 'dist', '--quick', '--no-verify'];
  await runProgram('npm', ['run', 'prepack'], { cwd: checkout });
  await runProgram('npm', ['run', 'package', '--', ...options, '--output', output], {
    cwd: checkout,
  });
  const files = await readdir(output);
  return join(
    output,
    files.find((name) => name.endsWith('.deb'))!,
  );
}

/** Returns the package of a release, built by its own scripts with the npm packages of this checkout. */
export function releasedPackage(commit: string): Promise<string> {
  return cachedFile(`headless-${commit.slice(0, 12)}.deb`, async (work) => {
    const sources = join(work, 'sources.tar');
    await runProgram('git', ['archive', '--output', sources, commit], { cwd: root });
    await runProgram('tar', ['-xf', sources], { cwd: work });
    await symlink(join(root, 'node_modules'), join(work, 'node_modules'));
    return buildPackage(join(work, 'package'), work);
  });
}
