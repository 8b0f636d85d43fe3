// What the virtual machine is made of: a Debian image and our packages. What never changes is kept in the user's cache.

import { hash } from 'node:crypto';
import { readdir, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { cachedFile } from '../../../build/package/cache.ts';
import { runProgram } from '../../../build/package/programs.ts';
import { lastRelease } from '../../support/released-program.ts';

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

/** Returns a larger disk of that Debian, with what a package depends on and nothing else. */
export async function desktopImage(deb: string): Promise<string> {
  const base = await debianImage();
  const script = join(import.meta.dirname, 'add-packages.sh');
  const depends = (await runProgram('dpkg-deb', ['--field', deb, 'Depends'])).trim();
  const version = hash('sha256', `${base}${depends}${await readFile(script, 'utf8')}`, 'hex');
  return cachedFile(`desktop-${version.slice(0, 12)}`, async (work) => {
    await runProgram('cp', ['--sparse=always', join(base, 'disk'), work]);
    await runProgram('unshare', ['--mount', 'sh', script, depends], { cwd: work });
    return join(work, 'disk');
  });
}

/** Builds a package of a checkout into `output`, and returns its file. */
export async function buildPackage(
  form: 'deb-headless' | 'server',
  output: string,
  checkout = root,
): Promise<string> {
  const options = ['--form', form, '--bundles', 'dist', '--quick', '--no-verify'];
  await runProgram('npm', ['run', 'prepack'], { cwd: checkout });
  await runProgram('npm', ['run', 'package', '--', ...options, '--output', output], {
    cwd: checkout,
  });
  const files = await readdir(output);
  return join(
    output,
    files.find((name) => name.startsWith('servicecenter-syncer'))!,
  );
}

/** Returns a package of the last release, built by its own scripts with the npm packages of this checkout. */
export function releasedPackage(form: 'deb-headless' | 'server'): Promise<string> {
  const name = `headless-${lastRelease.slice(0, 12)}.${form === 'server' ? 'run' : 'deb'}`;
  return cachedFile(name, async (work) => {
    const sources = join(work, 'sources.tar');
    await runProgram('git', ['archive', '--output', sources, lastRelease], { cwd: root });
    await runProgram('tar', ['-xf', sources], { cwd: work });
    await symlink(join(root, 'node_modules'), join(work, 'node_modules'));
    return buildPackage(form, join(work, 'package'), work);
  });
}

/** Unpacks a server file into `folder`, for `laterVersion`. Returns the program. */
export async function unpacked(serverFile: string, folder: string): Promise<string> {
  const program = join(folder, 'program');
  await runProgram('sh', [serverFile, '--extract', program]);
  return program;
}
