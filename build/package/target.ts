// What a package is made for: a system, a processor, and the forms that the system knows.

import { wrongArgument } from '../../proto/errors.ts';

export type Platform = 'linux' | 'darwin' | 'win32';
export type Processor = 'x64' | 'arm64';

export interface PackageTarget {
  readonly platform: Platform;
  readonly processor: Processor;
}

/** The forms of each system, as electron-builder calls them; `dir` is the folder behind all of them. */
export const formsOf: Readonly<Record<Platform, readonly string[]>> = {
  linux: ['dir', 'AppImage', 'deb', 'tar.gz', 'zip'],
  darwin: ['dir', 'dmg', 'zip'],
  win32: ['dir', 'nsis', 'zip'],
};

/** Forms without a desktop, made here and not by electron-builder (headless/make.ts). */
export const headlessForms = ['deb-headless', 'server', 'image'] as const;
export type HeadlessForm = (typeof headlessForms)[number];

/** Of the server file in a desktop package. */
export const serverTarget: PackageTarget = { platform: 'linux', processor: 'x64' };

const machines: readonly PackageTarget[] = (['linux', 'darwin', 'win32'] as const).flatMap(
  (platform) => (['x64', 'arm64'] as const).map((processor) => ({ platform, processor })),
);

/** Every target that packages are made for. Windows on ARM has no pinned Node, and runs the x64 package. */
export const targets = machines.filter((target) => targetName(target) !== 'win32-arm64');

/** The system and processor of this machine. Throws `request.wrong-argument` for unknown ones. */
export function thisMachine(): PackageTarget {
  const found = machines.find(
    ({ platform, processor }) => platform === process.platform && processor === process.arch,
  );
  if (found !== undefined) return found;
  throw wrongArgument(
    'platform',
    `${process.platform}-${process.arch}`,
    machines.map(targetName).join(', '),
  );
}

/** Returns the file name of a program: `node`, or `node.exe` on Windows. */
export function programName(name: string, { platform }: PackageTarget): string {
  return platform === 'win32' ? `${name}.exe` : name;
}

/** `linux-x64`: names of folders. */
export function targetName({ platform, processor }: PackageTarget): string {
  return `${platform}-${processor}`;
}

/** Returns why programs for `target` cannot be started here, or `undefined`. */
export function whyNotHere(target: PackageTarget): string | undefined {
  const name = targetName(target);
  return name === targetName(thisMachine()) ? undefined : `${name} does not run on this machine`;
}
