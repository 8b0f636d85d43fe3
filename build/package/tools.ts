// Checks the tools that electron-builder needs for some formats, before the build starts. It downloads most
// of them. On a machine that cannot download, its environment variables can name local folders.

import { existsSync } from 'node:fs';
import path from 'node:path';
import type { Environment } from './environment.ts';
import { targetName, type PackageTarget, type Platform } from './target.ts';

/** Folders that stand in for downloads, by form. Their contents are those of the release named. */
const downloads: Readonly<Record<string, readonly string[]>> = {
  AppImage: ['APPIMAGE_TOOLS_PATH (appimage@1.0.3)'],
  dmg: ['CUSTOM_DMGBUILD_PATH (dmgbuild)'],
  nsis: ['ELECTRON_BUILDER_NSIS_DIR and ELECTRON_BUILDER_NSIS_RESOURCES_DIR (both: nsis@1.2.1)'],
};

/** What an unpacked Electron has in its folder. */
const electronFiles: Readonly<Record<Platform, string>> = {
  linux: 'electron',
  win32: 'electron.exe',
  darwin: 'Electron.app',
};

/** Throws when this machine cannot make one of `forms`, whatever is downloaded. */
export function checkMachine(
  { platform }: PackageTarget,
  forms: readonly string[],
  environment: Environment,
): void {
  // Setting the fuses breaks Electron's signature, and electron-builder can only sign it again on a Mac.
  if (platform === 'darwin' && process.platform !== 'darwin') {
    throw new Error(
      'packages for macOS must be built on a Mac: elsewhere they cannot be signed, not even ad hoc, ' +
        'and Apple silicon refuses to run them',
    );
  }
  // They need dpkg-deb, GNU tar and file modes.
  const needLinux = platform === 'linux' ? forms.filter((form) => form !== 'server') : [];
  if (needLinux.length > 0 && process.platform !== 'linux') {
    throw new Error(
      `--form ${needLinux.join(', ')} for Linux must be built on Linux; --form server builds anywhere`,
    );
  }
  // The uninstaller is written by the installer itself, which is a 32-bit program of Windows.
  if (platform === 'win32' && forms.includes('nsis') && process.platform === 'linux') {
    const folders = (environment.PATH ?? '').split(path.delimiter);
    if (!folders.some((folder) => existsSync(path.join(folder, 'wine')))) {
      throw new Error(
        'on Linux, --form nsis takes wine with its 32-bit part, which is not installed',
      );
    }
  }
}

/** Throws when `folder` holds an Electron of another system. */
export function checkElectron(folder: string, target: PackageTarget): void {
  const wanted = electronFiles[target.platform];
  const zip = `-${target.platform}-${target.processor}.zip`;
  if (existsSync(path.join(folder, wanted)) || folder.endsWith(zip)) return;
  throw new Error(
    `${folder} holds no Electron for ${targetName(target)} (${wanted}); name one with --electron, or ` +
      'unset ELECTRON_OVERRIDE_DIST_PATH to have it downloaded',
  );
}

/** If a download has failed, returns an error that names the alternatives. Otherwise returns `error`. */
export function explainedFailure(error: unknown, forms: readonly string[]): unknown {
  if (!(error instanceof Error) || !isOfNetwork(error)) return error;
  const folders = forms.flatMap((form) => downloads[form] ?? []);
  const remedy = ['--electron (an unpacked Electron)', ...folders].join(', ');
  return new Error(
    `electron-builder could not download what ${forms.join(', ')} needs: ${error.message}. ` +
      `Folders that hold it already are named by ${remedy}`,
    { cause: error },
  );
}

/** Returns whether the error is from `got`, which electron-builder uses for downloads. */
function isOfNetwork(error: Error): boolean {
  return ['RequestError', 'HTTPError', 'TimeoutError'].includes(error.name);
}
