// Installs a package as a user would, starts it, and removes it again.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Platform } from '../../package/target.ts';
import type { Finding } from '../../package/verify/findings.ts';
import { installAppImage, installDeb, installImage, installServerFile } from './linux.ts';
import { installDmg, installZip } from './mac.ts';
import { installTarball } from './npm.ts';
import { installExe } from './windows.ts';

interface Kind {
  readonly ending: string;
  /** `work` is an empty folder. Rejects if the package cannot be installed or removed. */
  readonly install: (file: string, version: string, work: string) => Promise<readonly Finding[]>;
  readonly platform?: Platform;
  /** It writes outside of its work folder. */
  readonly changesMachine?: true;
}

const kinds: readonly Kind[] = [
  { ending: '.deb', install: installDeb, platform: 'linux', changesMachine: true },
  { ending: '.run', install: installServerFile, platform: 'linux', changesMachine: true },
  { ending: '-oci.tar', install: installImage, platform: 'linux', changesMachine: true },
  { ending: '.AppImage', install: installAppImage, platform: 'linux' },
  { ending: '.exe', install: installExe, platform: 'win32', changesMachine: true },
  { ending: '.dmg', install: installDmg, platform: 'darwin' },
  { ending: '.zip', install: installZip, platform: 'darwin' },
  { ending: '.tgz', install: installTarball },
];

/** Rejects if the package is for another system, or would change a machine that is not disposable. */
export async function installAndStart(
  file: string,
  version: string,
  isDisposable: boolean,
): Promise<readonly Finding[]> {
  const name = path.basename(file);
  const kind = kinds.find(({ ending }) => name.endsWith(ending));
  if (kind === undefined) throw new Error(`${name} is no package`);
  if (kind.changesMachine === true && !isDisposable) {
    throw new Error(
      `installing and removing ${name} replaces what this machine has of the syncer, its data included. ` +
        'Pass --disposable on a machine where that does not matter',
    );
  }
  if (kind.platform !== undefined && kind.platform !== process.platform) {
    throw new Error(`${name} is for ${kind.platform}, and this is ${process.platform}`);
  }
  // Users have spaces and other scripts in their paths.
  const work = await mkdtemp(path.join(tmpdir(), 'syncer 安装-'));
  try {
    return await kind.install(file, version, work);
  } finally {
    await rm(work, { recursive: true, force: true, maxRetries: 10, retryDelay: 500 });
  }
}
