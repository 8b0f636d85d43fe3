// Finds out how this copy of the program was installed, and whether it may replace itself.

import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, rmdirSync } from 'node:fs';
import path from 'node:path';
import type { ManualReason } from '../../proto/ipc/update.ts';

type Environment = Readonly<Record<string, string | undefined>>;

export interface Installation {
  readonly platform: NodeJS.Platform;
  readonly executable: string;
  readonly environment: Environment;
}

/**
 * Returns the AppImage that this process runs from. `APPIMAGE` alone does not say so: a program that is
 * started from a terminal inside another AppImage inherits that one's.
 */
export function appImageOf({ executable, environment }: Installation): string | undefined {
  const { APPDIR: mount = '', APPIMAGE: file } = environment;
  return mount !== '' && executable.startsWith(path.join(mount, path.sep)) ? file : undefined;
}

/** Returns why the user has to install updates by hand; `undefined` if the program can do it. */
export async function findManualReason(
  installation: Installation,
): Promise<ManualReason | undefined> {
  const { platform, executable } = installation;
  const folder = path.dirname(executable);
  if (platform === 'win32') {
    // The zip has no uninstaller. Its update would be a second installation elsewhere.
    if (!existsSync(path.join(folder, `Uninstall ${path.basename(executable)}`))) return 'package';
    // An installer for all users asks for elevation after we have quit. A refusal would leave the daemon stopped.
    return unlessWritable(folder);
  }
  if (platform === 'darwin') {
    const bundle = path.resolve(folder, '..', '..');
    // A program that runs from its disk image, or translocated, is on a read-only volume.
    const isInstalled = bundle.includes('/Applications/');
    if (!isInstalled || !(await hasDeveloperId(bundle))) return 'unsigned';
    return unlessWritable(path.dirname(bundle));
  }
  // The files of a Debian package belong to the package manager.
  const appImage = appImageOf(installation);
  return appImage === undefined ? 'package' : unlessWritable(path.dirname(appImage));
}

/** Tries to write, because `access` ignores the ACLs of Windows. */
function unlessWritable(folder: string): 'read-only' | undefined {
  try {
    rmdirSync(mkdtempSync(path.join(folder, '.syncer-update-')));
    return undefined;
  } catch {
    return 'read-only';
  }
}

/** Squirrel.Mac only installs a version with the same signer, and an ad hoc signature has none. */
function hasDeveloperId(bundle: string): Promise<boolean> {
  return new Promise((resolve) => {
    execFile('/usr/bin/codesign', ['--display', '--verbose=2', bundle], (_error, _output, report) =>
      resolve(report.includes('Authority=Developer ID Application')),
    );
  });
}
