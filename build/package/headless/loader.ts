// Makes sure that the image has the dynamic loader where Node looks for it, whichever Debian supplied the libraries.

import { existsSync } from 'node:fs';
import { readlink, symlink } from 'node:fs/promises';
import path from 'node:path';
import type { Processor } from '../target.ts';

const loaders: Readonly<Record<Processor, string>> = {
  x64: '/lib64/ld-linux-x86-64.so.2',
  arm64: '/lib/ld-linux-aarch64.so.1',
};

/**
 * Since Debian 13, libc6 has files only below /usr, and leaves the links /lib and /lib64 to another package. Adds those
 * to `root`, and throws if the loader is still missing: only root can start the image, and only for its own processor.
 */
export async function linkLoader(root: string, processor: Processor): Promise<void> {
  for (const name of ['lib', 'lib64']) {
    if (existsSync(path.join(root, 'usr', name)) && !existsSync(path.join(root, name))) {
      await symlink(`usr/${name}`, path.join(root, name));
    }
  }
  const loader = path.join(root, loaders[processor]);
  // An absolute link would lead to the loader of the build machine.
  const target = await readlink(loader).catch(() => '');
  if (existsSync(path.isAbsolute(target) ? path.join(root, target) : loader)) return;
  throw new Error(
    `the image would not start: this system's libc6 has no ${loaders[processor]}. Build it on Debian 12 or 13`,
  );
}
